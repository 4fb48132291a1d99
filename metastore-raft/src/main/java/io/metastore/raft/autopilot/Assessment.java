package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.core.message.InstanceState;
import io.metastore.raft.autopilot.MemberPolicy.Fitness;
import io.metastore.raft.autopilot.MemberPolicy.Seat;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A leader's judgement of the members, each over a period. It turns a series of looks into the
 * input of {@link MemberPolicy}. Reads no clock, and belongs to one task.
 */
final class Assessment {
  /** A new member gets this many times longer for its first answer, as it must open its store. */
  private static final int ARRIVAL_FACTOR = 4;

  /** A member makes up for an outage by being healthy for this many times as long. */
  private static final int AMENDS_FACTOR = 4;

  /**
   * Election timeouts after which a voter that sends no reports counts as one with a fixed list.
   */
  private static final int REPORT_TIMEOUTS = 3;

  /** A stopping voter must learn the fate of the others before its own time is up. */
  private static final Duration PATIENCE_AT_STOP = AutoCluster.HANDOVER_MAX.minusSeconds(5);

  /** What the leader hears of a member. */
  enum Contact {
    ANSWERS,
    /** It is new, and the leader does not call it yet. */
    UNCALLED,
    SILENT,
    /** It is silent, and there is evidence that its process has ended; see {@link Departures}. */
    ENDED
  }

  /**
   * One look at a member.
   *
   * @param pending true if it was promoted, and its vote does not count yet
   * @param report its latest report to this leader; null if there is none
   */
  record Sighting(
      long id, boolean voter, boolean pending, Contact contact, @Nullable InstanceState report) {}

  /** Lengths of the periods that a member is in. */
  private static final class Periods {
    boolean arriving;
    // True if this leader has seen an outage, which the member itself may not have noticed.
    boolean failed;
    Duration healthy = Duration.ZERO;
    Duration useless = Duration.ZERO;
    Duration ended = Duration.ZERO;
    // Sum of its recent outages.
    Duration missed = Duration.ZERO;
    boolean excused;
  }

  private final AutoCluster settings;
  private final Duration silenceMin;
  private final Map<Long, Periods> byMember = new HashMap<>();
  private Duration led = Duration.ZERO;
  private boolean forming = true;
  private boolean stopWaits;

  Assessment(AutoCluster settings, Duration silenceMin) {
    this.settings = settings;
    this.silenceMin = silenceMin;
  }

  /**
   * Forgets the members, because this one does not lead.
   *
   * @param follows true if another member leads
   */
  void reset(boolean follows) {
    byMember.clear();
    stopWaits = false;
    led = Duration.ZERO;
    forming &= !follows;
  }

  /**
   * Adds a look at all members except replicas.
   *
   * @param passed time since the last look
   * @return empty while a new leader waits for the first reports
   */
  Optional<MemberPolicy> add(List<Sighting> all, long leader, Duration passed) {
    led = led.plus(passed);
    byMember.keySet().retainAll(all.stream().map(Sighting::id).toList());
    List<Seat> seats = all.stream().map(member -> seat(member, leader, passed)).toList();
    stopWaits = seats.stream().anyMatch(seat -> seat.voter() && seat.leaving());
    forming &=
        seats.stream().filter(Seat::voter).count() < MemberPolicy.founders(settings)
            && seats.stream().noneMatch(Seat::leaving)
            && led.compareTo(settings.replaceAfter().multipliedBy(ARRIVAL_FACTOR)) < 0;
    if (led.compareTo(silenceMin) < 0 && all.stream().anyMatch(one -> one.report() == null)) {
      return Optional.empty();
    }
    List<Long> pending = all.stream().filter(Sighting::pending).map(Sighting::id).toList();
    return Optional.of(new MemberPolicy(seats, leader, settings, pending, forming));
  }

  /** Records that a voter may stop. Nothing relies on it any more, although it may still answer. */
  void excuse(long member) {
    Objects.requireNonNull(byMember.get(member)).excused = true;
  }

  /** Returns the voters that may stop. */
  List<Long> excused() {
    return byMember.entrySet().stream()
        .filter(member -> member.getValue().excused)
        .map(Map.Entry::getKey)
        .toList();
  }

  private Seat seat(Sighting member, long leader, Duration passed) {
    // A member with a fixed list of members sends no reports. It keeps its vote, but gets none.
    // Neither does a voter report that the last leader has excused.
    boolean listed = member.voter() && led.compareTo(silenceMin.multipliedBy(REPORT_TIMEOUTS)) >= 0;
    InstanceState report =
        Objects.requireNonNullElse(
            member.report(), InstanceState.newBuilder().setFit(listed).build());
    Periods periods = byMember.computeIfAbsent(member.id(), first -> new Periods());
    periods.excused &= report.getLeaving();
    Fitness fitness =
        member.id() == leader ? Fitness.HEALTHY : judge(member, report, periods, passed);
    periods.failed |= fitness == Fitness.SILENT || fitness == Fitness.GONE;
    periods.healthy = fitness == Fitness.HEALTHY ? periods.healthy.plus(passed) : Duration.ZERO;
    // The member's own count outlasts an election.
    Duration claimed = Duration.ofMillis(periods.failed ? 0 : report.getFitMillis());
    return new Seat(
        member.id(),
        member.voter(),
        fitness,
        report.getLeaving() && !periods.excused,
        Collections.max(List.of(periods.healthy, claimed)),
        report.getZone(),
        report.getNode());
  }

  private Fitness judge(Sighting member, InstanceState report, Periods periods, Duration passed) {
    boolean answers = member.contact() == Contact.ANSWERS;
    periods.arriving = !answers && (periods.arriving || member.contact() == Contact.UNCALLED);
    // An instance asks once before it opens its store, and its port is closed until then.
    boolean opening = periods.arriving || (Survey.hasData(report) && !report.hasLast());
    periods.ended =
        member.contact() == Contact.ENDED && !opening ? periods.ended.plus(passed) : Duration.ZERO;
    if (periods.excused) {
      return Fitness.GONE;
    }
    boolean healthy = answers && report.getFit() && !member.pending();
    if (healthy || (answers && !member.voter())) {
      periods.useless = Duration.ZERO;
      periods.missed =
          Collections.max(
              List.of(Duration.ZERO, periods.missed.minus(passed.dividedBy(AMENDS_FACTOR))));
      return healthy ? Fitness.HEALTHY : Fitness.BEHIND;
    }
    periods.useless = periods.useless.plus(passed);
    Duration patience = settings.replaceAfter().multipliedBy(periods.arriving ? ARRIVAL_FACTOR : 1);
    if (periods.useless.compareTo(patience) > 0
        || periods.ended.compareTo(settings.replaceAfter().dividedBy(5)) > 0) {
      return Fitness.GONE;
    }
    boolean overdue = stopWaits && !answers && periods.useless.compareTo(PATIENCE_AT_STOP) > 0;
    if (member.voter() && (overdue || missesTooMuch(periods, passed))) {
      return Fitness.GONE;
    }
    // A new leader has not heard anybody yet.
    return answers || periods.arriving || periods.useless.compareTo(silenceMin) < 0
        ? Fitness.BEHIND
        : Fitness.SILENT;
  }

  /** Adds to the outages of a voter, none of which may be long enough to count by itself. */
  private boolean missesTooMuch(Periods periods, Duration passed) {
    Duration max = settings.replaceAfter().multipliedBy(2);
    periods.missed = Collections.min(List.of(max, periods.missed.plus(passed)));
    return periods.missed.equals(max) && periods.useless.compareTo(silenceMin) >= 0;
  }
}

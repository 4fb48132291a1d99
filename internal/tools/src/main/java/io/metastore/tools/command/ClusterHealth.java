package io.metastore.tools.command;

import io.metastore.api.ClusterMember;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.Status;
import io.metastore.api.StatusReport;
import io.metastore.api.StatusReport.Answered;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.protocol.StatusTexts;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.CommandOutput;
import io.metastore.tools.terminal.OutputRow;
import io.metastore.tools.terminal.OutputTable;
import io.metastore.tools.terminal.TextStyle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Verdict on a cluster, from the states of its members and a read. The trouble of a replica is only
 * a note, because the cluster does not depend on replicas.
 */
final class ClusterHealth {
  /** Entries that a member may be behind. etcd refuses writes beyond this gap. */
  private static final long LAG_MAX = 5000;

  private static final int QUOTA_PERCENT_MAX = 80;

  /** State of a cluster, with the exit code that monitors such as Nagios expect for it. */
  enum Level {
    HEALTHY(0, TextStyle.GREEN),
    DEGRADED(1, TextStyle.YELLOW),
    CRITICAL(2, TextStyle.RED);

    final int exitCode;
    final TextStyle style;

    Level(int exitCode, TextStyle style) {
      this.exitCode = exitCode;
      this.style = style;
    }
  }

  private final Map<ClusterMember, StatusReport> members;
  private final List<Status> answers = new ArrayList<>();
  // The level of each problem, by its text.
  private final Map<String, Level> problems = new LinkedHashMap<>();
  private final SortedSet<String> notes = new TreeSet<>();

  /**
   * Judges a cluster.
   *
   * @param failure the reason why the cluster serves no linearizable read
   */
  ClusterHealth(Map<ClusterMember, StatusReport> members, @Nullable String failure) {
    this.members = members;
    for (StatusReport report : members.values()) {
      if (report instanceof Answered answered) {
        answers.add(answered.status());
      }
    }
    if (failure != null) {
      problems.put(failure, Level.CRITICAL);
    }
    members.forEach(this::judge);
    if (answersOf(false).map(status -> status.member().version()).distinct().count() > 1) {
      problems.put("The members have different versions: finish the upgrade.", Level.DEGRADED);
    }
  }

  /** Asks a cluster. Throws only if the user is refused. */
  static ClusterHealth of(Metastore store, String endpoints) {
    Map<ClusterMember, StatusReport> members = Map.of();
    try {
      members = store.admin().memberStatuses();
      if (members.values().stream()
          .anyMatch(
              report ->
                  report instanceof Answered(Status status, long quota, Duration took)
                      && status.raft().leaderId() != 0)) {
        read(store);
        return new ClusterHealth(members, null);
      }
      for (StatusReport report : members.values()) {
        if (report instanceof StatusReport.Failed(RefusedException refusal)) {
          throw refusal;
        }
      }
      return new ClusterHealth(
          members, "There is no leader: a majority of the voters must run and reach each other.");
    } catch (MetastoreException e) {
      if (ClusterFailures.exitCode(e.code()) == ExitCodes.DENIED) {
        throw e;
      }
      return new ClusterHealth(
          members, "No answer from " + endpoints + ": " + ClusterFailures.reason(e));
    }
  }

  private static void read(Metastore store) {
    try {
      store.range(Range.of("health").countOnly());
    } catch (RefusedException e) {
      // The permission is checked after a quorum has confirmed the read.
      if (ClusterFailures.exitCode(e.code()) != ExitCodes.DENIED) {
        throw e;
      }
    }
  }

  private void judge(ClusterMember member, StatusReport report) {
    String name = name(member);
    if (member.replica()) {
      judgeReplica(member, report);
    } else if (report instanceof StatusReport.Failed(MetastoreException failure)) {
      problems.put(
          member.name().isEmpty()
              ? name + " was added and has not started: start it, or remove it."
              : name
                  + " does not answer: start it, or remove it. ("
                  + ClusterFailures.reason(failure)
                  + ")",
          Level.DEGRADED);
    } else if (report instanceof Answered(Status status, long quota, Duration took)) {
      status.errors().forEach(error -> judge(name, error));
      if (lag(status) > LAG_MAX) {
        problems.put(
            name + " is " + lag(status) + " entries behind: check its disk and network.",
            Level.DEGRADED);
      }
      if (quota > 0 && status.sizes().totalBytes() > quota / 100 * QUOTA_PERCENT_MAX) {
        problems.put(
            "%s uses %s of its quota of %s: delete keys and run `metastore compact`."
                .formatted(name, Notation.size(status.sizes().totalBytes()), Notation.size(quota)),
            Level.DEGRADED);
      }
    }
  }

  private void judge(String name, String error) {
    if (error.contains("NOSPACE")) {
      problems.put(
          "The alarm NOSPACE refuses writes: delete keys, run `metastore compact`, then `metastore"
              + " alarm disarm`.",
          Level.CRITICAL);
    } else if (error.contains("CORRUPT")) {
      problems.put(
          "The alarm CORRUPT is raised: replace the member that `metastore alarm list` names.",
          Level.CRITICAL);
    } else if (error.equals(StatusTexts.STALLED)) {
      problems.put(
          name
              + " serves no writes: check its network to the leader's peer URL, or let it catch up.",
          Level.DEGRADED);
    } else {
      problems.put(name + " reports: " + error, Level.DEGRADED);
    }
  }

  private void judgeReplica(ClusterMember member, StatusReport report) {
    String name = "Replica " + name(member);
    if (!(report instanceof Answered(Status status, long quota, Duration took))) {
      notes.add(
          member.clientUrls().isEmpty()
              ? name + " has no client URL, so its state is unknown."
              : name + " does not answer: start it, or remove it.");
      return;
    }
    for (String error : status.errors()) {
      // A replica may report alarms that have ended, so they count only if no voter has answered.
      if (answersOf(false).findAny().isEmpty()) {
        judge(name, error);
      } else {
        notes.add(name + " reports: " + error);
      }
    }
    if (lag(status) > LAG_MAX) {
      notes.add(name + " is " + lag(status) + " entries behind: check its disk and network.");
    }
  }

  /** Returns the answers of the replicas, or those of the other members. */
  private Stream<Status> answersOf(boolean replicas) {
    return members.keySet().stream()
        .filter(member -> member.replica() == replicas)
        .map(members::get)
        .flatMap(
            report -> report instanceof Answered own ? Stream.of(own.status()) : Stream.empty());
  }

  /** Returns the name of a member, or its id if it has never started. */
  static String name(ClusterMember member) {
    return member.name().isEmpty() ? Notation.id(member.id()) : member.name();
  }

  private long lag(Status status) {
    return answers.stream().mapToLong(other -> other.raft().appliedIndex()).max().orElse(0)
        - status.raft().appliedIndex();
  }

  Level level() {
    return problems.values().stream().max(Comparator.naturalOrder()).orElse(Level.HEALTHY);
  }

  /** Returns the newest revision; 0 if no member has answered. */
  long revision() {
    return answers.stream().mapToLong(Status::revision).max().orElse(0);
  }

  /** Returns the verdict with its details, for JSON. */
  OutputRow row() {
    return new OutputRow()
        .with("health", level().name().toLowerCase(Locale.ROOT))
        .with("revision", revision())
        .with("problems", List.copyOf(problems.keySet()))
        .with("notes", List.copyOf(notes))
        .with("members", memberRows(true));
  }

  /** Prints the verdict, the problems with the worst first, the notes, and the members. */
  void print(CommandOutput out) {
    boolean hasReplicas = members.keySet().stream().anyMatch(ClusterMember::replica);
    String summary =
        ": %s%s, revision %d".formatted(up(false), hasReplicas ? ", " + up(true) : "", revision());
    out.line(level().style, level() + (members.isEmpty() ? "" : summary));
    problems.entrySet().stream()
        .sorted(Map.Entry.<String, Level>comparingByValue().reversed())
        .forEach(problem -> out.line(problem.getValue().style, "- " + problem.getKey()));
    notes.forEach(note -> out.line("Note: " + note));
    if (!members.isEmpty()) {
      out.line("");
    }
    try (OutputTable table = out.table()) {
      memberRows(false).forEach(table::add);
    }
  }

  private String up(boolean replicas) {
    long count = members.keySet().stream().filter(member -> member.replica() == replicas).count();
    return "%d of %s up"
        .formatted(
            answersOf(replicas).count(), Notation.count(count, replicas ? "replica" : "member"));
  }

  private List<OutputRow> memberRows(boolean json) {
    return members.entrySet().stream()
        .sorted(
            Map.Entry.comparingByKey(
                Comparator.comparing(ClusterMember::replica).thenComparing(ClusterHealth::name)))
        .map(member -> memberRow(member.getKey(), member.getValue(), json))
        .toList();
  }

  private OutputRow memberRow(ClusterMember member, StatusReport report, boolean json) {
    Optional<Status> status =
        report instanceof Answered answered ? Optional.of(answered.status()) : Optional.empty();
    String voter =
        status.filter(own -> own.raft().leaderId() == member.id()).isPresent()
            ? "leader"
            : "follower";
    String role = member.learner() ? "learner" : voter;
    String shown = status.isPresent() ? role : "unreachable";
    Optional<Long> size = status.map(own -> own.sizes().totalBytes());
    return new OutputRow()
        .with("name", member.name())
        .with("id", Notation.id(member.id()))
        .with("role", member.replica() ? "replica" : shown)
        .with("lag", status.map(this::lag).orElse(null))
        .with(
            json ? "size_bytes" : "size",
            json ? size.orElse(null) : size.map(Notation::size).orElse(null))
        .with("version", status.map(own -> own.member().version()).orElse(null))
        .with("client_urls", member.clientUrls())
        .styled(status.isPresent() || member.replica() ? TextStyle.PLAIN : TextStyle.RED);
  }
}

package io.metastore.tools.health;

import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.AlarmType;
import io.metastore.core.message.ClusterReport;
import io.metastore.core.message.ClusterReport.Entry;
import io.metastore.core.message.StatusResponse;
import io.metastore.tools.health.MemberState.Contact;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One record for each member of a cluster.
 *
 * @param reporter the member that has asked the others; 0 if none has, as in etcd
 */
public record ObservedCluster(long reporter, List<MemberState> members) {
  private static final Pattern ALARM =
      Pattern.compile("(?:memberID:\\s*(\\d+)\\s+)?alarm:\\s*(NOSPACE|CORRUPT)");

  /** Returns the state that one member has collected. */
  public static ObservedCluster of(ClusterReport report) {
    long committed = committed(report);
    return new ObservedCluster(
        report.getReporter(),
        report.getMembersList().stream()
            .map(each -> new MemberState(each, contact(each), committed, null))
            .toList());
  }

  private static Contact contact(Entry entry) {
    return entry.getAnswers() ? Contact.UP : Contact.DOWN;
  }

  /** Returns the highest committed index in a report. */
  public static long committed(ClusterReport report) {
    return report.getMembersList().stream()
        .mapToLong(each -> each.getReport().getStatus().getRaftIndex())
        .reduce(0, Math::max);
  }

  Optional<MemberState> member(long id) {
    return members.stream().filter(each -> each.member().getID() == id).findAny();
  }

  /** Returns the status with the newest leader. A deposed leader may not know it yet. */
  public Optional<StatusResponse> newestWithLeader() {
    return members.stream()
        .map(MemberState::status)
        .filter(status -> status.getLeader() != 0)
        .max(Comparator.comparingLong(StatusResponse::getRaftTerm));
  }

  /** Returns true if some member knows a leader. */
  public boolean knowsLeader() {
    return newestWithLeader().isPresent();
  }

  /** Returns true if members answer, but have no leader and are too few to elect one. */
  public boolean lacksQuorum() {
    List<MemberState> voters = members.stream().filter(MemberState::votes).toList();
    return !knowsLeader()
        && members.stream().anyMatch(MemberState::answers)
        && voters.stream().filter(MemberState::answers).count() <= voters.size() / 2;
  }

  /** Returns false if a voter is without its leader, or the list lacks the URLs of a server. */
  public boolean isSettled() {
    return knowsLeader() && members.stream().noneMatch(ObservedCluster::isUnsettled);
  }

  private static boolean isUnsettled(MemberState one) {
    return (one.votes() && one.entry().hasReport() && MemberState.lacksLeader(one.status()))
        || (one.isServer() && one.member().getClientURLsCount() == 0);
  }

  /** Returns the alarms. A replica may have ended ones, so it counts only if no other answers. */
  public List<AlarmMember> alarms() {
    boolean others = members.stream().anyMatch(each -> each.answers() && !each.isReplica());
    return members.stream()
        .filter(each -> !(others && each.isReplica()))
        .flatMap(each -> each.status().getErrorsList().stream())
        .flatMap(error -> ALARM.matcher(error).results())
        .map(
            text ->
                AlarmMember.newBuilder()
                    .setMemberID(text.group(1) == null ? 0 : Long.parseUnsignedLong(text.group(1)))
                    .setAlarm(AlarmType.valueOf(text.group(2)))
                    .build())
        .distinct()
        .toList();
  }
}

package io.metastore.tools.command;

import io.metastore.api.ClusterMember;
import io.metastore.api.Status;
import io.metastore.api.StatusReport;
import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.AlarmType;
import io.metastore.core.message.ClusterReport;
import io.metastore.core.message.ClusterReport.Entry;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.message.StatusResponse;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Report of a cluster as a client finds it. The client's own calls of {@code Status} decide who
 * answers, which also works for etcd. MetaStore's overview adds backups, disks and certificates.
 * Stateless.
 */
final class ClientView {
  private static final Pattern ALARM =
      Pattern.compile("(?:memberID:\\s*(\\d+)\\s+)?alarm:\\s*(NOSPACE|CORRUPT)");

  private ClientView() {}

  static ClusterReport of(Map<ClusterMember, StatusReport> members, ClusterReport overview) {
    List<Entry> entries =
        members.entrySet().stream()
            .map(member -> entry(member.getKey(), member.getValue(), overview))
            .toList();
    // A replica may report alarms that have ended, so they count only if no voter has answered.
    List<Entry> voters =
        entries.stream()
            .filter(entry -> entry.getAnswers() && !entry.getMember().getMetastoreReplica())
            .toList();
    List<AlarmMember> alarms =
        (voters.isEmpty() ? entries : voters)
            .stream()
                .flatMap(entry -> entry.getReport().getStatus().getErrorsList().stream())
                .flatMap(error -> ALARM.matcher(error).results())
                .map(ClientView::alarm)
                .distinct()
                .toList();
    return overview.toBuilder()
        .clearMembers()
        .addAllMembers(entries)
        .clearAlarms()
        .addAllAlarms(alarms)
        .build();
  }

  private static AlarmMember alarm(MatchResult text) {
    return AlarmMember.newBuilder()
        .setMemberID(text.group(1) == null ? 0 : Long.parseUnsignedLong(text.group(1)))
        .setAlarm(AlarmType.valueOf(text.group(2)))
        .build();
  }

  private static Entry entry(ClusterMember member, StatusReport report, ClusterReport overview) {
    Entry.Builder entry =
        overview.getMembersList().stream()
            .filter(each -> each.getMember().getID() == member.id())
            .findAny()
            .orElse(Entry.getDefaultInstance())
            .toBuilder();
    entry
        .getMemberBuilder()
        .setID(member.id())
        .setName(member.name())
        .setIsLearner(member.learner())
        .setMetastoreReplica(member.replica())
        .clearClientURLs()
        .addAllClientURLs(member.clientUrls().stream().map(URI::toString).toList());
    if (report instanceof StatusReport.Answered(Status status, long quota, Duration took)) {
      entry
          .setAnswers(true)
          .getReportBuilder()
          .setStatus(
              StatusResponse.newBuilder()
                  .setHeader(ResponseHeader.newBuilder().setRevision(status.revision()))
                  .setVersion(status.member().version())
                  .setIsLearner(status.member().learner())
                  .setLeader(status.raft().leaderId())
                  .setRaftTerm(status.raft().term())
                  .setRaftIndex(status.raft().committedIndex())
                  .setRaftAppliedIndex(status.raft().appliedIndex())
                  .setDbSize(status.sizes().totalBytes())
                  .setDbSizeQuota(quota)
                  .addAllErrors(status.errors()));
    } else if (!member.clientUrls().isEmpty()
        && !entry.getReport().getCorrupt()
        && !entry.getReport().getDamaged()) {
      // Otherwise the overview says why the member serves no clients.
      entry.setAnswers(false).clearReport();
    }
    return entry.build();
  }
}

package io.metastore.app.rest;

import com.google.common.collect.Lists;
import io.metastore.app.grpc.stub.OverviewGrpc;
import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.ClusterReport;
import io.metastore.core.message.MemberReport;
import io.metastore.core.message.OverviewRequest;
import io.metastore.tools.health.ClusterFindings;
import io.metastore.tools.health.Finding;
import io.metastore.tools.health.MemberState;
import io.metastore.tools.health.ObservedCluster;
import io.metastore.tools.terminal.OutputRow;
import java.util.List;
import java.util.Locale;

/** Resource {@code /cluster}: the state of each member, and the problems that follow from it. */
final class ClusterResource {
  private ClusterResource() {}

  /** Answers GET. */
  static void read(ApiRequest request) {
    request.parameters().only();
    request.answer(
        OverviewGrpc.getClusterMethod(),
        OverviewRequest.getDefaultInstance(),
        cluster -> ResponseJson.object(row(cluster)));
  }

  private static OutputRow row(ClusterReport report) {
    ObservedCluster cluster = ObservedCluster.of(report);
    ClusterFindings findings = new ClusterFindings(cluster, false, List.of());
    return new OutputRow()
        .with("reporter", ResponseJson.id(cluster.reporter()))
        .with("health", findings.level().name().toLowerCase(Locale.ROOT))
        .with("problems", Lists.transform(findings.all(), ClusterResource::problem))
        .with("notes", Lists.transform(findings.notes(), note -> texts(new OutputRow(), note)))
        .with("alarms", Lists.transform(cluster.alarms(), ClusterResource::alarm))
        .with("members", Lists.transform(cluster.members(), member -> member(member, findings)));
  }

  private static OutputRow problem(Finding problem) {
    String severity = problem.isCritical() ? "critical" : "warning";
    return texts(new OutputRow().with("severity", severity), problem);
  }

  private static OutputRow texts(OutputRow row, Finding finding) {
    return row.with("summary", finding.diagnosis().cause())
        .with("remedy", finding.diagnosis().remedy());
  }

  private static OutputRow alarm(AlarmMember alarm) {
    return new OutputRow()
        .with("id", ResponseJson.id(alarm.getMemberID()))
        .with("type", alarm.getAlarm().name());
  }

  private static OutputRow member(MemberState member, ClusterFindings findings) {
    OutputRow row =
        new OutputRow()
            .with("id", ResponseJson.id(member.member().getID()))
            .with("name", member.member().getName())
            .with("client_urls", member.member().getClientURLsList())
            .with("role", findings.role(member))
            .with("health", findings.health(member))
            .with("findings", findings.labels(member));
    if (!member.entry().hasReport()) {
      return row;
    }
    MemberReport report = member.report();
    row.with("version", report.getVersion())
        .with("lag", member.lag())
        .with("revision", report.getStatus().getHeader().getRevision())
        .with("store_bytes", report.getStatus().getDbSize())
        .with("disks", Lists.transform(report.getDisksList(), ClusterResource::disk))
        .with(
            "certificates", Lists.transform(report.getCertificatesList(), ClusterResource::expiry));
    if (report.hasSnapshots() && report.getSnapshots().getAgeSeconds() >= 0) {
      row.with("snapshot_age_seconds", report.getSnapshots().getAgeSeconds());
    }
    if (report.hasArchive() && report.getArchive().getAgeSeconds() >= 0) {
      row.with("archive_age_seconds", report.getArchive().getAgeSeconds());
    }
    return row.with("activity", report.hasActivity() ? activity(report.getActivity()) : null);
  }

  private static OutputRow disk(MemberReport.Disk disk) {
    return new OutputRow().with("name", disk.getName()).with("free_bytes", disk.getFreeBytes());
  }

  private static OutputRow expiry(MemberReport.Certificate certificate) {
    return new OutputRow()
        .with("for", certificate.getPurpose())
        .with("seconds_left", certificate.getSecondsLeft());
  }

  private static OutputRow activity(MemberReport.Activity activity) {
    return new OutputRow()
        .with("reads", activity.getReads())
        .with("writes", activity.getWrites())
        .with("syncs", activity.getSyncs())
        .with("sync_micros", activity.getSyncMicros())
        .with("read_waits", activity.getReadWaits())
        .with("read_wait_micros", activity.getReadWaitMicros());
  }
}

package io.metastore.app.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metastore.app.grpc.stub.OverviewGrpc;
import io.metastore.core.message.ClusterReport;
import io.metastore.core.message.MemberReport;
import io.metastore.core.message.OverviewRequest;
import io.metastore.core.message.StatusResponse;
import io.metastore.protocol.text.JsonText;
import io.metastore.tools.health.ClusterFindings;
import io.metastore.tools.health.Finding;
import io.metastore.tools.health.MemberState;
import io.metastore.tools.health.ObservedCluster;
import java.io.IOException;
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
        cluster -> ResponseJson.object(json -> write(json, cluster)));
  }

  private static void write(JsonGenerator json, ClusterReport report) throws IOException {
    ObservedCluster cluster = ObservedCluster.of(report);
    ClusterFindings findings = new ClusterFindings(cluster, false, List.of());
    json.writeStringField("reporter", ResponseJson.id(cluster.reporter()));
    json.writeStringField("health", findings.level().name().toLowerCase(Locale.ROOT));
    ResponseJson.objects(
        json,
        "problems",
        findings.all(),
        (out, problem) -> {
          out.writeStringField("severity", problem.isCritical() ? "critical" : "warning");
          texts(out, problem);
        });
    ResponseJson.objects(json, "notes", findings.notes(), ClusterResource::texts);
    ResponseJson.objects(
        json,
        "alarms",
        cluster.alarms(),
        (out, alarm) -> {
          out.writeStringField("id", ResponseJson.id(alarm.getMemberID()));
          out.writeStringField("type", alarm.getAlarm().name());
        });
    ResponseJson.objects(
        json, "members", cluster.members(), (out, member) -> member(out, member, findings));
  }

  private static void texts(JsonGenerator json, Finding finding) throws IOException {
    json.writeStringField("summary", finding.diagnosis().cause());
    json.writeStringField("remedy", finding.diagnosis().remedy());
  }

  private static void member(JsonGenerator json, MemberState member, ClusterFindings findings)
      throws IOException {
    json.writeStringField("id", ResponseJson.id(member.member().getID()));
    json.writeStringField("name", member.member().getName());
    JsonText.writeStrings(json, "client_urls", member.member().getClientURLsList());
    json.writeStringField("role", findings.role(member));
    json.writeStringField("health", findings.health(member));
    JsonText.writeStrings(json, "findings", findings.labels(member));
    if (!member.entry().hasReport()) {
      return;
    }
    MemberReport report = member.report();
    StatusResponse status = report.getStatus();
    json.writeStringField("version", report.getVersion());
    json.writeNumberField("lag", member.lag());
    json.writeNumberField("revision", status.getHeader().getRevision());
    json.writeNumberField("store_bytes", status.getDbSize());
    ResponseJson.objects(
        json,
        "disks",
        report.getDisksList(),
        (out, disk) -> {
          out.writeStringField("name", disk.getName());
          out.writeNumberField("free_bytes", disk.getFreeBytes());
        });
    ResponseJson.objects(
        json,
        "certificates",
        report.getCertificatesList(),
        (out, certificate) -> {
          out.writeStringField("for", certificate.getPurpose());
          out.writeNumberField("seconds_left", certificate.getSecondsLeft());
        });
    if (report.hasSnapshots() && report.getSnapshots().getAgeSeconds() >= 0) {
      json.writeNumberField("snapshot_age_seconds", report.getSnapshots().getAgeSeconds());
    }
    if (report.hasArchive() && report.getArchive().getAgeSeconds() >= 0) {
      json.writeNumberField("archive_age_seconds", report.getArchive().getAgeSeconds());
    }
    if (report.hasActivity()) {
      activity(json, report.getActivity());
    }
  }

  private static void activity(JsonGenerator json, MemberReport.Activity activity)
      throws IOException {
    json.writeObjectFieldStart("activity");
    json.writeNumberField("reads", activity.getReads());
    json.writeNumberField("writes", activity.getWrites());
    json.writeNumberField("syncs", activity.getSyncs());
    json.writeNumberField("sync_micros", activity.getSyncMicros());
    json.writeNumberField("read_waits", activity.getReadWaits());
    json.writeNumberField("read_wait_micros", activity.getReadWaitMicros());
    json.writeEndObject();
  }
}

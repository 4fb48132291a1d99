package io.metastore.app.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metastore.app.grpc.stub.OverviewGrpc;
import io.metastore.core.message.ClusterReport;
import io.metastore.core.message.MemberReport;
import io.metastore.core.message.OverviewRequest;
import io.metastore.core.message.StatusResponse;
import io.metastore.protocol.text.JsonText;
import io.metastore.tools.health.ClusterFindings;
import java.io.IOException;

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

  private static void write(JsonGenerator json, ClusterReport cluster) throws IOException {
    ClusterFindings findings = new ClusterFindings(cluster);
    json.writeStringField("reporter", ResponseJson.id(cluster.getReporter()));
    json.writeStringField("health", health(findings));
    ResponseJson.objects(
        json,
        "problems",
        findings.all(),
        (out, problem) -> {
          out.writeStringField("severity", problem.critical() ? "critical" : "warning");
          texts(out, problem);
        });
    ResponseJson.objects(json, "notes", findings.notes(), ClusterResource::texts);
    ResponseJson.objects(
        json,
        "alarms",
        cluster.getAlarmsList(),
        (out, alarm) -> {
          out.writeStringField("id", ResponseJson.id(alarm.getMemberID()));
          out.writeStringField("type", alarm.getAlarm().name());
        });
    ResponseJson.objects(
        json, "members", cluster.getMembersList(), (out, entry) -> member(out, entry, findings));
  }

  /** Returns the level that {@code metastore status} shows for the same findings. */
  private static String health(ClusterFindings findings) {
    if (findings.isCritical()) {
      return "critical";
    }
    return findings.all().stream().allMatch(ClusterFindings.Finding::precaution)
        ? "healthy"
        : "degraded";
  }

  private static void texts(JsonGenerator json, ClusterFindings.Finding finding)
      throws IOException {
    json.writeStringField("summary", finding.summary());
    json.writeStringField("remedy", finding.remedy());
  }

  private static void member(
      JsonGenerator json, ClusterReport.Entry entry, ClusterFindings findings) throws IOException {
    json.writeStringField("id", ResponseJson.id(entry.getMember().getID()));
    json.writeStringField("name", entry.getMember().getName());
    JsonText.writeStrings(json, "client_urls", entry.getMember().getClientURLsList());
    json.writeStringField("role", findings.role(entry));
    json.writeStringField("health", findings.health(entry));
    if (!entry.hasReport()) {
      return;
    }
    MemberReport report = entry.getReport();
    StatusResponse status = report.getStatus();
    json.writeStringField("version", report.getVersion());
    json.writeNumberField("lag", findings.lag(entry));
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

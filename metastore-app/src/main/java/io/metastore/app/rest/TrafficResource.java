package io.metastore.app.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metastore.app.grpc.stub.OverviewGrpc;
import io.metastore.core.message.OverviewRequest;
import io.metastore.core.message.TrafficReport;
import io.metastore.core.message.TrafficRow;
import io.metastore.protocol.text.JsonText;
import java.io.IOException;

/** Resource {@code /top}: the busiest callers and prefixes of the cluster, and its watches. */
final class TrafficResource {
  private TrafficResource() {}

  /** Answers GET. */
  static void read(ApiRequest request) {
    request.parameters().only();
    request.answer(
        OverviewGrpc.getTrafficMethod(),
        OverviewRequest.getDefaultInstance(),
        report -> ResponseJson.object(json -> write(json, report)));
  }

  private static void write(JsonGenerator json, TrafficReport report) throws IOException {
    json.writeObjectFieldStart("total");
    row(json, report.getTotal());
    json.writeEndObject();
    ResponseJson.objects(json, "callers", report.getCallersList(), TrafficResource::row);
    ResponseJson.objects(json, "hosts", report.getHostsList(), TrafficResource::row);
    ResponseJson.objects(json, "prefixes", report.getPrefixesList(), TrafficResource::row);
    ResponseJson.objects(json, "watches", report.getWatchesList(), TrafficResource::row);
    ResponseJson.objects(
        json,
        "missing",
        report.getMissingList(),
        (out, missing) -> {
          out.writeStringField("member", missing.getMember());
          out.writeStringField("reason", missing.getReason());
        });
  }

  private static void row(JsonGenerator json, TrafficRow row) throws IOException {
    if (!row.getAddress().isEmpty()) {
      json.writeStringField("address", row.getAddress());
      json.writeStringField("user", row.getUser());
      json.writeStringField("program", row.getProgram());
      JsonText.writeStrings(json, "members", row.getMembersList());
    }
    if (!row.getCall().isEmpty()) {
      json.writeStringField("call", row.getCall());
    }
    if (row.hasKey()) {
      ResponseJson.bytes(json, "key", row.getKey());
    }
    if (row.getWatches() > 0) {
      json.writeNumberField("watches", row.getWatches());
    } else {
      json.writeNumberField("requests", row.getRequests());
      json.writeNumberField("millis", row.getMillis());
    }
    json.writeNumberField("bytes", row.getBytes());
  }
}

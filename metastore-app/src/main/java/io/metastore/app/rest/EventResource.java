package io.metastore.app.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metastore.app.grpc.stub.OverviewGrpc;
import io.metastore.protocol.history.TypedTime;
import io.metastore.tools.health.ClusterEvents;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;

/** Resource {@code /events}: the recent events of all members that answer. */
final class EventResource {
  private EventResource() {}

  /** Answers GET. */
  static void list(ApiRequest request) {
    Parameters parameters = request.parameters().only("since", "zone", "limit");
    Instant since = parameters.time("since").map(TypedTime::instant).orElse(Instant.MIN);
    int limit = parameters.limit();
    request.requireRoom();
    request.answer(
        OverviewGrpc.getClusterMethod(),
        ClusterEvents.request(limit),
        report -> ResponseJson.object(json -> write(json, ClusterEvents.of(report, since, limit))));
  }

  private static void write(JsonGenerator json, ClusterEvents merged) throws IOException {
    ResponseJson.objects(json, "events", merged.events(), EventResource::event);
    json.writeBooleanField("more", merged.more());
    ResponseJson.objects(
        json,
        "missing",
        merged.missing(),
        (out, gap) -> {
          out.writeStringField("member", gap.member());
          out.writeStringField("reason", gap.reason());
        });
  }

  private static void event(JsonGenerator json, ClusterEvents.Event event) throws IOException {
    json.writeStringField("time", event.time().toString());
    json.writeStringField("member", event.member());
    json.writeStringField("severity", event.severity());
    json.writeStringField("description", event.description());
    json.writeStringField("reason", event.reason());
    json.writeObjectFieldStart("details");
    for (Map.Entry<String, String> detail : event.details().entrySet()) {
      json.writeStringField(detail.getKey(), detail.getValue());
    }
    json.writeEndObject();
  }
}

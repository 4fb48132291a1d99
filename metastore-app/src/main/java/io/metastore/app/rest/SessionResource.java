package io.metastore.app.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.metastore.app.grpc.stub.OverviewGrpc;
import io.metastore.core.message.CallerReport;
import io.metastore.core.message.KeyInterval;
import io.metastore.core.message.OverviewRequest;
import io.metastore.protocol.text.JsonText;
import java.io.IOException;

/** Resource {@code /session}: the client's user and permissions, and the store's revisions. */
final class SessionResource {
  private SessionResource() {}

  /** Answers GET. */
  static void read(ApiRequest request) {
    request.parameters().only();
    request.answer(
        OverviewGrpc.getCallerMethod(),
        OverviewRequest.getDefaultInstance(),
        caller -> ResponseJson.object(json -> write(json, caller)));
  }

  private static void write(JsonGenerator json, CallerReport caller) throws IOException {
    json.writeBooleanField("authentication", caller.getAuthentication());
    json.writeStringField("user", caller.getUser());
    json.writeBooleanField("admin", caller.getAdmin());
    JsonText.writeStrings(json, "roles", caller.getRolesList());
    ResponseJson.objects(json, "readable", caller.getReadableList(), SessionResource::write);
    ResponseJson.objects(json, "writable", caller.getWritableList(), SessionResource::write);
    json.writeNumberField("revision", caller.getRevision());
    json.writeNumberField("compact_revision", caller.getCompactRevision());
  }

  private static void write(JsonGenerator json, KeyInterval interval) throws IOException {
    ResponseJson.bytes(json, "key", interval.getKey());
    ResponseJson.bytes(json, "end", interval.getEnd());
  }
}

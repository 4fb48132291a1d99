package io.metastore.app.rest;

import com.google.common.collect.Lists;
import io.metastore.app.grpc.stub.OverviewGrpc;
import io.metastore.core.message.CallerReport;
import io.metastore.core.message.KeyInterval;
import io.metastore.core.message.OverviewRequest;
import io.metastore.core.message.RevisionGap;
import io.metastore.tools.terminal.OutputRow;

/** Resource {@code /session}: the client's user and permissions, and the store's revisions. */
final class SessionResource {
  private SessionResource() {}

  /** Answers GET. */
  static void read(ApiRequest request) {
    request.parameters().only();
    request.answer(
        OverviewGrpc.getCallerMethod(),
        OverviewRequest.getDefaultInstance(),
        caller -> ResponseJson.object(row(caller)));
  }

  /** Answers DELETE, which ends the request's token. */
  static void end(ApiRequest request) {
    request.parameters().only();
    request.change(204, OverviewGrpc.getSignOutMethod(), OverviewRequest.getDefaultInstance());
  }

  private static OutputRow row(CallerReport caller) {
    return new OutputRow()
        .with("authentication", caller.getAuthentication())
        .with("user", caller.getUser())
        .with("admin", caller.getAdmin())
        .with("roles", caller.getRolesList())
        .with("operations", caller.getOperationsList())
        .with("readable", Lists.transform(caller.getReadableList(), SessionResource::interval))
        .with("writable", Lists.transform(caller.getWritableList(), SessionResource::interval))
        .with("revision", caller.getRevision())
        .with("compact_revision", caller.getCompactRevision())
        .with("gaps", Lists.transform(caller.getGapsList(), SessionResource::gap));
  }

  private static OutputRow gap(RevisionGap gap) {
    return new OutputRow().with("from", gap.getFrom()).with("to", gap.getTo());
  }

  private static OutputRow interval(KeyInterval interval) {
    return new OutputRow().with("key", interval.getKey()).with("end", interval.getEnd());
  }
}

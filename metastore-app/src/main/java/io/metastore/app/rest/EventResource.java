package io.metastore.app.rest;

import com.google.common.collect.Lists;
import io.metastore.app.grpc.stub.OverviewGrpc;
import io.metastore.protocol.history.TypedTime;
import io.metastore.tools.health.ClusterEvents;
import io.metastore.tools.health.ReportJson;
import io.metastore.tools.terminal.OutputRow;
import java.time.Instant;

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
        report -> ResponseJson.object(row(ClusterEvents.of(report, since, limit))));
  }

  private static OutputRow row(ClusterEvents merged) {
    return new OutputRow()
        .with("events", Lists.transform(merged.events(), ReportJson::event))
        .with("more", merged.more())
        .with(
            "missing",
            Lists.transform(
                merged.missing(), gap -> ReportJson.missing(gap.member(), gap.reason())));
  }
}

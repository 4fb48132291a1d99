package io.metastore.app.rest;

import io.metastore.app.grpc.stub.OverviewGrpc;
import io.metastore.core.message.OverviewRequest;
import io.metastore.tools.health.ReportJson;
import java.util.List;

/** Resource {@code /top}: the busiest callers and prefixes of the cluster, and its watches. */
final class TrafficResource {
  private TrafficResource() {}

  /** Answers GET. */
  static void read(ApiRequest request) {
    request.parameters().only();
    request.answer(
        OverviewGrpc.getTrafficMethod(),
        OverviewRequest.getDefaultInstance(),
        report -> ResponseJson.object(ReportJson.traffic(report, List::stream)));
  }
}

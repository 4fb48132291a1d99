package io.metastore.app.grpc;

import io.metastore.core.message.CallerReport;
import io.metastore.core.message.ClusterReport;
import io.metastore.core.message.TrafficReport;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Source of the Overview service's figures. Thread-safe; no method blocks or needs a leader. */
public interface OverviewSource {
  /** Returns a report with only the newest and the compacted revision of this member. */
  CallerReport revisions();

  /** Asks each member for its state. */
  CompletableFuture<ClusterReport> cluster(Duration timeout);

  /** Asks each member for so many of its newest events. */
  CompletableFuture<ClusterReport> events(int count, Duration timeout);

  /** Asks each member for the traffic of its clients. */
  CompletableFuture<TrafficReport> traffic(Duration timeout);
}

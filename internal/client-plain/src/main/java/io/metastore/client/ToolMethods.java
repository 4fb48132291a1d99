package io.metastore.client;

import io.grpc.MethodDescriptor;
import io.metastore.core.message.ClusterReport;
import io.metastore.core.message.OverviewRequest;

/**
 * Methods that only commands call. A class of their own keeps their messages out of the client's
 * jar.
 */
public final class ToolMethods {
  /** Method {@code Overview/Cluster}. */
  public static final MethodDescriptor<OverviewRequest, ClusterReport> CLUSTER =
      EtcdMethods.own(
          "Overview/Cluster",
          OverviewRequest.getDefaultInstance(),
          ClusterReport.getDefaultInstance());

  private ToolMethods() {}
}

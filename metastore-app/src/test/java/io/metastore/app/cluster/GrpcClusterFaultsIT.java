package io.metastore.app.cluster;

import java.util.List;

/** Faults of members with Ratis' gRPC transport. A build has half of the families. */
final class GrpcClusterFaultsIT extends ClusterFaults {
  GrpcClusterFaultsIT() {
    super("memory", true, "grpc");
  }

  @Override
  List<FaultRun.Trouble> of(long rotation) {
    return FaultKinds.halfOf(rotation);
  }
}

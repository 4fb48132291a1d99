package io.metastore.app.cluster;

import java.util.List;
import org.junit.jupiter.api.Tag;

/** Faults of members with Ratis' gRPC transport. A build has half of the families. */
@Tag("faults")
final class GrpcClusterFaultsIT extends ClusterFaults {
  GrpcClusterFaultsIT() {
    super("memory", true, "grpc");
  }

  @Override
  List<FaultRun.Trouble> of(long rotation) {
    return FaultKinds.halfOf(rotation);
  }
}

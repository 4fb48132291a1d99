package io.metastore.app.cluster;

import java.util.List;
import org.junit.jupiter.api.Tag;

/** Faults of members with Ratis' gRPC transport. */
@Tag("nightly")
final class GrpcClusterFaultsIT extends ClusterFaults {
  GrpcClusterFaultsIT() {
    super("memory", true, "grpc");
  }

  @Override
  List<FaultRun.Trouble> usual() {
    return List.of(MemberFault.KILL_LEADER, MemberFault.FAR_BEHIND, NetworkFault.MUTE_LEADER);
  }
}

package io.metastore.app.cluster;

import java.util.List;

final class MemoryClusterFaultsIT extends ClusterFaults {
  MemoryClusterFaultsIT() {
    super("memory", true, "builtin");
  }

  @Override
  List<FaultRun.Trouble> usual() {
    return List.of(
        MemberFault.FAR_BEHIND,
        DiskFault.FULL_DISK,
        ClockFault.CLOCK_JUMPS,
        MemberFault.SILENCE_LEADER,
        ClientFault.CUT_CLIENTS,
        MembershipFault.LEADER_REMOVED,
        new FailoverFault(FailoverFault.Kind.KILLED, /* leader= */ true, /* timed= */ false));
  }
}

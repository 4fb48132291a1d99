package io.metastore.app.cluster;

import java.util.List;
import org.junit.jupiter.api.Tag;

@Tag("essential")
final class RocksDbClusterFaultsIT extends ClusterFaults {
  RocksDbClusterFaultsIT() {
    super("rocksdb", false, "builtin");
  }

  @Override
  List<FaultRun.Trouble> usual() {
    return List.of(
        PipelineFault.KILL_BUSY_LEADER,
        MemberFault.KILL_ALL,
        MemberFault.TORN_RECORD,
        MemberFault.PAUSE_LEADER,
        NetworkFault.DEAF_LEADER,
        new StallFault(StallFault.Length.STALLED, "log", true),
        MembershipFault.REPLACED);
  }
}

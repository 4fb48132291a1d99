package io.metastore.app.cluster;

import org.junit.jupiter.api.Tag;

@Tag("essential")
final class RocksDbClusterFaultsIT extends ClusterFaults {
  RocksDbClusterFaultsIT() {
    super("rocksdb", false, "builtin");
  }
}

package io.metastore.app.cluster;

import org.junit.jupiter.api.Order;

@Order(0)
final class RocksDbClusterFaultsIT extends ClusterFaults {
  RocksDbClusterFaultsIT() {
    super("rocksdb", false, "builtin");
  }
}

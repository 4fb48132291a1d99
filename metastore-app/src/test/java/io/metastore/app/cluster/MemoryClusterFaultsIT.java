package io.metastore.app.cluster;

import org.junit.jupiter.api.Order;

@Order(0)
final class MemoryClusterFaultsIT extends ClusterFaults {
  MemoryClusterFaultsIT() {
    super("memory", true, "builtin");
  }
}

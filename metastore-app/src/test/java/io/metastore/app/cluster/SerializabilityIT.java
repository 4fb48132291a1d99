package io.metastore.app.cluster;

import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import io.metastore.testkit.storage.Seed;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Transactions as functions are serializable, and their queue loses no item, also while replies and
 * the leader are lost.
 */
@Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class SerializabilityIT {
  @TempDir private Path folder;

  @Test
  void historyOnMetastoreIsSerializable() throws Exception {
    try (ProcessCluster cluster = ProcessCluster.start(folder)) {
      new TransactionSearch(cluster, Seed.of("SerializabilityIT")).run();
    }
  }

  @Test
  void historyOnEtcdIsSerializable() throws Exception {
    Installed.require(Etcd.EXECUTABLE, "etcd-server");
    try (ProcessCluster cluster = ProcessCluster.startEtcd(folder)) {
      new TransactionSearch(cluster, Seed.of("SerializabilityIT")).run();
    }
  }
}

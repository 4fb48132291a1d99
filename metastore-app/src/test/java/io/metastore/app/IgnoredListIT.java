package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.metastore.testkit.network.FreePorts;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a server with data ignores its list of members, as etcd does, and says so. */
final class IgnoredListIT {
  private static final String WARNING = "has always been alone";

  @Test
  void loneServerStartsWithAWarning(@TempDir Path folder) throws Exception {
    String own = "http://127.0.0.1:" + ServerProcess.peerPort(folder);
    String advertised = "--initial-advertise-peer-urls=" + own;
    String list = "--initial-cluster=default=" + own;
    try (ServerProcess alone = ServerProcess.start(folder, advertised, list)) {
      assertFalse(alone.log().toString().contains(WARNING));
    }
    String longer = list + ",other=http://127.0.0.1:" + FreePorts.next();
    try (ServerProcess listed = ServerProcess.start(folder, advertised, longer)) {
      listed.awaitLine(WARNING);
    }
  }
}

package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.network.FreePorts;
import java.nio.file.Files;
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
      int port = listed.clientPort();
      Verdicts verdicts = new Verdicts(port, false);
      String text = verdicts.awaitConsole(port, "degraded", WARNING);
      verdicts.awaitStatus(port, 1, text);
      String banner = listed.output();
      assertTrue(banner.contains("in a cluster of 1") && banner.contains(text), banner);
      try (ServerProcess other = ServerProcess.start(Files.createDirectory(folder.resolve("b")))) {
        String both = "--endpoints=" + listed.endpoint() + "," + other.endpoint();
        Command status = Command.inThisJvm("status", both, "--command-timeout=2m");
        assertEquals(2, status.exitCode(), status::toString);
        assertTrue(status.output().contains("belong to different clusters"), status::toString);
      }
    }
  }
}

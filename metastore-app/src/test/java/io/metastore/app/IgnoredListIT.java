package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers that have run alone, and then get a list with other members. */
final class IgnoredListIT {
  private static final String WARNING = "has always been alone";

  private static final String AUTO = "--initial-cluster-state=auto";

  private static void assertRefused(ServerProcess launched) throws Exception {
    try (ServerProcess server = launched) {
      server.awaitLine("To start it alone");
      assertEquals(2, server.exitCode());
    }
  }

  private static String listOf(Path a, Path b) throws IOException {
    return "--initial-cluster=a=http://127.0.0.1:%s,b=http://127.0.0.1:%s"
        .formatted(ServerProcess.peerPort(a), ServerProcess.peerPort(b));
  }

  @Test
  void twoServersWithOneListNeverBothServe(@TempDir Path a, @TempDir Path b) throws Exception {
    ServerProcess.start(a, "--name=a").close();
    ServerProcess.start(b, "--name=b").close();
    String list = listOf(a, b);
    assertRefused(ServerProcess.launch(a, FreePorts.next(), Map.of(), "--name=a", list));

    try (ServerProcess first = ServerProcess.launchAsEtcd(a, FreePorts.next(), "--name=a", list)) {
      first.awaitLine("ready to serve client requests");
      assertRefused(ServerProcess.launchAsEtcd(b, FreePorts.next(), "--name=b", list));
      assertRefused(ServerProcess.launch(b, FreePorts.next(), Map.of(), "--name=b", list, AUTO));
    }
  }

  @Test
  void aLoneServerThatOthersMayJoinServesWhenOneHasJoined(@TempDir Path a, @TempDir Path b)
      throws Exception {
    ServerProcess.start(a, "--name=a").close();
    String list = listOf(a, b);
    try (ServerProcess first =
        ServerProcess.launch(a, FreePorts.next(), Map.of(), "--name=a", list, AUTO)) {
      first.awaitLine("still waiting for a listed member to join");
      assertThrows(
          IOException.class,
          () -> new Socket(InetAddress.getLoopbackAddress(), first.clientPort()).close());
      try (ServerProcess second = ServerProcess.start(b, "--name=b", list, AUTO)) {
        second.awaitLine("ready to serve client requests");
        first.awaitServing();
      }
    }
  }

  @Test
  void underTheNameEtcdALoneServerStartsWithAWarning(@TempDir Path folder) throws Exception {
    String own = "http://127.0.0.1:" + ServerProcess.peerPort(folder);
    String advertised = "--initial-advertise-peer-urls=" + own;
    String list = "--initial-cluster=default=" + own;
    try (ServerProcess alone = ServerProcess.start(folder, advertised, list)) {
      assertFalse(alone.log().toString().contains(WARNING));
    }
    String longer = list + ",other=http://127.0.0.1:" + FreePorts.next();
    try (ServerProcess listed =
        ServerProcess.launchAsEtcd(
            folder, FreePorts.next(), advertised, longer, "--log-format=console")) {
      listed.awaitServing();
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

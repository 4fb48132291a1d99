package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Metastore;
import io.metastore.testkit.network.FreePorts;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A server that cannot join yet, because its founder does not run, or another member is still
 * joining.
 */
final class JoinTurnIT {
  private static final String AUTO = "--initial-cluster-state=auto";

  private static String freeUrl() {
    return "http://127.0.0.1:" + FreePorts.next();
  }

  @Test
  void itWaitsForAFounderThatStartsLater(@TempDir Path own, @TempDir Path other) throws Exception {
    String members =
        "--initial-cluster=first=http://127.0.0.1:%s,early=http://127.0.0.1:%s"
            .formatted(ServerProcess.peerPort(other), ServerProcess.peerPort(own));
    try (ServerProcess early = ServerProcess.start(own, AUTO, "--name=early", members);
        ServerProcess first = ServerProcess.start(other, AUTO, "--name=first")) {
      early.awaitLine("ready to serve client requests");
      early.terminate();
      assertEquals(0, early.exitCode());
      assertTrue(first.isAlive());
    }
  }

  @Test
  void itExitsWithACodeThatThePackagedUnitRestarts(@TempDir Path folder) throws Exception {
    try (ServerProcess first = ServerProcess.start(folder, AUTO);
        Metastore store =
            Metastore.remote("http://127.0.0.1:" + first.clientPort())
                .withRequestTimeout(Duration.ofMinutes(1))
                .connect()) {
      var _ = store.admin().addLearner(List.of(URI.create(freeUrl())));
      String own = freeUrl();

      Command late =
          Command.run(
              folder,
              Map.of(),
              Command.metastore(
                  "serve",
                  AUTO,
                  "--name=late",
                  "--listen-client-urls=" + freeUrl(),
                  "--listen-peer-urls=" + own,
                  "--initial-cluster=first=http://127.0.0.1:%s,late=%s"
                      .formatted(ServerProcess.peerPort(folder), own)));

      assertEquals(7, late.exitCode(), late::errors);
      Path unit = Programs.CHECKOUT.resolve("packaging/debian/metastore.service");
      assertTrue(Files.readAllLines(unit).contains("RestartPreventExitStatus=2 4"));
    }
  }
}

package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.network.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that a script runs before its server has opened the port. */
final class StartingServerIT {
  @TempDir private Path folder;

  private static FutureTask<Command> begin(String command) {
    FutureTask<Command> run =
        new FutureTask<>(() -> Command.inThisJvm((Object[]) command.split(" ", -1)));
    Thread.ofVirtual().start(run);
    return run;
  }

  @Test
  void aCommandWithAnExplicitTimeoutWaitsForTheServer() throws Exception {
    int port = FreePorts.next();
    FutureTask<Command> put = begin("put k v --command-timeout=2m --endpoints=127.0.0.1:" + port);
    assertThrows(TimeoutException.class, () -> put.get(4, TimeUnit.SECONDS));
    try (ServerProcess server = ServerProcess.launch(folder, port, Map.of(), "--storage=memory")) {
      server.awaitServing();
      assertEquals(0, put.get().exitCode(), put.get()::toString);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"put k v", "get k --user=root:secret", "status"})
  void aCommandWaitsAtAClosedPortForItsWholeTimeout(String command) throws Exception {
    long began = System.nanoTime();
    Command run = begin(command + " --endpoints=127.0.0.1:" + FreePorts.next()).get();
    assertTrue(System.nanoTime() - began >= Duration.ofMillis(6500).toNanos(), run::toString);
    assertEquals(command.equals("status") ? 2 : 7, run.exitCode(), run::toString);
  }

  @Test
  void aCommandThatWaitsAtAClosedPortPrintsOneHintAndThenTheFailure() throws Exception {
    Command put = begin("put k v --endpoints=127.0.0.1:" + FreePorts.next()).get();
    assertLinesMatch(
        List.of(
            "metastore: still waiting for a server.*the port is closed. Start.*",
            "metastore: http.*the port is closed. Start.*"),
        put.errors().lines().toList());
  }

  @Test
  void aHostWithoutAnAddressShowsNoLogOfGrpc() throws Exception {
    Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n");
    Command get =
        Command.run(
            folder,
            Map.of("METASTORE_JAVA_CLIENT_OPTS", "-Djdk.net.hosts.file=" + hosts),
            Command.metastore("get", "k", "--endpoints=n1.invalid:1", "--command-timeout=3s"));
    assertEquals(7, get.exitCode(), get::toString);
    assertFalse(get.errors().contains("io.grpc"), get::toString);
  }

  @Test
  void aHookAndAMigrationWaitWithoutAFlag() throws Exception {
    String closed = "http://127.0.0.1:" + FreePorts.next();
    long began = System.nanoTime();
    FutureTask<Command> fence = begin("migrate --fence --from=" + closed);
    Command keep = begin("member keep n1 --yes --endpoints=" + closed).get();
    assertTrue(System.nanoTime() - began >= Duration.ofSeconds(6).toNanos(), keep::toString);
    assertTrue(keep.errors().contains("the port is closed"), keep::toString);
    String said = fence.get().output() + fence.get().errors();
    assertTrue(said.contains("waiting: connection refused"), said);
  }
}

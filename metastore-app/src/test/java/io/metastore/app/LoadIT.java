package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that acknowledged puts survive the end of a server under load. {@code
 * -Dmetastore.it.puts=N} sets the number of puts after which the server is ended.
 */
@Order(0)
final class LoadIT {
  private static final int PUTS = Sizes.of("metastore.it.puts", 2_000, 4_000);

  /** So many that the load lasts until the server ends, however long this process pauses. */
  private static final long PUTS_MAX = 1000L * PUTS;

  private static final int KEY_BYTES = 64;
  private static final long DEADLINE_SECONDS = 300;

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"memory", "rocksdb"})
  void everyAcknowledgedPutSurvivesAKill(String engine) throws Exception {
    Path acked = folder.resolve("acked");
    try (ServerProcess server = ServerProcess.start(folder, "--storage=" + engine)) {
      Process load = load(server, acked);
      awaitAcked(acked, load);
      server.kill();
      assertLoadWasHit(load, acked);
    }
    assertEverythingIsThere(engine, acked);
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory", "rocksdb"})
  void twoSignalsUnderLoadEndItCleanly(String engine) throws Exception {
    Path acked = folder.resolve("acked");
    try (ServerProcess server =
        ServerProcess.start(folder, "--storage=" + engine, "--cors=http://localhost")) {
      Process load = load(server, acked);
      awaitAcked(acked, load);
      server.terminate();
      server.awaitLine("stopping");
      server.terminate();
      assertEquals(0, server.exitCode());
      assertLoadWasHit(load, acked);
      // The log has a few lines for start and stop, and none for a request, a batch or an fsync.
      List<String> log = server.log();
      assertTrue(log.size() < 30, log::toString);
      assertTrue(log.stream().allMatch(line -> line.contains(" INFO ")), log::toString);
    }
    assertEverythingIsThere(engine, acked);
  }

  private Process load(ServerProcess server, Path acked) throws IOException {
    String[] command =
        Command.metastore(
            "bench",
            "put",
            "--endpoints=" + server.endpoint(),
            "--conns=4",
            "--clients=100",
            "--total=" + PUTS_MAX,
            "--key-space=" + PUTS_MAX,
            "--key-size=" + KEY_BYTES,
            "--sequential-keys",
            "--warmup=0s",
            "--give-up=10s",
            "--record-acked=" + acked);
    return Command.prepare(folder, Map.of(), command)
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve("load").toFile())
        .start();
  }

  private void awaitAcked(Path acked, Process load) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(DEADLINE_SECONDS);
    while (Files.notExists(acked) || Files.size(acked) < PUTS * (KEY_BYTES + 1L)) {
      if (load.waitFor(1, TimeUnit.MILLISECONDS) || System.nanoTime() > deadline) {
        load.destroyForcibly();
        throw new IllegalStateException("no load: " + Files.readString(folder.resolve("load")));
      }
    }
  }

  private void assertLoadWasHit(Process load, Path acked) throws Exception {
    assertTrue(load.waitFor(DEADLINE_SECONDS, TimeUnit.SECONDS), "load does not end");
    String report = Files.readString(folder.resolve("load"));
    assertNotEquals(0, load.exitValue(), report);
    try (Stream<String> keys = Files.lines(acked)) {
      long count = keys.count();
      assertTrue(count >= PUTS && count < PUTS_MAX, count + " acknowledged: " + report);
    }
  }

  private void assertEverythingIsThere(String engine, Path acked) throws Exception {
    try (ServerProcess server = ServerProcess.start(folder, "--storage=" + engine)) {
      Command verify =
          Command.run(
              folder,
              Map.of(),
              Command.metastore(
                  "bench", "verify", "--endpoints=" + server.endpoint(), "--acked=" + acked));
      assertEquals(0, verify.exitCode(), verify::toString);
      try (Stream<String> keys = Files.lines(acked)) {
        long count = keys.count();
        assertTrue(
            verify.output().contains("verified " + count + " of " + count + " acknowledged puts"),
            verify::toString);
      }
    }
  }
}

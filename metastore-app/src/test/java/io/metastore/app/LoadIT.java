package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.support.TestThread;
import io.metastore.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that acknowledged puts survive the end of a server under load. {@code
 * -Dmetastore.it.puts=N} sets the number of puts after which the server is ended.
 */
@Order(0)
@Tag("loads")
final class LoadIT {
  private static final int PUTS = Integer.getInteger("metastore.it.puts", 2_000);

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
      Future<Command> load = load(server, acked);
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
    try (ServerProcess server = ServerProcess.start(folder, "--storage=" + engine)) {
      Future<Command> load = load(server, acked);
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

  /** Starts the load. It ends by itself when the server is gone. */
  private static Future<Command> load(ServerProcess server, Path acked) {
    return CompletableFuture.supplyAsync(
        () ->
            Command.inThisJvm(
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
                "--record-acked=" + acked),
        TestThread::start);
  }

  private static void awaitAcked(Path acked, Future<Command> load) {
    Await.until(
        PUTS + " puts are acknowledged",
        () -> {
          assertFalse(load.isDone(), () -> "no load: " + load.resultNow());
          return acked.toFile().length() >= PUTS * (KEY_BYTES + 1L);
        });
  }

  private static void assertLoadWasHit(Future<Command> load, Path acked) throws Exception {
    Command report = load.get(DEADLINE_SECONDS, TimeUnit.SECONDS);
    assertNotEquals(0, report.exitCode(), report::toString);
    try (Stream<String> keys = Files.lines(acked)) {
      long count = keys.count();
      assertTrue(count >= PUTS && count < PUTS_MAX, count + " acknowledged: " + report);
    }
  }

  private void assertEverythingIsThere(String engine, Path acked) throws Exception {
    try (ServerProcess server = ServerProcess.start(folder, "--storage=" + engine)) {
      Command verify =
          Command.inThisJvm(
              "bench", "verify", "--endpoints=" + server.endpoint(), "--acked=" + acked);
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

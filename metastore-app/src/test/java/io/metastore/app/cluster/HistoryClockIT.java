package io.metastore.app.cluster;

import static java.util.Optional.empty;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.error.RefusedException;
import io.metastore.app.FakeTime;
import io.metastore.app.ServerProcess;
import io.metastore.protocol.EpochMicros;
import io.metastore.protocol.RevisionTimes;
import io.metastore.protocol.history.OriginFilter;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The history on servers whose wall clocks jump. */
final class HistoryClockIT {
  private static final Duration PERIOD = Duration.ofSeconds(20);
  @TempDir private Path folder;

  @Test
  void jumpOfAllClocksRemovesNoYoungHistory() throws Exception {
    assumeTrue(FakeTime.library().isPresent(), "a wall clock of one's own needs libfaketime");
    Path clock = folder.resolve("clock");
    FakeTime.set(clock, "+0");
    try (ProcessCluster cluster =
            ProcessCluster.start(
                folder, "--auto-compaction-retention=" + PERIOD.toSeconds() + "s");
        Metastore store =
            Metastore.remote(
                    cluster.names().stream().map(cluster::clientUrl).toArray(String[]::new))
                .connect()) {
      for (String name : cluster.names()) {
        cluster.kill(name);
        cluster.launch(name, FakeTime.environment(clock));
      }
      cluster.awaitServing();
      long began = System.nanoTime();
      long young = put(store);
      put(store);
      FakeTime.set(clock, "+100d");
      Instant far = Instant.now().plus(Duration.ofDays(99));
      cluster.await(
          "a revision with the wrong time",
          () -> {
            long revision = put(store);
            var origins =
                Await.answer("its time", () -> cluster.client("n1").origins(List.of(revision)));
            return origins.getFirst().getTimeMicros() > EpochMicros.of(far);
          });
      cluster.await(
          "the end of the period",
          () -> {
            put(store);
            boolean kept = Await.answer("a read", () -> isKept(store, young));
            boolean old = System.nanoTime() - began > PERIOD.toNanos();
            assertTrue(kept || old, "young history was removed");
            return old;
          });
      cluster.awaitServing();
    }
  }

  @Test
  void aClockThatWasAheadForTheLastWriteLeavesItsTimesInDoubt() throws Exception {
    assumeTrue(FakeTime.library().isPresent(), "a wall clock of one's own needs libfaketime");
    Path clock = folder.resolve("clock");
    FakeTime.set(clock, "+0");
    try (ServerProcess server =
        ServerProcess.launch(folder, FreePorts.next(), FakeTime.environment(clock))) {
      server.awaitServing();
      try (Metastore store =
          Metastore.remote("http://127.0.0.1:" + server.clientPort()).connect()) {
        put(store);
        FakeTime.set(clock, "+" + PERIOD.toSeconds());
        Await.until("a wrong time", () -> timeOf(store, put(store)).isAfter(Instant.now()));
        long last = put(store);
        FakeTime.set(clock, "+0");
        Instant afterLast = Instant.now();
        Instant recorded = timeOf(store, last);
        Await.until("the wrong time has come", () -> Instant.now().isAfter(recorded));
        Await.until("the end of the doubt", () -> isAt(store, Instant.now(), last));
        for (Executable use :
            List.<Executable>of(
                () -> store.revisionAt(afterLast),
                () -> new OriginFilter(empty(), Optional.of(afterLast), empty()).start(store, 0),
                () -> new OriginFilter(empty(), empty(), Optional.of(afterLast)).start(store, 0))) {
          assertTrue(RevisionTimes.isInDoubt(assertThrows(RefusedException.class, use)));
        }
      }
    }
  }

  private static Instant timeOf(Metastore store, long revision) {
    return store.origins(Keys.one("/k"), List.of(revision)).values().iterator().next().time();
  }

  private static boolean isAt(Metastore store, Instant time, long revision) {
    try {
      return store.revisionAt(time) == revision;
    } catch (RefusedException inDoubt) {
      return false;
    }
  }

  private static long put(Metastore store) {
    return Await.answer("a put", () -> store.put("/k", "")).revision();
  }

  private static boolean isKept(Metastore store, long revision) {
    try {
      return store.range(Range.of("/k").at(revision)).count() == 1;
    } catch (RefusedException compacted) {
      return false;
    }
  }
}

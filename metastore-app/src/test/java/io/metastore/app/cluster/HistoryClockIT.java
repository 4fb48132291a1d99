package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.error.RefusedException;
import io.metastore.app.FakeTime;
import io.metastore.protocol.EpochMicros;
import io.metastore.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Gives the automatic compaction a false alarm on all members at once. */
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

package io.metastore.testkit.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageView;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Contract of checkpoints and restores in a process that is killed. */
abstract class CrashContract extends EngineCase {
  private static final int MICROS_MAX = 10_000;
  private static final int APPEARS_MILLIS_MAX = 5_000;

  /** Kills a child during a checkpoint or restore; returns how many of them had ended before. */
  private int killAtRandom(EngineProcess.Task task, IntFunction<Path> targets, Random random)
      throws Exception {
    Process child = EngineProcess.start(provider(), directory(), task, temp);
    try {
      EngineProcess.Lines lines = new EngineProcess.Lines(child);
      assertEquals(
          EngineProcess.OPENED + EngineProcess.BATCHES, lines.next(), "what the child found");
      int ended = 1;
      assertEquals(EngineProcess.DONE + ended, lines.next());
      // Waits for the middle of the next one. Its target may appear only at the end, if the engine
      // moves it there.
      long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(APPEARS_MILLIS_MAX);
      while (!Files.exists(targets.apply(ended + 1))
          && !lines.hasMore()
          && System.nanoTime() < deadline) {
        Thread.onSpinWait();
      }
      // A random delay, so that the kills hit different moments of the work.
      TimeUnit.MICROSECONDS.sleep(random.nextInt(MICROS_MAX));
      child.toHandle().destroyForcibly();
      for (String line = lines.next(); !line.isEmpty(); line = lines.next()) {
        assertEquals(EngineProcess.DONE + ++ended, line);
      }
      return ended;
    } finally {
      child.destroyForcibly().waitFor();
    }
  }

  private void fill() {
    StorageEngine engine = open();
    commitNumbered(engine, 1, EngineProcess.BATCHES);
    engine.flush();
    engine.close();
  }

  private void assertHolds(Path directory) {
    StorageEngine engine = open(directory);
    try (StorageView view = engine.view()) {
      NumberedBatches.after(EngineProcess.BATCHES).assertIn(view, directory.toString());
    }
    engine.close();
  }

  @Test
  @Tag("long")
  void checkpointThatWasCutShortByACrashIsWholeOrRefused() throws Exception {
    Random random = Seed.random("checkpointThatWasCutShortByACrashIsWholeOrRefused");
    fill();
    int ended =
        killAtRandom(
            EngineProcess.Task.CHECKPOINT, n -> EngineProcess.checkpoint(directory(), n), random);
    for (int n = 1; n <= ended + 1; n++) {
      Path checkpoint = EngineProcess.checkpoint(directory(), n);
      Path restored = temp.resolve("restored-" + n);
      try {
        provider().restore(checkpoint, restored);
      } catch (StorageException e) {
        assertTrue(n > ended, "checkpoint " + n + " of " + ended + ": " + e.getMessage());
        assertTrue(!Files.exists(restored), "left by a failed restore: " + restored);
        continue;
      }
      assertHolds(restored);
    }
    assertHolds(directory());
  }

  @Test
  @Tag("long")
  void restoreThatWasCutShortByACrashIsWholeOrNoStore() throws Exception {
    Random random = Seed.random("restoreThatWasCutShortByACrashIsWholeOrNoStore");
    fill();
    int ended =
        killAtRandom(
            EngineProcess.Task.RESTORE, n -> EngineProcess.restored(directory(), n), random);
    for (int n = 1; n <= ended + 1; n++) {
      Path restored = EngineProcess.restored(directory(), n);
      if (n <= ended) {
        assertHolds(restored);
      } else if (Files.exists(restored)) {
        assertWholeOrNone(restored);
      }
    }
    // The checkpoint must be unchanged.
    Path again = temp.resolve("again");
    provider().restore(EngineProcess.checkpoint(directory(), 0), again);
    assertHolds(again);
  }

  private void assertWholeOrNone(Path restored) {
    StorageEngine engine;
    try {
      engine = open(restored);
    } catch (StorageException e) {
      return;
    }
    try (StorageView view = engine.view()) {
      long count = NumberedBatches.count(view);
      assertTrue(count == 0 || count == EngineProcess.BATCHES, "a part of a checkpoint: " + count);
      NumberedBatches.after(count).assertIn(view, "restored by a process that was killed");
    } finally {
      engine.close();
    }
  }
}

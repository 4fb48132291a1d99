package io.metastore.testkit.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageView;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Contract of writes that fail. */
abstract class FaultContract extends EngineCase {
  private static final Path PRLIMIT = Path.of("/usr/bin/prlimit");

  @Test
  @Tag("long")
  void writeThatFailsIsReportedAndLosesNothingThatWasFlushed() throws Exception {
    assumeTrue(Files.isExecutable(PRLIMIT), "prlimit is not installed (Debian: util-linux)");
    int committed = 0;
    int flushed = 0;
    String failed = "";
    Process child = EngineProcess.start(provider(), directory(), EngineProcess.Task.GROW, temp);
    try {
      EngineProcess.Lines lines = new EngineProcess.Lines(child);
      assertEquals(EngineProcess.OPENED + 0, lines.next());
      // The limit is set only now, as engines unpack libraries before.
      Process limit =
          new ProcessBuilder(
                  PRLIMIT.toString(),
                  "--pid=" + child.pid(),
                  "--fsize=" + FileLimitProgram.FILE_BYTES_MAX)
              .inheritIO()
              .start();
      assertEquals(0, limit.waitFor(), "prlimit");
      try (OutputStream begin = child.getOutputStream()) {
        begin.write('\n');
      }
      for (String line = lines.next(); !line.isEmpty(); line = lines.next()) {
        if (line.startsWith(EngineProcess.COMMITTED)) {
          committed = Integer.parseInt(line.substring(EngineProcess.COMMITTED.length()));
        } else if (line.startsWith(EngineProcess.FLUSHED)) {
          flushed = Integer.parseInt(line.substring(EngineProcess.FLUSHED.length()));
        } else {
          assertFalse(line.startsWith(EngineProcess.VIOLATION), line);
          failed = line;
        }
      }
      assertEquals(0, child.waitFor(), "the child's exit code");
    } finally {
      child.destroyForcibly().waitFor();
    }
    assertTrue(
        failed.contains(directory().toString()),
        "a failure that names its file was expected: " + failed);
    try (StorageView view = open().view()) {
      int count = FileLimitProgram.assertWhole(view);
      assertTrue(
          count >= flushed && count <= committed + 1,
          "holds " + count + " of " + committed + ", flushed " + flushed + "; " + failed);
    }
  }

  /** Moves the directory of an open engine away, so that it cannot create files any more. */
  @Test
  @Tag("long")
  void flushOrCheckpointThatCannotBeWrittenIsReported() throws Exception {
    StorageEngine engine = open();
    commitNumbered(engine, 1, 100);
    Path checkpoint = temp.resolve("no-such").resolve("checkpoint");
    assertRefused(checkpoint, () -> engine.checkpoint(checkpoint));
    Path moved = temp.resolve("moved");
    Files.move(directory(), moved);
    String message = "";
    try {
      // An engine may still succeed, by writing to files that it has open.
      engine.flush();
    } catch (StorageException e) {
      message = String.valueOf(e.getMessage());
    }
    try {
      engine.close();
    } catch (StorageException e) {
      // The engine is closed all the same.
    }
    if (message.isEmpty()) {
      try (StorageView view = open(moved).view()) {
        NumberedBatches.after(100).assertIn(view, "flushed without a failure");
      }
    } else {
      assertTrue(message.contains(directory().toString()), message);
      assertEquals(1, List.of(message.split("\n")).size(), message);
    }
  }
}

package io.metastore.testkit.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageView;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Contract of the verification of files, which an engine need not offer. */
abstract class VerificationContract extends EngineCase {
  @Test
  void verificationPassesOnIntactFilesHoweverLateItRuns() {
    StorageEngine engine = open();
    List<Runnable> steps = new ArrayList<>();
    for (int n = 100; n <= 500; n += 100) {
      commitNumbered(engine, n - 99L, n);
      engine.flush();
      steps.addAll(engine.verifications());
    }
    engine.reclaimSpace().join();
    steps.forEach(Runnable::run);
    try (StorageView view = engine.view()) {
      NumberedBatches.after(500).assertIn(view, "verified");
    }
    engine.close();
    steps.forEach(Runnable::run);
  }

  /** An engine that does not verify its files has no such test. */
  @TestFactory
  List<DynamicTest> verificationFindsAFlippedBitInAnOpenStore() {
    StorageEngine engine = open();
    byte[] value = new byte[1 << 20];
    Seed.random("verificationFindsAFlippedBitInAnOpenStore").nextBytes(value);
    commit(engine, batch -> batch.put(Keyspace.CURRENT, text("key"), value));
    engine.flush();
    return engine.verifications().isEmpty()
        ? List.of()
        : List.of(DynamicTest.dynamicTest("in the largest file", () -> assertFound(engine, value)));
  }

  private void assertFound(StorageEngine engine, byte[] value) throws IOException {
    // A cache must not hide the damage.
    try (StorageView view = engine.view()) {
      assertArrayEquals(value, view.get(Keyspace.CURRENT, text("key")).orElseThrow());
    }
    Path largest =
        files(directory(), this::isData).keySet().stream()
            .map(directory()::resolve)
            .max(Comparator.comparingLong(file -> file.toFile().length()))
            .orElseThrow();
    try (RandomAccessFile file = new RandomAccessFile(largest.toFile(), "rw")) {
      file.seek(file.length() / 2);
      int old = file.read();
      file.seek(file.length() / 2);
      file.write(old ^ 1);
    }
    StorageException found =
        assertThrows(StorageException.class, () -> engine.verifications().forEach(Runnable::run));
    assertTrue(found.isDamage(), found::toString);
    assertTrue(found.toString().contains(String.valueOf(largest.getFileName())), found::toString);
    assertTrue(Files.exists(largest), "the file is gone");
  }
}

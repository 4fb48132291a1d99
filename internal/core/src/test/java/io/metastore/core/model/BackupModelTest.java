package io.metastore.core.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.storage.StorageEngine;
import io.metastore.backup.BackupSource;
import io.metastore.backup.etcd.EtcdFile;
import io.metastore.backup.etcd.EtcdFileBuilder;
import io.metastore.backup.file.BackupFile;
import io.metastore.core.backup.store.StoreSource;
import io.metastore.core.backup.store.StoreWriter;
import io.metastore.core.compact.StoreHash;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.support.model.ModelCheck;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Test that compares core with the model when every restart is one from a backup. */
@Tag("long")
final class BackupModelTest {
  private static final long CLUSTER = 3;

  @TempDir Path directory;

  @DisplayName("a store from a backup answers as the original: the past, leases, alarms and hashes")
  @ParameterizedTest(name = "{0}")
  @CsvSource({"memory, 30", "rocksdb, 5"})
  void everyAnswerIsTheModels(String engine, int programs) {
    check(engine, programs, BackupModelTest::copy);
  }

  @DisplayName("a store from a file in etcd's format answers as the original")
  @ParameterizedTest(name = "{0}")
  @CsvSource({"memory, 30", "rocksdb, 5"})
  void everyAnswerIsTheModelsAfterEtcdsFormat(String engine, int programs) {
    check(engine, programs, this::copyThroughFile);
  }

  @DisplayName("a store from a file in MetaStore's format answers as the original")
  @ParameterizedTest(name = "{0}")
  @CsvSource({"memory, 10", "rocksdb, 2"})
  void everyAnswerIsTheModelsAfterOurFormat(String engine, int programs) {
    check(
        engine,
        programs,
        (from, log, to) -> {
          Path path = directory.resolve("snapshot");
          try (OutputStream stream = Files.newOutputStream(path)) {
            BackupFile.write(new StoreSource(from, CLUSTER), stream);
          }
          write(BackupFile.open(path), to);
        });
  }

  private void copyThroughFile(PublishedView from, LogList log, StorageEngine to)
      throws IOException {
    BackupSource source = new StoreSource(from, CLUSTER);
    Path path = directory.resolve("snapshot.db");
    try (EtcdFileBuilder builder = new EtcdFileBuilder(source.header(), directory)) {
      source.copyTo(builder);
      try (InputStream stream = builder.open()) {
        Files.copy(stream, path, StandardCopyOption.REPLACE_EXISTING);
      }
    }
    try (EtcdFile file = EtcdFile.open(path, true)) {
      write(file, to);
    }
    try (PublishedView restored = StoreMeta.publish(to)) {
      assertEquals(from.state(), restored.state());
    }
  }

  private void check(String engine, int programs, Member.Transfer transfer) {
    AtomicInteger opened = new AtomicInteger();
    ModelCheck.run(
        "BackupModelTest, " + engine,
        programs,
        Member.LIMITS,
        () ->
            new CoreSubject(
                engine, directory.resolve("member-" + opened.incrementAndGet()), transfer));
  }

  private static void copy(PublishedView from, LogList log, StorageEngine to) throws IOException {
    write(new StoreSource(from, CLUSTER), to);
    try (PublishedView restored = StoreMeta.publish(to)) {
      assertEquals(
          StoreHash.all(from, () -> false).getHash(),
          StoreHash.all(restored, () -> false).getHash());
      assertEquals(from.state(), restored.state());
    }
  }

  private static void write(BackupSource source, StorageEngine to) throws IOException {
    try (StoreWriter writer = new StoreWriter(to, source.header())) {
      source.copyTo(writer);
      var _ = writer.finish();
    }
  }
}

package io.metastore.core.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageOptions;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.archive.SeriesSnapshots;
import io.metastore.backup.archive.SeriesWriter;
import io.metastore.backup.location.Location;
import io.metastore.core.Engines;
import io.metastore.core.backup.store.ArchivedStore;
import io.metastore.core.backup.store.StoreSource;
import io.metastore.core.compact.RetainedScan;
import io.metastore.core.compact.StoreHash;
import io.metastore.core.message.LogPosition;
import io.metastore.core.mvcc.KeyRecord;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.core.mvcc.VersionKey;
import io.metastore.support.model.ModelCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Test that compares core with the model when every restart is one from an archive. */
@Tag("long")
final class ArchiveModelTest {
  private static final long CLUSTER = 3;
  private static final long MEMBER = 7;

  /** Number of random revisions that are restored at each restart. */
  private static final int POINTS = 5;

  @TempDir Path directory;

  private final AtomicInteger folders = new AtomicInteger();

  @DisplayName("a store from an archive answers as the original, and as it did at random revisions")
  @ParameterizedTest(name = "{0}")
  @CsvSource({"memory, 20", "rocksdb, 3"})
  void everyAnswerIsTheModels(String engine, int programs) {
    ModelCheck.run(
        "ArchiveModelTest, " + engine,
        programs,
        Member.LIMITS,
        () -> new CoreSubject(engine, folder(), new Archive(engine)));
  }

  private Path folder() {
    return directory.resolve("folder-" + folders.incrementAndGet());
  }

  /** Archive of one member. Its log comes in parts of random length, with some snapshots. */
  private final class Archive implements Member.Transfer {
    private final String engine;
    private final Random random = new Random(1);
    private ArchiveSeries series;
    private LogPosition complete = LogPosition.newBuilder().setRevision(1).build();

    Archive(String engine) {
      this.engine = engine;
    }

    @Override
    public void copy(PublishedView from, LogList log, StorageEngine to) throws IOException {
      if (series == null) {
        series =
            ArchiveSeries.begin(
                Location.of(Files.createDirectories(folder())),
                CLUSTER,
                MEMBER,
                Instant.ofEpochMilli(0));
        try (StorageEngine empty = open();
            PublishedView view = StoreMeta.publish(empty)) {
          snapshot(view);
        }
      }
      write(from, log);
      for (int i = 0; i < POINTS; i++) {
        long oldest = Math.max(1, from.state().compactedRevision());
        compareAt(from, random.nextLong(oldest, from.state().revision() + 1));
      }
      try (ArchivedStore restored =
          ArchivedStore.open(series, RestorePoint.NEWEST, base -> ArchivedStore.fill(to, base))) {
        assertEquals(from.state().revision(), restored.revision());
      }
      try (PublishedView restored = StoreMeta.publish(to)) {
        assertEquals(from.state().appliedIndex(), restored.state().appliedIndex());
        assertEquals(
            StoreHash.all(from, () -> false).getHash(),
            StoreHash.all(restored, () -> false).getHash());
      }
      if (random.nextBoolean()) {
        snapshot(from);
      }
    }

    private void snapshot(PublishedView view) throws IOException {
      long index = view.state().appliedIndex();
      var _ =
          new SeriesSnapshots(series, MEMBER).add(new StoreSource(view, CLUSTER).forArchive(index));
    }

    private void write(PublishedView from, LogList log) throws IOException {
      try (SeriesWriter writer = new SeriesWriter(series, MEMBER, complete, directory)) {
        long last = from.state().appliedIndex();
        while (writer.complete().getIndex() < last) {
          long end = random.nextLong(writer.complete().getIndex() + 1, last + 1);
          for (long index = writer.lastIndex() + 1; index <= end; index++) {
            writer.add(log.archived(index));
          }
          writer.finish(from.state().revision(), end);
        }
        complete = writer.complete();
      }
    }

    private StorageEngine open() throws IOException {
      return Engines.named(engine).open(StorageOptions.of(Files.createDirectories(folder())));
    }

    private void compareAt(PublishedView from, long revision) throws IOException {
      try (StorageEngine past = open();
          ArchivedStore restored =
              ArchivedStore.open(
                  series,
                  RestorePoint.atRevision(revision),
                  base -> ArchivedStore.fill(past, base));
          PublishedView view = StoreMeta.publish(past)) {
        assertEquals(revision, restored.revision());
        assertEquals(live(from, revision), live(view, revision));
      }
    }

    /** Returns the live keys at a revision, with their records. */
    private static Map<String, String> live(PublishedView view, long revision) {
      Map<String, String> live = new TreeMap<>();
      try (RetainedScan versions = new RetainedScan(view, revision)) {
        while (versions.next()) {
          String key = new String(VersionKey.decode(versions.key()).userKey(), ISO_8859_1);
          if (KeyRecord.isTombstone(versions.value())) {
            live.remove(key);
          } else {
            live.put(key, new String(versions.value(), ISO_8859_1));
          }
        }
      }
      return live;
    }
  }
}

package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.file.FileTrees;
import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageView;
import io.metastore.raft.backup.StoppedMember;
import io.metastore.raft.directory.IdentityFile;
import io.metastore.raft.directory.StoreFolders;
import io.metastore.raft.format.FormatMigration;
import io.metastore.raft.options.ClusterOptions;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Crashes and refusals of the migration. {@link StoredDataIT} shows that its result is right. */
@Tag("long")
final class FormatMigrationTest {
  private static final Fixture MEMORY = new Fixture("format-1", "memory");

  @TempDir Path temp;

  @ParameterizedTest
  @CsvSource({
    "memory, single/killed, 1",
    "rocksdb, single/killed, 1",
    "memory, cluster/n2, 2",
    "rocksdb, cluster/n2, 2"
  })
  void aCrashAfterAnyChangeEndsInTheSameDirectory(String engine, String folder, int member)
      throws Exception {
    Fixture fixture = new Fixture("format-1", engine);
    NodeOptions whole = fixture.alone(member, fixture.unpack(folder, temp.resolve("whole")));
    Map<String, Integer> before = files(whole);
    assertFalse(crashes(whole, Integer.MAX_VALUE));
    Map<String, Integer> after = files(whole);
    Map<String, String> records = records(whole);
    int marked = 0;
    for (int changes = 1; ; changes++) {
      Path data = fixture.unpack(folder, temp.resolve("crashed"));
      NodeOptions options = fixture.alone(member, data);
      if (!crashes(options, changes)) {
        assertTrue(marked >= 4 && changes - marked > 4, marked + " of " + changes);
        return;
      }
      IdentityFile identity = IdentityFile.in(data);
      if (identity.migrating()) {
        marked++;
      } else if (identity.format() == 1) {
        Map<String, Integer> left = files(options);
        left.keySet().removeIf(file -> file.contains("/converted/"));
        assertEquals(before, left, "the earlier release finds its files after " + changes);
      }
      interruptNextChange(data, identity.migrating());
      var _ = crashes(options, 1);
      FormatMigration.run(options);
      assertEquals(after, files(options), "after " + changes);
      assertEquals(records, records(options), "after " + changes);
      FileTrees.delete(data);
    }
  }

  /** Migrates until a number of changes. Returns false if the migration has fewer. */
  private static boolean crashes(NodeOptions options, int changes) throws StartException {
    AtomicInteger left = new AtomicInteger(changes);
    try {
      FormatMigration.run(
          options,
          new FormatMigration.Disk() {
            @Override
            public void changed() {
              if (left.decrementAndGet() == 0) {
                throw new CancellationException();
              }
            }
          });
      return false;
    } catch (CancellationException e) {
      return true;
    }
  }

  /** Adds what a crash within a change leaves: half a file, or half of the old log. */
  private static void interruptNextChange(Path data, boolean marked) throws IOException {
    Files.writeString(data.resolve("identity.tmp"), "format=");
    Path converted = member(data).resolve("converted");
    if (Files.exists(converted) && marked) {
      Files.deleteIfExists(member(data).resolve("current/raft-meta"));
    } else if (Files.exists(converted)) {
      Files.writeString(converted.resolve("log_7000-7001"), "Raft");
    }
  }

  @EveryEngine
  void aDiskWithoutRoomIsRefusedBeforeAnyChange(String engine) throws Exception {
    Fixture fixture = new Fixture("format-1", engine);
    NodeOptions options = fixture.alone(1, fixture.unpack("single/killed", temp.resolve("data")));
    Map<String, Integer> before = files(options);
    FormatMigration.Disk small =
        new FormatMigration.Disk() {
          @Override
          public long freeBytes(Path folder) {
            return 9 << 20;
          }
        };
    StartException refusal =
        assertThrows(StartException.class, () -> FormatMigration.run(options, small));
    assertEquals(StartException.Kind.DISK, refusal.kind());
    assertTrue(refusal.reason().matches(".*needs 13 MiB.*9 MiB are free.*"), refusal.reason());
    assertEquals(before, files(options));
  }

  @Test
  void aMemberIsMigratedUnderANewName() throws Exception {
    Path data = MEMORY.unpack("single/killed", temp.resolve("data"));
    long id = IdentityFile.in(data).identity().memberId();
    Node.start(MEMORY.alone(2, data)).close();
    assertEquals("n2", IdentityFile.in(data).identity().name());
    assertEquals(id, IdentityFile.in(data).identity().memberId());
  }

  @Test
  void theDirectoryOfAnotherMemberOrEngineIsNotMigrated() throws Exception {
    Path data = MEMORY.unpack("single/killed", temp.resolve("data"));
    NodeOptions second = MEMORY.alone(2, data);
    Map<String, List<URI>> both =
        Map.of(
            "n1", MEMORY.alone(1, data).member().advertisePeerUrls(),
            "n2", second.member().advertisePeerUrls());
    assertRefusedUnchanged(
        new NodeOptions(
            second.member(),
            second.engine(),
            ClusterOptions.ofNew(both, "unused"),
            second.tuning(),
            second.maintenance(),
            "3.6.0",
            second.metrics()),
        "belongs to member n1");
    assertRefusedUnchanged(new Fixture("format-1", "rocksdb").alone(1, data), "by engine memory");
  }

  @ParameterizedTest
  @ValueSource(strings = {"identity", "raft-meta", "raft-meta.conf", "store.image", "log_0-"})
  void aDamagedFileIsRefusedBeforeAnyChange(String name) throws Exception {
    Path data = MEMORY.unpack("single/killed", temp.resolve("data"));
    Path file;
    try (Stream<Path> files = Files.walk(data)) {
      file =
          files.filter(f -> f.getFileName().toString().startsWith(name)).sorted().toList().get(0);
    }
    byte[] content = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(content, content.length - 3));
    assertRefusedUnchanged(MEMORY.alone(1, data), file + " is damaged");
  }

  @Test
  void aLostLogOrStoreIsRefused() throws Exception {
    Path withoutLog = MEMORY.unpack("single/stopped", temp.resolve("a"));
    FileTrees.delete(member(withoutLog));
    assertRefusedUnchanged(MEMORY.alone(1, withoutLog), "are lost");
    Path withoutStore = MEMORY.unpack("single/stopped", temp.resolve("b"));
    FileTrees.delete(withoutStore.resolve("store"));
    assertRefusedUnchanged(MEMORY.alone(1, withoutStore), "store is missing");
  }

  @Test
  void aPartlyWrittenEntryIsLeftOut() throws Exception {
    Path data = MEMORY.unpack("single/killed", temp.resolve("data"));
    Path segment = DataCopies.newestSegment(data);
    byte[] bytes = Files.readAllBytes(segment);
    System.arraycopy(new byte[] {100, 8, 2}, 0, bytes, DataCopies.endOfRecords(bytes), 3);
    Files.write(segment, bytes);
    try (Node node = Nodes.startReady(MEMORY.alone(1, data))) {
      new RecordedAnswers(MEMORY.unpack("single/answers", temp.resolve("answers")))
          .assertContents(node);
    }
  }

  @Test
  void aFirstStartThatEndedAfterTheIdentityGoesOn() throws Exception {
    Path data = MEMORY.unpack("single/killed", temp.resolve("data"));
    FileTrees.delete(member(data));
    FileTrees.delete(data.resolve("store"));
    try (Node node = Nodes.startReady(MEMORY.alone(1, data))) {
      assertEquals(2, Nodes.put(node, "first", "write"));
    }
  }

  @Test
  void aBackupOfAStoppedMemberMigratesNothing() throws Exception {
    Path data = MEMORY.unpack("single/killed", temp.resolve("data"));
    NodeOptions options = MEMORY.alone(1, data);
    Map<String, Integer> before = files(options);
    StartException refusal =
        assertThrows(StartException.class, () -> StoppedMember.open(data, options.engine()));
    assertEquals(
        "has format 1: start the member once with this release, which migrates the directory",
        refusal.reason());
    assertEquals(before, files(options));
  }

  private static void assertRefusedUnchanged(NodeOptions options, String text) throws Exception {
    Map<String, Integer> before = files(options);
    StartException refusal = assertThrows(StartException.class, () -> Node.start(options).close());
    assertTrue(refusal.reason().contains(text), refusal.reason());
    assertEquals(before, files(options));
  }

  private static Path member(Path data) throws IOException {
    try (Stream<Path> logs = Files.list(data.resolve("log"))) {
      return logs.findFirst().orElseThrow();
    }
  }

  /** Returns hashes of the files, except for those that RocksDB writes anew when it is opened. */
  private static Map<String, Integer> files(NodeOptions options) throws IOException {
    Path data = options.member().dataDirectory();
    boolean memory = options.engine().provider().name().equals("memory");
    Map<String, Integer> hashes = new TreeMap<>();
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String name = data.relativize(file).toString();
        if ((memory || !name.startsWith("store")) && !name.equals("identity.tmp")) {
          hashes.put(name, Arrays.hashCode(Files.readAllBytes(file)));
        }
      }
    }
    return hashes;
  }

  private static Map<String, String> records(NodeOptions options) throws Exception {
    Path store = new StoreFolders(options.member().dataDirectory()).current();
    Map<String, String> records = new TreeMap<>();
    try (StorageEngine engine = options.engine().open(store);
        StorageView view = engine.view()) {
      for (Keyspace keyspace : List.of(Keyspace.values())) {
        try (Cursor cursor = view.scan(keyspace, KeyRange.all(), ScanDirection.FORWARD)) {
          while (cursor.next()) {
            records.put(
                keyspace + HexFormat.of().formatHex(cursor.key()),
                HexFormat.of().formatHex(cursor.value()));
          }
        }
      }
    }
    assertFalse(records.isEmpty());
    return records;
  }
}

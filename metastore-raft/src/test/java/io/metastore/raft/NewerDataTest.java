package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.WriteBatch;
import io.metastore.backup.BackupException;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.location.Location;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.raft.backup.MemberRestore;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Data of a newer release is refused as such, and not as damaged. */
final class NewerDataTest {
  private static final String NAMED = ", which needs a newer release: use MetaStore 7.1.0 or later";
  private static final String UNNAMED = ", which needs a newer release: use the one that wrote it";

  @TempDir Path temp;

  @EveryEngine
  void aNewerStoreIsRefusedWithItsRelease(String engine) throws Exception {
    NodeOptions options = member(engine);
    put(options, StoreMeta.STATE_KEY, new byte[] {99, 1, 2, 3});
    assertRefused(options, "the store has format 99" + UNNAMED);
    put(options, bytes("release"), bytes("7.1.0"));
    assertRefused(options, "the store has format 99" + NAMED);
  }

  @EveryEngine
  void newerFilesOfAnEngineAreRefusedWithTheirRelease(String engine) throws Exception {
    NodeOptions options = member(engine);
    boolean memory = engine.equals("memory");
    Path file = temp.resolve("store").resolve(memory ? "store.checkpoint" : "ENGINE");
    String start = memory ? "MSIMAGE\4" : "rocksdb 4\n";
    Files.write(file, bytes(start));
    assertRefused(options, file + " has format 4" + UNNAMED);
    byte[] named = bytes(start + "release=7.1.0\nanything");
    Files.write(file, named);
    assertRefused(options, file + " has format 4" + NAMED);
    assertArrayEquals(named, Files.readAllBytes(file));
  }

  @ParameterizedTest
  @ValueSource(strings = {"MetaStore backup ", "MetaStore log "})
  void aNewerArchiveIsRefusedWithItsRelease(String format) throws Exception {
    Fixture fixture = new Fixture("format-2", "memory");
    Path archive = fixture.unpackFromRoot("backups/archive", temp.resolve("archive"));
    try (Stream<Path> files = Files.walk(archive)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String content = Files.readString(file, StandardCharsets.ISO_8859_1);
        Files.writeString(
            file,
            content.replace(format + "1\n", format + "12\nrelease=7.1.0\n"),
            StandardCharsets.ISO_8859_1);
      }
    }
    NodeOptions options = fixture.alone(1, temp.resolve("data"));
    MemberRestore restore =
        new MemberRestore("n1", temp.resolve("data"), options.engine(), options.cluster());
    ArchiveSeries series = ArchiveSeries.in(Location.of(archive)).getLast();
    BackupException refusal =
        assertThrows(BackupException.class, () -> restore.run(series, RestorePoint.NEWEST, 0));
    String message = String.valueOf(refusal.getMessage());
    assertTrue(refusal.isNewerFormat(), message);
    assertTrue(message.matches("\\S+ has format 12 .*: use MetaStore 7.1.0 or later"), message);
  }

  private NodeOptions member(String engine) throws Exception {
    Fixture fixture = new Fixture("format-2", engine);
    return fixture.alone(1, fixture.unpack("single/stopped", temp));
  }

  private void put(NodeOptions options, byte[] key, byte[] value) throws StartException {
    try (StorageEngine engine = options.engine().open(temp.resolve("store"))) {
      WriteBatch batch = new WriteBatch();
      batch.put(Keyspace.META, key, value);
      engine.commit(batch);
      engine.flush();
    }
  }

  private static void assertRefused(NodeOptions options, String reason) {
    StartException refusal = assertThrows(StartException.class, () -> Node.start(options).close());
    assertEquals(reason, refusal.reason());
    // The remedy for the kind DATA is to replace the member.
    assertEquals(StartException.Kind.SETTING, refusal.kind());
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}

package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.backup.etcd.EtcdFile;
import io.metastore.backup.file.BackupFile;
import io.metastore.backup.location.Location;
import io.metastore.backup.snapshot.SnapshotFile;
import io.metastore.raft.backup.BackupKeys;
import io.metastore.raft.backup.LoadedStore;
import io.metastore.raft.backup.MemberRestore;
import io.metastore.raft.directory.MemberFolder;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.MemberOptions;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.RaftLogOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The directories, backups and archives of each release open, whole. See {@code write.sh}. */
@ParameterizedClass
@MethodSource("io.metastore.raft.Fixture#releases")
final class StoredReleasesIT {
  private static final List<String> WITHOUT_BLOB_FILES = List.of("0.6.0", "0.7.0");

  @Parameter private String release = "";
  @TempDir private Path temp;

  @ParameterizedTest
  @ValueSource(strings = {"memory", "wal-dir", "etcd", "etcd-wal-dir"})
  void aMemberHasEverythingAndGoesOn(String kind) throws Exception {
    boolean memory = kind.equals("memory");
    Fixture fixture = Fixture.ofRelease(release, memory ? "memory" : "rocksdb");
    RecordedAnswers answers = answers(fixture, kind);
    for (String ending : List.of("stopped", "killed")) {
      Path folder = fixture.unpackFromRoot(kind + "/" + ending, temp.resolve(ending));
      assertEquals(!memory && !WITHOUT_BLOB_FILES.contains(release), hasBlobFiles(folder));
      Path data = MemberFolder.home(folder.resolve("data"), kind.startsWith("etcd"));
      NodeOptions options = fixture.alone(1, data);
      // The link to the log has a path of the release's run, so the first start needs the flag.
      Optional<Path> log = Optional.of(folder.resolve("wal")).filter(Files::exists);
      assertEquals(kind.endsWith("wal-dir"), log.isPresent());
      try (Node node = Nodes.startReady(withLogIn(log, options))) {
        answers.assertContents(node);
        answers.assertOrigin(node);
        answers.assertQuotasAndOperations(node);
        answers.assertMembers(node);
        StoredDataIT.disarm(node);
        assertEquals(answers.revision() + 1, Nodes.put(node, "new", "release"));
      }
      try (Node node = Nodes.startReady(options)) {
        assertTrue(Nodes.keys(node).containsAll(List.of("blob/changed", "last", "new")));
      }
    }
  }

  private static boolean hasBlobFiles(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.anyMatch(file -> file.toString().endsWith(".blob"));
    }
  }

  private static NodeOptions withLogIn(Optional<Path> directory, NodeOptions options) {
    MemberOptions usual = options.member();
    var member =
        new MemberOptions(
            usual.name(),
            usual.dataDirectory(),
            usual.peerSockets(),
            usual.advertisePeerUrls(),
            usual.advertiseClientUrls(),
            usual.security(),
            new RaftLogOptions(directory, true, "builtin"));
    return Nodes.with(options, member, options.maintenance());
  }

  @ParameterizedTest
  @CsvSource({"memory, memory", "memory, rocksdb", "wal-dir, memory", "wal-dir, rocksdb"})
  void backupsAndArchivesRestoreIntoEachEngine(String kind, String engine) throws Exception {
    Fixture fixture = Fixture.ofRelease(release, engine);
    RecordedAnswers answers = answers(fixture, kind);
    Path backups = fixture.unpackFromRoot(kind + "/backups", temp.resolve("backups"));
    BackupFile own = BackupFile.open(backups.resolve("metastore.snapshot"));
    assertEquals(kind.equals("wal-dir"), own.isCheckpoint());
    restore(fixture, "own").run(own, 0);
    try (EtcdFile file = EtcdFile.open(backups.resolve("etcd.snapshot"), true)) {
      restore(fixture, "etcd").run(file, 0);
    }
    ArchiveSeries series = ArchiveSeries.in(Location.of(backups.resolve("archive"))).getLast();
    restore(fixture, "archive").run(series, RestorePoint.NEWEST, 0);
    for (String source : List.of("own", "etcd", "archive")) {
      try (Node node = Nodes.startReady(fixture.alone(1, temp.resolve(source)))) {
        answers.assertContents(node);
        if (!source.equals("etcd")) {
          answers.assertOrigin(node);
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory", "wal-dir"})
  void backupsAndArchivesGiveTheirKeys(String kind) throws Exception {
    Fixture fixture = Fixture.ofRelease(release, "rocksdb");
    RecordedAnswers answers = answers(fixture, kind);
    Path backups = fixture.unpackFromRoot(kind + "/backups", temp.resolve("backups"));
    EngineOptions engine = new EngineOptions(Nodes.provider("rocksdb"), Map.of());
    for (String source : List.of("metastore.snapshot", "etcd.snapshot", "archive")) {
      Path path = backups.resolve(source);
      try (BackupKeys keys = new BackupKeys(temp, engine, LoadedStore::findEngine)) {
        if (Files.isDirectory(path)) {
          keys.load(
              ArchiveSeries.in(Location.of(path)).getLast(),
              RestorePoint.atRevision(answers.revision()));
        } else {
          try (SnapshotFile file = SnapshotFile.open(path, true)) {
            keys.load(file.contents(), RestorePoint.atRevision(answers.revision() - 1));
          }
        }
        assertEquals(answers.entries(keys.revision()), keys.stream(Keys.all()).toList(), source);
      }
    }
  }

  @Test
  void anEmbeddedStoreHasItsHistory() throws Exception {
    Fixture fixture = Fixture.ofRelease(release, "rocksdb");
    for (String ending : List.of("stopped", "killed")) {
      Path data = fixture.unpack("embedded/" + ending, temp.resolve(ending));
      try (Metastore store = Metastore.embedded(data).keepingAllHistory().open()) {
        assertEquals("2", store.get("history").orElseThrow().valueText());
        assertEquals("1", store.range(Range.of("history").at(2)).first().orElseThrow().valueText());
        assertEquals(4, store.put("history", "3").revision());
      }
    }
  }

  private MemberRestore restore(Fixture fixture, String directory) throws IOException {
    NodeOptions options = fixture.alone(1, Files.createDirectory(temp.resolve(directory)));
    return new MemberRestore(
        "n1", options.member().dataDirectory(), options.engine(), options.cluster());
  }

  private RecordedAnswers answers(Fixture fixture, String kind) throws IOException {
    return new RecordedAnswers(fixture.unpackFromRoot(kind + "/answers", temp.resolve("answers")));
  }
}

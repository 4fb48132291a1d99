package io.metastore.raft.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.file.FileTrees;
import io.metastore.api.file.LockFile;
import io.metastore.core.version.ClusterVersion;
import io.metastore.raft.options.RaftLogOptions;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.file.LogFiles;
import io.metastore.raft.ratis.file.NewLog;
import io.metastore.raft.ratis.file.SealedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves and copies of a data directory. An "earlier" log has no owner, as in release 0.6.0. */
final class LogPlaceTest {
  private static final DataDirectory.Identity OWN =
      new DataDirectory.Identity(1, 2, "n1", "memory", Map.of(2L, "a:1", 3L, "b:1"), false);

  @TempDir private Path temp;

  @BeforeEach
  void resolveLinks() throws IOException {
    temp = temp.toRealPath();
  }

  private Path at(String name) {
    return temp.resolve(name);
  }

  private DataDirectory open(String data, @Nullable String wal) throws StartException {
    var log = new RaftLogOptions(Optional.ofNullable(wal).map(this::at), true, "builtin");
    return DataDirectory.open(at(data), log, OWN);
  }

  /** Returns the folder of the log that a start uses. */
  private String start(String data, @Nullable String wal) throws Exception {
    try (DataDirectory directory = open(data, wal)) {
      return temp.relativize(directory.log().toRealPath()).toString();
    }
  }

  private void found(String data, String wal, boolean earlier) throws Exception {
    Path folder = at(start(data, wal));
    if (earlier) {
      Files.delete(folder.resolve(LogFiles.OWNER));
      Files.delete(folder.resolve(LogFiles.OWNER_LOCK));
    }
  }

  private void copy(String from, String to) throws IOException {
    try (Stream<Path> paths = Files.walk(at(from))) {
      for (Path path : paths.toList()) {
        Files.copy(path, at(to).resolve(at(from).relativize(path)), LinkOption.NOFOLLOW_LINKS);
      }
    }
  }

  private List<String> tree() throws IOException {
    try (Stream<Path> paths = Files.walk(temp)) {
      return paths.map(path -> path + " " + path.toFile().length()).sorted().toList();
    }
  }

  private void assertRefused(String data, @Nullable String wal, String reason) throws IOException {
    List<String> before = tree();
    StartException refusal = assertThrows(StartException.class, () -> start(data, wal));
    String message = String.valueOf(refusal.getMessage()).replace(temp + "/", "");
    assertTrue(message.contains(reason), message);
    assertEquals(StartException.Kind.SETTING, refusal.kind());
    assertEquals(before, tree());
  }

  @ParameterizedTest
  @CsvSource({
    "/wal,false,true",
    "/wal,true,true",
    "/wal,false,false",
    "/wal,true,false",
    "/a/wal,true,false",
    "'',true,false"
  })
  void aLogInsideComesAlong(String wal, boolean earlier, boolean named) throws Exception {
    found("old", "old" + wal, earlier);
    copy("old", "copy");
    assertEquals("copy" + wal + "/2", start("copy", named ? "copy" + wal : null));
    Files.move(at("old"), at("moved"));
    assertEquals("moved" + wal + "/2", start("moved", named ? "moved" + wal : null));
    assertFalse(Files.exists(at("old")));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void bothDirectoriesCanBeCopiedOrMovedTogether(boolean earlier) throws Exception {
    found("old/data", "old/wal", earlier);
    copy("old", "copy");
    assertRefused("copy/data", null, "old/wal/2 belongs to the data directory old/data");
    assertRefused("copy/data", "old/wal", "belongs to the data directory old/data");
    assertEquals("copy/wal/2", start("copy/data", "copy/wal"));
    Files.move(at("old"), at("moved"));
    assertNotMounted("moved/data", "old/wal");
    assertRefused("moved/data", "copy/wal", "belongs to the data directory copy/data");
    assertNotMounted("moved/data", null);
    assertEquals("moved/wal/2", start("moved/data", "moved/wal"));
  }

  private void assertNotMounted(String data, @Nullable String wal) throws Exception {
    try (DataDirectory directory = open(data, wal)) {
      var refusal = assertThrows(StartException.class, () -> LogPlace.requireMounted(directory));
      assertEquals(StartException.Kind.SETTING, refusal.kind());
    }
  }

  /** An instance of an automatic cluster opens its directory before it sets the data aside. */
  @Test
  void aDirectoryWhoseLogDiskIsLostCanGoToANewMember() throws Exception {
    found("data", "disk/wal", false);
    FileTrees.delete(at("disk/wal/2"));
    assertRefused("data", "elsewhere", "lacks the folder 2");
    FileTrees.delete(at("disk/wal"));
    assertNotMounted("data", "disk/wal");
    SetAside.move(at("data"), OWN.memberId());
    assertEquals("disk/wal/2", start("data", "disk/wal"));
  }

  @Test
  void aLogOutsideFollowsAMoveButNotACopy() throws Exception {
    found("old", "wal", false);
    copy("old", "copy");
    assertRefused("copy", "wal", "belongs to the data directory old");
    assertRefused("copy", null, "belongs to the data directory old");
    Files.move(at("old"), at("moved"));
    assertEquals("wal/2", start("moved", "wal"));
    assertRefused("copy", "wal", "belongs to the data directory moved");
  }

  @Test
  void linksAndRelativePathsLeadToTheSameOwner() throws Exception {
    found("data", "wal", false);
    Files.createSymbolicLink(at("data-link"), Path.of("data"));
    Files.createSymbolicLink(at("wal-link"), Path.of("wal"));
    assertEquals("wal/2", start("data-link", "wal-link/../wal/."));
    Path here = Path.of("").toRealPath();
    var log = new RaftLogOptions(Optional.of(here.relativize(at("wal"))), true, "builtin");
    DataDirectory.open(here.relativize(at("data")), log, OWN).close();
    assertEquals(Optional.of(at("data")), LogOwner.recorded(at("wal/2")));
  }

  @Test
  @SuppressWarnings("try") // The locks are only held.
  void aLogInUseIsRefusedEvenIfItsOwnerCannotBeSeen() throws Exception {
    found("old", "wal", true);
    copy("old", "copy");
    Path group = LogFiles.folder(at("wal/2"), OWN.clusterId());
    try (LockFile ratis = LockFile.take(group, LogFiles.RATIS_LOCK, IllegalStateException::new)) {
      var refusal = assertThrows(StartException.class, () -> start("copy", "wal"));
      assertTrue(refusal.reason().contains("is in use"), refusal.reason());
    }
    try (DataDirectory running = open("old", "wal")) {
      Files.move(at("old"), at("unseen"));
      assertRefused("copy", "wal", "is in use");
    }
  }

  @Test
  void anOutdatedCopyOfTheLogIsNeverTaken() throws Exception {
    found("data", "wal", false);
    copy("wal", "data/wal");
    Path meta = LogFiles.folder(at("wal/2"), OWN.clusterId()).resolve("current/raft-meta");
    SealedFile.writeText(meta, "term=7\nvotedFor=3\n");
    assertRefused("data", "data/wal", "differs from wal/2");
    assertEquals("wal/2", start("data", null));
    Files.move(at("wal"), at("fast"));
    try (DataDirectory unmounted = open("data", null)) {
      assertFalse(Files.exists(unmounted.log()));
    }
    assertEquals("fast/2", start("data", "fast"));
  }

  @Test
  void aCopyThatHasRunOnTheLogOfItsOriginalIsRefused() throws Exception {
    found("old", "old/wal", true);
    copy("old", "copy");
    LogMark.open(at("copy/log-mark")).committed(9);
    assertRefused("copy", null, "It may have run on old/wal/2");
  }

  @Test
  void aSecondDirectoryLeavesTheEmptyLogOfTheFirstAlone() throws Exception {
    found("first", "wal", false);
    var refusal = assertThrows(StartException.class, () -> start("second", "wal"));
    assertTrue(refusal.reason().contains("another data directory"), refusal.reason());
    try (var restored = RestoredDirectory.begin(at("restored"), at("wal"))) {
      NewLog.create(LogFiles.folder(restored.createLog(OWN.memberId()), OWN.clusterId()));
      restored.complete(OWN, ClusterVersion.NEWEST);
    }
    copy("restored", "copy");
    assertRefused("copy", "wal", "belongs to the data directory restored");
    assertEquals("wal/2-2", start("restored", "wal"));
    assertEquals("wal/2", start("first", "wal"));
  }

  @Test
  void aReaderChangesNeitherTheLinkNorTheOwner() throws Exception {
    found("old", "old/wal", true);
    copy("old", "copy");
    try (DataDirectory reader = DataDirectory.open(at("copy"), OWN)) {
      assertEquals(at("copy/wal/2"), reader.log());
    }
    assertEquals(at("old/wal/2"), Files.readSymbolicLink(at("copy/log")));
    assertEquals(Optional.empty(), LogOwner.recorded(at("copy/wal/2")));
  }

  @Test
  void aCopyDeletesNoLogOfItsOriginal() throws Exception {
    found("old", "wal", false);
    copy("old", "blank");
    assertTrue(BlankDirectory.isOfFounder(at("old")));
    assertFalse(BlankDirectory.isOfFounder(at("blank")));
    SetAside.move(at("old"), OWN.memberId());
    copy("old", "copy");
    SetAside.delete(SetAside.folder(at("copy"), OWN.memberId()));
    assertTrue(Files.exists(at("wal/2")));
    FileTrees.delete(at("blank"));
    SetAside.delete(SetAside.folder(at("old"), OWN.memberId()));
    assertFalse(Files.exists(at("wal/2")));
  }
}

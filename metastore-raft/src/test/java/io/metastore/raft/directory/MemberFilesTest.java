package io.metastore.raft.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.version.ClusterVersion;
import io.metastore.raft.options.RaftLogOptions;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Directories that are not empty before their first use. */
final class MemberFilesTest {
  private static final DataDirectory.Identity OWN =
      new DataDirectory.Identity(1, 2, "n1", "memory", Map.of(2L, "127.0.0.1:2380"), false);

  static final List<String> STRAYS =
      List.of(
          "lost+found/",
          "lost+found/#1234",
          ".snapshot/hourly.0/identity",
          "System Volume Information/",
          ".gitkeep",
          "backup.db",
          "store.tar",
          "store-old/CURRENT",
          "store-20261226/CURRENT",
          "snapshots/20261226/backup.db",
          "snapshots/monday.db",
          "fixtures/notes",
          "logs/server.log",
          "member/notes",
          "room",
          "token",
          "dangling -> nowhere");

  @TempDir private Path temp;

  /** Makes a folder ("a/"), a link ("a -> b") or a file. */
  private static void make(Path directory, String entry) throws IOException {
    List<String> names = List.of(entry.split(" -> "));
    Path path = directory.resolve(names.getFirst());
    Files.createDirectories(entry.endsWith("/") ? path : path.getParent());
    if (names.size() > 1) {
      Files.createSymbolicLink(path, Path.of(names.getLast()));
    } else if (!entry.endsWith("/")) {
      Files.writeString(path, "text");
    }
  }

  private static List<String> tree(Path directory) throws IOException {
    try (Stream<Path> paths = Files.walk(directory)) {
      return paths
          .map(path -> path + (Files.isRegularFile(path) ? " " + path.toFile().length() : ""))
          .sorted()
          .toList();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1.metastore/identity", "default.etcd/member/snap/db"})
  void noMemberIsFoundedAboveData(String entry) throws IOException {
    make(temp, entry);
    StartException refusal =
        assertThrows(
            StartException.class,
            () -> DataDirectory.open(temp, RaftLogOptions.DEFAULT, OWN).close());
    assertTrue(refusal.toString().contains("has data: use that"), refusal::toString);
  }

  @Test
  void theMarkOfACompleteRestoreDoesNotGiveLaterDataToAnotherOne() throws Exception {
    DataDirectory.open(temp, OWN).close();
    make(temp, "unfinished-restore");
    DataDirectory.open(temp, OWN).close();
    make(temp, "store/file");
    Files.delete(temp.resolve("identity"));

    assertThrows(StartException.class, () -> RestoredDirectory.begin(temp).close());
    assertTrue(Files.exists(temp.resolve("store/file")));
  }

  private static RaftLogOptions in(Path directory) {
    return new RaftLogOptions(Optional.of(directory), true, "builtin");
  }

  @ParameterizedTest
  @FieldSource("STRAYS")
  void startsLeaveAStrayEntryAlone(String stray) throws Exception {
    Path data = temp.resolve("data");
    Path wal = temp.resolve("wal");
    make(data, stray);
    make(wal, stray);
    List<String> before = tree(temp);
    assertTrue(MemberFiles.isVacant(data));

    try (DataDirectory failing = DataDirectory.open(data, in(wal), OWN)) {
      make(data, "store/file");
      make(data, "log/entries");
      failing.abandon();
    }
    assertEquals(before, tree(temp));

    try (DataDirectory directory = DataDirectory.open(data, in(wal), OWN)) {
      directory.folders().removeOthers(directory.folders().current());
    }
    assertTrue(DataDirectory.holdsMember(data));
    assertTrue(tree(temp).containsAll(before), stray);
  }

  @ParameterizedTest
  @FieldSource("STRAYS")
  void restoresLeaveAStrayEntryAlone(String stray) throws Exception {
    make(temp, stray);
    List<String> before = tree(temp);

    // After one that was killed, one fails.
    make(temp, "unfinished-restore");
    make(temp, "store/file");
    try (RestoredDirectory failing = RestoredDirectory.begin(temp)) {
      Files.createDirectory(failing.store());
      Files.createDirectory(failing.temporary());
      failing.createLog(OWN.memberId());
    }
    assertEquals(before, tree(temp));

    try (RestoredDirectory directory = RestoredDirectory.begin(temp)) {
      directory.complete(OWN, ClusterVersion.NEWEST);
    }
    assertTrue(DataDirectory.holdsMember(temp));
    assertTrue(tree(temp).containsAll(before), stray);
  }

  @ParameterizedTest
  @CsvSource({
    "store/, but contains store",
    "store-7/CURRENT, but contains store-7",
    "current-store, but contains current-store",
    "log/group/current/log_0-9, but contains log",
    "log -> ../wal/2, but contains log",
    "log -> ../unmounted, but contains log",
    "log-mark, but contains log-mark",
    "joined, but contains joined",
    "forced-new-cluster, but contains forced-new-cluster",
    "incoming/file, but contains incoming",
    "snapshots/1/file, but contains snapshots/1",
    "member/snap/db, metastore snapshot restore",
    "member/wal/, metastore snapshot restore"
  })
  void aPieceOfAMemberIsNeverTakenForANewOne(String piece, String named) throws Exception {
    Path data = temp.resolve("data");
    make(temp, "wal/2/group/current/log_0-9");
    make(data, "lost+found/");
    make(data, piece);
    List<String> before = tree(temp);
    assertFalse(MemberFiles.isVacant(data));
    for (Executable use :
        List.<Executable>of(
            () -> DataDirectory.open(data, OWN).close(),
            () -> RestoredDirectory.begin(data).close())) {
      StartException refusal = assertThrows(StartException.class, use);
      assertTrue(String.valueOf(refusal.getMessage()).contains(named), refusal::toString);
      assertEquals(before, tree(temp));
    }
  }

  @Test
  void aFailedStartWithTheLogInsideItsNewDirectoryCanBeRepeated() throws Exception {
    Path data = temp.resolve("data");
    try (DataDirectory failing = DataDirectory.open(data, in(data.resolve("wal")), OWN)) {
      make(data, "log/entries");
      failing.abandon();
    }
    DataDirectory.open(data, in(data.resolve("wal")), OWN).close();
    assertTrue(DataDirectory.holdsMember(data));
  }

  @Test
  void whatACrashHasLeftIsRemoved() throws Exception {
    List<String> left = List.of("store/", "store-3/", "incoming/", "snapshots/4/");
    for (String entry : left) {
      make(temp, entry);
    }
    make(temp, "store-2/");
    make(temp, "current-store");
    StoreFolders folders = new StoreFolders(temp);
    folders.removeOthers(temp.resolve("store-2"));
    assertEquals(
        List.of(temp.resolve("current-store"), temp.resolve("store-2")),
        folders.all().stream().sorted().toList());
    assertEquals(List.of(), left.stream().map(temp::resolve).filter(Files::exists).toList());
  }
}

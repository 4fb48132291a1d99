package io.metastore.raft.directory;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metastore.raft.Damage;
import io.metastore.raft.options.RaftLogOptions;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.file.LogFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DataDirectoryTest {
  private static final DataDirectory.Identity OWN = identity(0xF1, 0xF2, "n1", "memory");

  @TempDir Path temp;
  private Path path;

  @BeforeEach
  void name() {
    path = temp.resolve("data");
  }

  private static DataDirectory.Identity identity(
      long cluster, long member, String name, String storage) {
    return new DataDirectory.Identity(
        cluster, member, name, storage, Map.of(member, "127.0.0.1:2380", 7L, "[::1]:2380"), false);
  }

  private String refused(DataDirectory.Identity identity) {
    return refused(path, identity);
  }

  private static String refused(Path path, DataDirectory.Identity identity) {
    StartException thrown =
        assertThrows(StartException.class, () -> DataDirectory.open(path, identity));
    String message = String.valueOf(thrown.getMessage());
    assertFalse(message.contains("Exception"), message);
    assertTrue(message.contains(path.toString()), message);
    assertFalse(message.contains("\n"), message);
    return message;
  }

  private static void assertContains(String message, String... parts) {
    for (String part : parts) {
      assertTrue(message.contains(part), () -> "no \"" + part + "\" in: " + message);
    }
  }

  private void openAndClose(DataDirectory.Identity identity) throws Exception {
    DataDirectory.open(path, identity).close();
  }

  private static Map<String, String> contents(Path directory) throws IOException {
    Map<String, String> contents = new TreeMap<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        contents.put(directory.relativize(file).toString(), Files.readString(file));
      }
    }
    return contents;
  }

  @Test
  void aMissingDirectoryIsMadeWithItsParents() throws Exception {
    path = temp.resolve("a/b/c");
    openAndClose(OWN);
    openAndClose(OWN);
  }

  private static RaftLogOptions in(Path directory) {
    return new RaftLogOptions(Optional.of(directory), true, "builtin");
  }

  @Test
  void logCanBeInAnotherDirectoryWhichIsRemembered() throws Exception {
    Path fast = temp.resolve("fast");
    for (RaftLogOptions named : List.of(in(fast), RaftLogOptions.DEFAULT)) {
      try (DataDirectory directory = DataDirectory.open(path, named, OWN)) {
        assertEquals(fast.toRealPath().resolve("f2"), directory.log().toRealPath());
        assertTrue(Files.isDirectory(LogFiles.folder(directory.log(), OWN.clusterId())));
      }
    }
    StartException moved =
        assertThrows(StartException.class, () -> DataDirectory.open(path, in(temp), OWN));
    assertContains(
        String.valueOf(moved.getMessage()), "wal-dir=" + temp, fast.toRealPath().toString());
    // A second data directory of the same member must not take the log over.
    Files.createFile(LogFiles.folder(fast.resolve("f2"), OWN.clusterId()).resolve("log_0-1"));
    StartException taken =
        assertThrows(
            StartException.class, () -> DataDirectory.open(temp.resolve("second"), in(fast), OWN));
    assertContains(String.valueOf(taken.getMessage()), "wal-dir=" + fast, "another data directory");
  }

  @Test
  void logInTheDataDirectoryCannotBeMoved() throws Exception {
    openAndClose(OWN);
    StartException moved =
        assertThrows(
            StartException.class, () -> DataDirectory.open(path, in(temp.resolve("fast")), OWN));
    assertContains(String.valueOf(moved.getMessage()), "wal-dir=", "leave this setting out");
  }

  @Test
  void closingTwiceDoesNotLetGoOfALaterHolder() throws Exception {
    DataDirectory first = DataDirectory.open(path, OWN);
    first.close();
    try (DataDirectory second = DataDirectory.open(path, OWN)) {
      first.close();
      assertContains(refused(OWN), "in use");
      assertTrue(Files.isDirectory(second.log()));
    }
  }

  @Test
  void aDirectoryInUseIsRefusedUntilItIsClosed() throws Exception {
    try (DataDirectory held = DataDirectory.open(path, OWN)) {
      assertTrue(Files.isDirectory(held.log()));
      assertContains(refused(OWN), "in use", "stop it");
      assertContains(refused(temp.resolve("x/../data").normalize(), OWN), "in use");
    }
    openAndClose(OWN);
  }

  @Test
  void aSymbolicLinkIsTheSameDirectory() throws Exception {
    try (DataDirectory held = DataDirectory.open(path, OWN)) {
      Path link = Files.createSymbolicLink(temp.resolve("link"), path);
      assertContains(refused(link, OWN), "in use");
      assertTrue(Files.isDirectory(held.log()));
    }
  }

  @Test
  void aRefusedOpenDoesNotReleaseTheLockOfTheHolder() throws Exception {
    Path locks = Path.of("/proc/locks");
    assumeTrue(Files.exists(locks), "only Linux shows its locks");
    try (DataDirectory held = DataDirectory.open(path, OWN)) {
      assertTrue(Files.isDirectory(held.log()));
      String lock = ":" + Files.getAttribute(path.resolve("lock"), "unix:ino") + " ";
      assertTrue(Files.readString(locks).contains(lock), "no lock was taken");
      assertContains(refused(OWN), "in use");
      assertTrue(Files.readString(locks).contains(lock), "another process could open it now");
    }
  }

  @Test
  void aNewNameIsRecorded() throws Exception {
    openAndClose(OWN);
    DataDirectory.Identity renamed = identity(0xF1, 0xF2, "n2", "memory");
    openAndClose(renamed);
    assertEquals(Optional.of(renamed), DataDirectory.owner(path));
  }

  @Test
  void aDirectoryOfAnotherMemberEngineOrClusterIsRefused() throws Exception {
    openAndClose(OWN);
    Map<String, String> before = contents(path);
    assertContains(
        refused(identity(0xF1, 0xF2, "n2", "rocksdb")),
        "storage=rocksdb: ",
        "was made by engine memory");
    assertContains(
        refused(identity(0xF1, 0xF3, "n1", "memory")),
        "f2, not to f3",
        "initial-advertise-peer-urls");
    assertContains(
        refused(identity(0xF4, 0xF2, "n1", "memory")), "f1, not to f4", "initial-cluster");
    assertEquals(before, contents(path));
    openAndClose(OWN);
  }

  @Test
  void unsignedIdsComeBack() throws Exception {
    openAndClose(identity(-1, Long.MIN_VALUE, "n1", "memory"));
    openAndClose(identity(-1, Long.MIN_VALUE, "n1", "memory"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"back\\slash", " blank ", "a=b:c#!", "t\tn\nf\fr\r", "größe\u2603", "\\u0041"})
  void everyNameComesBack(String name) throws Exception {
    openAndClose(identity(1, 2, name, "memory"));
    openAndClose(identity(1, 2, name, "memory"));
  }

  @Test
  void aFirstStartThatEndedBeforeTheIdentityWasWrittenIsNoObstacle() throws Exception {
    Files.createDirectories(path);
    Files.writeString(path.resolve("lock"), "");
    Files.writeString(path.resolve("identity.tmp"), "format=1\nclus");
    openAndClose(OWN);
    openAndClose(OWN);
  }

  @Test
  @Tag("long")
  void anyDamageOfTheIdentityIsRefusedAndKept() throws Exception {
    openAndClose(OWN);
    Path file = path.resolve("identity");
    for (byte[] damaged : Damage.everywhere(Files.readAllBytes(file)).toList()) {
      Files.write(file, damaged);
      assertContains(refused(OWN), file + " is damaged", "restore a backup");
      assertArrayEquals(damaged, Files.readAllBytes(file));
    }
  }

  @Test
  void aMissingIdentityIsNotTakenForANewMembers() throws Exception {
    openAndClose(OWN);
    Files.createDirectory(path.resolve("store"));
    Files.delete(path.resolve("identity"));
    assertContains(refused(OWN), path.resolve("identity") + " is missing");
  }

  @Test
  void aNewerFormatIsRefusedWithTheReleaseThatReadsIt() throws Exception {
    openAndClose(OWN);
    try (OutputStream out = new AtomicFileOutputStream(path.resolve("identity").toFile())) {
      out.write("format=9\nrelease=7.1.0\n".getBytes(StandardCharsets.UTF_8));
    }
    assertEquals(
        path.resolve("identity")
            + " has format 9, which needs a newer release: use MetaStore 7.1.0 or later",
        refused(OWN));
  }

  @Test
  void aRaisedFormatIsKeptAndNeverLowered() throws Exception {
    try (DataDirectory directory = DataDirectory.open(path, OWN)) {
      assertEquals(2, directory.format());
      directory.raiseFormat(3, "1.2.3");
      directory.raiseFormat(3, "4.5.6");
      directory.raiseFormat(2, "0.0.1");
      assertThrows(IllegalArgumentException.class, () -> directory.raiseFormat(9, "7.1.0"));
      assertEquals(3, directory.format());
    }
    DataDirectory.Identity moved =
        new DataDirectory.Identity(77, OWN.memberId(), OWN.name(), OWN.storage(), Map.of(), false);
    try (DataDirectory directory = DataDirectory.open(path, OWN)) {
      assertEquals(3, directory.format());
      directory.moveTo(moved);
    }
    assertEquals(new IdentityFile(moved, 3, "1.2.3"), IdentityFile.read(path.resolve("identity")));
  }

  @Test
  void aPathThatCannotBeADirectoryIsRefused() throws Exception {
    Path file = Files.writeString(temp.resolve("file"), "text");
    refused(file, OWN);
    refused(file.resolve("below"), OWN);
    assertEquals("text", Files.readString(file));
  }

  @Test
  void aRefusedStartLeavesNothing() throws Exception {
    try (DataDirectory directory = DataDirectory.open(path, OWN)) {
      Files.writeString(directory.log().resolve("file"), "of an engine");
      directory.abandon();
    }
    assertFalse(Files.exists(path));
    Files.createDirectory(path);
    try (DataDirectory directory = DataDirectory.open(path, OWN)) {
      directory.abandon();
    }
    try (Stream<Path> left = Files.list(path)) {
      assertEquals(List.of(), left.toList());
    }
  }

  @Test
  void aRefusedStartLeavesADirectoryThatHadAnOwner() throws Exception {
    openAndClose(OWN);
    try (DataDirectory directory = DataDirectory.open(path, OWN)) {
      directory.abandon();
    }
    assertTrue(DataDirectory.holdsMember(path));
    openAndClose(OWN);
  }
}

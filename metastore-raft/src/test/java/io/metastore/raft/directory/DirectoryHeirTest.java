package io.metastore.raft.directory;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metastore.raft.options.RaftLogOptions;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Root runs a member in the directory of a user, who gets only the member's files. */
@SuppressWarnings("try") // The directory is only held open.
final class DirectoryHeirTest {
  private static final int USER = 4711;
  private static final DataDirectory.Identity OWN =
      new DataDirectory.Identity(1, 2, "n1", "memory", Map.of(2L, "a:1"), false);

  @TempDir private Path temp;

  @BeforeEach
  void giveTheDirectoryToAUser() throws IOException {
    assumeTrue(owner(".") == 0, "needs root");
    Files.setAttribute(Files.createDirectory(temp.resolve("data")), "unix:uid", USER);
    Files.createFile(Files.createDirectories(temp.resolve("system/log")).resolve("secret"));
  }

  private int owner(String name) throws IOException {
    return (Integer) Files.getAttribute(temp.resolve(name), "unix:uid");
  }

  private DataDirectory open() throws Exception {
    var log = new RaftLogOptions(Optional.of(temp.resolve("wal")), true, "builtin");
    return DataDirectory.open(temp.resolve("data"), log, OWN);
  }

  private void replaceByLink(String name, String target) throws IOException {
    Files.move(temp.resolve(name), temp.resolve("former"));
    Files.createSymbolicLink(temp.resolve(name), temp.resolve(target));
  }

  @Test
  void aLogThatIsLinkedElsewhereMeanwhileStaysRoots() throws Exception {
    try (DataDirectory running = open()) {
      replaceByLink("data/log", "system/log");
    }
    assertEquals(0, owner("system/log/secret"));
    assertEquals(USER, owner("wal/2/owner"));
  }

  @Test
  void aDirectoryThatIsLinkedElsewhereMeanwhileStaysRoots() throws Exception {
    try (DataDirectory running = open()) {
      replaceByLink("data", "system");
    }
    assertEquals(0, owner("system/log/secret"));
  }

  @ParameterizedTest
  @CsvSource({
    "data/lock,system/log/secret",
    "data/last-run,system/missing",
    "data/log,system/log",
    "wal/2/lock,system/log/secret"
  })
  void rootFollowsNoLinkOfTheUserToOtherFiles(String name, String target) throws Exception {
    open().close();
    Path link = temp.resolve(name);
    Files.deleteIfExists(link);
    Files.createSymbolicLink(link, temp.resolve(target));
    Files.setAttribute(link, "unix:uid", USER, LinkOption.NOFOLLOW_LINKS);

    String refusal = String.valueOf(assertThrows(StartException.class, this::open).getMessage());
    assertTrue(refusal.contains("chown -h 0"), refusal);
  }

  @Test
  void rootFollowsTheLinkToTheMembersLogWhoeverOwnsIt() throws Exception {
    open().close();
    Files.setAttribute(temp.resolve("wal/2"), "unix:uid", 0);
    assertDoesNotThrow(() -> open().close());
  }

  @Test
  void backupsOfRootBesideTheMembersSnapshotsStayRoots() throws Exception {
    try (DataDirectory running = open()) {
      Files.createDirectories(temp.resolve("data/snapshots/7"));
      Files.createFile(temp.resolve("data/snapshots/monday.db"));
    }
    assertEquals(0, owner("data/snapshots/monday.db"));
    assertEquals(USER, owner("data/snapshots/7"));
    assertEquals(0, owner("data/snapshots"));
  }
}

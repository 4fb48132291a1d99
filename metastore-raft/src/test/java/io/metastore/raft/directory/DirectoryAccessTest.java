package io.metastore.raft.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.Metastore;
import io.metastore.api.file.ClosedFolders;
import io.metastore.raft.options.RaftLogOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DirectoryAccessTest {
  private static final DataDirectory.Identity OWN =
      new DataDirectory.Identity(1, 2, "n1", "memory", Map.of(2L, "a:1"), false);

  @TempDir private Path temp;

  private static Path chmod(Path path, String mode) throws IOException {
    return Files.setAttribute(path, "unix:mode", Integer.parseInt(mode, 8));
  }

  private static String mode(Path path) throws IOException {
    return Integer.toOctalString((Integer) Files.getAttribute(path, "unix:mode") & 07777);
  }

  @ParameterizedTest
  @CsvSource({
    "755,700,700",
    "777,700,700",
    "750,750,750",
    "775,770,770",
    "1777,1777,700",
    "2755,2755,2750"
  })
  void aPreparedDirectoryIsClosedAndKeepsAChosenGroup(String before, String after, String log)
      throws Exception {
    Path data = chmod(Files.createDirectory(temp.resolve("data")), before);
    DataDirectory.open(data, OWN).close();
    assertEquals(after, mode(data));
    // The umask may take more away from a folder that inherits the setgid bit.
    assertEquals(log, mode(data.resolve("log")).replace("2700", "2750"));
    assertEquals('0', mode(data.resolve("identity")).charAt(2));
    assertEquals(List.of(), DirectoryAccess.openFolders(data));
  }

  @Test
  void aDirectoryWithOtherFilesKeepsItsMode() throws Exception {
    Files.createFile(chmod(temp, "755").resolve("notes"));
    DataDirectory.open(temp, OWN).close();
    assertEquals("755", mode(temp));
    assertEquals("700", mode(temp.resolve("log")));
  }

  @Test
  void theGroupOfAParentCountsOnlyWithTheSetgidBit() throws Exception {
    assertEquals("700", mode(ClosedFolders.createNamed(chmod(temp, "750").resolve("data"))));
    Path backup = chmod(Files.createFile(temp.resolve("backup")), "600");
    ClosedFolders.shareWithGroup(backup);
    assertEquals("600", mode(backup));
    chmod(temp, "2775");
    ClosedFolders.shareWithGroup(backup);
    assertEquals("640", mode(backup));
  }

  @Test
  void aStartClosesTheFoldersOfAnOpenDirectory() throws Exception {
    Metastore.embedded(temp).withStorage("memory").open().close();
    Path log = chmod(chmod(temp, "755").resolve("log"), "755");
    Metastore.embedded(temp).withStorage("memory").open().close();
    assertEquals("750", mode(log));
  }

  @Test
  void openFoldersAreClosedAndNothingElse() throws Exception {
    Path real = temp.toRealPath();
    Path data = real.resolve("it's data");
    Path wal = real.resolve("wal");
    DataDirectory.open(data, new RaftLogOptions(Optional.of(wal), true, "builtin"), OWN).close();
    Path store = chmod(Files.createDirectory(data.resolve("store")), "755");
    Path foreign = chmod(Files.createDirectory(data.resolve("notes")), "755");
    DirectoryAccess.closeToOthers(data);
    assertEquals("755", mode(store), "a closed directory hides it");

    chmod(data, "755");
    Path log = chmod(chmod(wal, "755").resolve("2"), "2775");
    DirectoryAccess.closeToOthers(data);
    assertEquals(List.of("750", "2770"), List.of(mode(store), mode(log)));
    assertEquals(List.of("755", "755", "755"), List.of(mode(data), mode(wal), mode(foreign)));
  }
}

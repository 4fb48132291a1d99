package io.metastore.api.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClosedFoldersTest {
  @TempDir private Path temp;

  /** Creates a private file, shares it, and returns its mode. */
  private static String shared(Path file, Path top) throws IOException {
    Files.setAttribute(Files.createFile(file), "unix:mode", 0600);
    ClosedFolders.shareWithGroup(file, top);
    return Integer.toOctalString(UnixFile.of(file).orElseThrow().mode());
  }

  @Test
  void aFileOfAnotherGroupIsOpenedOnlyBehindTheClosedFolder() throws IOException {
    assumeTrue(UnixFile.of(temp).filter(UnixFile::isOfRoot).isPresent(), "needs root");
    Path top = Files.createDirectory(temp.resolve("backups"));
    Path inside = Files.createDirectory(top.resolve("inside"));
    Path outside = Files.createDirectory(temp.resolve("outside"));
    Path linked = Files.createSymbolicLink(top.resolve("linked"), outside);
    Files.setAttribute(top, "unix:gid", 4711);

    Files.setAttribute(top, "unix:mode", 02755);
    assertEquals("600", shared(inside.resolve("first"), top));
    Files.setAttribute(top, "unix:mode", 02750);
    assertEquals("644", shared(inside.resolve("second"), top));
    assertEquals("600", shared(linked.resolve("third"), top));
  }
}

package io.metastore.tools.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class WholeFileTest {
  private static final String OWNER = "unix:uid";

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(ints = {0, 4711})
  void rootLeavesAFileToItsUserOnlyInThatUsersFolder(int folderOwner) throws IOException {
    assumeTrue(Files.getAttribute(folder, OWNER).equals(0), "needs root");
    Files.setAttribute(folder, OWNER, folderOwner);
    Path file = Files.setAttribute(Files.createFile(folder.resolve("export")), OWNER, 4711);
    WholeFile.write(file, text -> text.write("secret"));
    assertEquals(folderOwner, Files.getAttribute(file, OWNER));
  }
}

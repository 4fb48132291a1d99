package io.metastore.app.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The directory of a member whose name looks like a number. */
class DefaultDirectoryTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({
    "1.10, true, other, 1.10",
    "1.10, true, 1.1, 1.1",
    "1.10, true, 1.1 1.10, 1.10",
    "1.10, false, 1.1, 1.10",
    "1e3, true, 1000.0, 1000.0",
    "7, true, 7.0, 7"
  })
  void aMemberKeepsTheDirectoryOfAnEarlierRelease(
      String name, boolean inFile, String existing, String expected) throws Exception {
    for (String directory : existing.split(" ", -1)) {
      Files.createDirectory(folder.resolve(directory + ".metastore"));
    }
    Value value = inFile ? Value.file("name", "f.yaml", name) : Value.flag("name", name);

    assertEquals(
        folder.resolve(expected + ".metastore"),
        DefaultDirectory.of(value, folder, Dialect.METASTORE));
  }
}

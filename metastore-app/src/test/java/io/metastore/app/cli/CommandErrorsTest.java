package io.metastore.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.Command;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CommandErrorsTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({"gzip, 1f8b0800", "zip, 504b0304", "zstd, 28b52ffd", "xz, fd377a585a00"})
  void theCompressionOfASnapshotIsNamed(String packer, String start) throws Exception {
    Path file = Files.write(folder.resolve("db"), HexFormat.of().parseHex(start));
    Command status = Command.inThisJvm("snapshot", "status", file);
    assertEquals(4, status.exitCode());
    assertTrue(status.errors().contains("packed with " + packer), status::toString);
  }

  @Test
  void anErrorCannotControlTheTerminal() {
    String errors = Command.inThisJvm("snapshot", "status", folder + "/a\033[2J\nb").errors();
    assertTrue(errors.contains("a\\x1b[2J"), errors);
    assertEquals(1, errors.lines().count());
  }
}

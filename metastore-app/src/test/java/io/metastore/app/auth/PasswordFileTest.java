package io.metastore.app.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.options.StartException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PasswordFileTest {
  @TempDir private Path folder;

  private PasswordFile file(byte[] contents) throws Exception {
    return new PasswordFile(Files.write(folder.resolve("password"), contents));
  }

  private static void assertRefused(PasswordFile file, String reason) {
    String message = assertThrows(StartException.class, file::newPassword).toString();
    assertTrue(message.contains("initial-root-password-file") && message.contains(reason), message);
    assertFalse(message.contains("geheim"), message);
  }

  @Test
  void everyEditorsFileGivesTheSamePassword() throws Exception {
    for (String typed : List.of("%s", "%s\n", "%s\r\n", "\uFEFF%s\r\n", "%s\n\n")) {
      assertEquals(
          "sehr größ", file(typed.replace("%s", "sehr größ").getBytes(UTF_8)).newPassword());
    }
    assertEquals("#a\"b;", file("#a\"b;\n".getBytes(UTF_8)).newPassword());
    assertEquals("ä".repeat(36), file("ä".repeat(36).getBytes(UTF_8)).newPassword());
  }

  @Test
  void fileWithoutAClearPasswordIsRefusedWithItsReason() throws Exception {
    assertRefused(file(new byte[0]), "no password");
    assertRefused(file("\ngeheim\n".getBytes(UTF_8)), "several lines");
    assertRefused(file("# of root\ngeheim\n".getBytes(UTF_8)), "several lines");
    assertRefused(file("# geheim\n\n".getBytes(UTF_8)), "a comment");
    assertRefused(file("geheim # of root".getBytes(UTF_8)), "a comment");
    assertRefused(file("\"geheim\"".getBytes(UTF_8)), "quotation marks");
    assertRefused(file("geheim\u200b".getBytes(UTF_8)), "U+200B");
    assertRefused(file("geheim \r\n".getBytes(UTF_8)), "a space");
    assertRefused(file("geheim".getBytes(UTF_16)), "UTF-8");
    assertRefused(file("geheim".getBytes(UTF_16LE)), "UTF-8");
    assertRefused(file("geheimä".getBytes(ISO_8859_1)), "UTF-8");
    assertRefused(file("ä".repeat(37).getBytes(UTF_8)), "more than 72 bytes");
    assertRefused(new PasswordFile(folder.resolve("missing")), "no such file");
    assertRefused(new PasswordFile(folder), "cannot be read");
  }

  @Test
  void aPasswordThatRootHasAlreadyIsTheFirstLine() throws Exception {
    assertEquals("'geheim'", file("'geheim'\r\nfor root\n".getBytes(UTF_8)).password());
  }

  @Test
  void theLastContentsCount() throws Exception {
    PasswordFile file = file("first".getBytes(UTF_8));
    assertEquals("first", file.newPassword());
    Files.writeString(folder.resolve("password"), "second");
    assertEquals("second", file.password());
    Files.delete(folder.resolve("password"));
    assertEquals("second", file.password());
  }
}

package io.metastore.tools.terminal;

import io.metastore.api.Bytes;
import io.metastore.protocol.text.PasswordFlaws;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/**
 * Reader of a new password from a file or a pipe, for the server and the commands. The text is one
 * line of visible characters in UTF-8. Anything else is refused, because a guess could make a
 * comment the password, or a password that nobody can type. Stateless.
 */
public final class PasswordText {
  /** Maximum size of the text. */
  public static final int BYTES_MAX = 4096;

  private PasswordText() {}

  /**
   * Reads to the end, and returns the password without a byte order mark and without line ends.
   *
   * @param source the beginning of a refusal, such as {@code "standard input "}
   * @throws CommandFailure with the cause, which does not show the text
   */
  public static String read(InputStream in, String source) throws IOException {
    byte[] bytes = in.readNBytes(BYTES_MAX + 1);
    if (bytes.length > BYTES_MAX) {
      throw CommandFailure.usage(source + "has more than " + BYTES_MAX + " bytes");
    }
    String text =
        SafeText.utf8(Bytes.copyOf(bytes))
            // UTF-16 without a byte order mark is valid UTF-8 with this character.
            .filter(decoded -> decoded.indexOf(0) < 0)
            .orElseThrow(() -> CommandFailure.usage(source + "is not UTF-8; save it as UTF-8"))
            .replaceAll("^\uFEFF|([\r\n]\\s*)\\z", "");
    if (text.isBlank()) {
      throw CommandFailure.usage(source + "has no password");
    }
    if (text.lines().count() > 1) {
      throw refusal(source, "several lines");
    }
    Optional<String> flaw = SafeText.invisibleIn(text).or(() -> PasswordFlaws.in(text));
    if (flaw.isPresent()) {
      throw refusal(source, flaw.get());
    }
    return text;
  }

  private static CommandFailure refusal(String source, String found) {
    return CommandFailure.usage(source + "has " + found + "; leave only the password in it");
  }
}

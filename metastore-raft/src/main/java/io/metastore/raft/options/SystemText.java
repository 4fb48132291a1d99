package io.metastore.raft.options;

import java.io.File;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Check of text that the JVM decoded from the operating system's bytes: arguments, environment
 * variables and file names.
 *
 * <p>The JVM decodes them with the encoding of its locale. In the locale C, which is usual in
 * containers and under systemd, every byte above 127 is lost: a relative path in the folder {@code
 * /srv/ü} then leads to a new folder {@code /srv/??}. With another encoding Java opens the right
 * file, but RocksDB, which encodes every path as UTF-8, opens another one. So text beyond ASCII is
 * accepted in UTF-8 locales only.
 */
public final class SystemText {
  private static final int ASCII_MAX = 127;
  private static final String UTF_8 = "UTF-8";

  /** Character that replaces undecodable bytes. */
  private static final char LOST = '\uFFFD';

  private SystemText() {}

  /**
   * Checks a decoded text.
   *
   * @return the reason why it may differ from the original, and what to do; empty if it does not
   */
  public static Optional<String> flaw(String text) {
    // Windows keeps names as Unicode, not as bytes, so its locale does not change their meaning.
    boolean windows = File.separatorChar == '\\';
    return flaw(text, windows ? UTF_8 : System.getProperty("sun.jnu.encoding", UTF_8));
  }

  static Optional<String> flaw(String text, String encoding) {
    if (text.chars().allMatch(character -> character <= ASCII_MAX)) {
      return Optional.empty();
    }
    if (!encoding.equals(UTF_8)) {
      return Optional.of(
          "has characters beyond ASCII, but the locale's encoding is "
              + encoding
              + " and not UTF-8: start with LC_ALL=C.UTF-8");
    }
    return text.indexOf(LOST) < 0
        ? Optional.empty()
        : Optional.of("has bytes that are not UTF-8: write or rename it in UTF-8");
  }

  /**
   * Checks a data directory.
   *
   * @throws StartException if the data could end up in another directory
   */
  public static void check(Path dataDirectory) throws StartException {
    Path absolute = dataDirectory.toAbsolutePath();
    Optional<String> flaw = flaw(absolute.toString());
    if (flaw.isEmpty() && absolute.startsWith(Path.of("").toAbsolutePath())) {
      // The lost bytes may look like valid text in the absolute path, such as "??".
      flaw = flaw(System.getProperty("user.dir", ""));
    }
    if (flaw.isPresent()) {
      throw new StartException("data-dir", absolute.toString(), flaw.get());
    }
  }
}

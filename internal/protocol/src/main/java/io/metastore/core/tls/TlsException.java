package io.metastore.core.tls;

import java.nio.file.Path;

/**
 * Refusal of a file or a source for TLS. The message is one line, and begins with the name of the
 * file if there is one.
 */
public final class TlsException extends Exception {
  private static final long serialVersionUID = 1L;

  /**
   * Creates a refusal.
   *
   * @param reason end of the sentence that begins with the file
   */
  TlsException(Path file, String reason) {
    super(file + ": " + reason);
  }

  /** Creates the refusal of a source that a program has given. */
  TlsException(String reason) {
    super("the source for TLS " + reason);
  }
}

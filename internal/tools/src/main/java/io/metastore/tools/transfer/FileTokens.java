package io.metastore.tools.transfer;

import io.metastore.tools.terminal.CommandFailure;
import java.io.IOException;

/**
 * Tokens that JSON and YAML have in common. A mistake in the syntax is a {@link CommandFailure}.
 */
interface FileTokens {
  /** Kind of a token. A mapping contains a scalar before each value. */
  enum Kind {
    LIST,
    MAPPING,
    /** End of a list or a mapping. */
    CLOSE,
    TEXT,
    /** Empty scalar of YAML without quotes. */
    MISSING,
    /** JSON's null. */
    NULL,
    /** Scalar with the tag {@code !!binary}. */
    BASE64,
    END_OF_FILE
  }

  /**
   * Token with its line, from 1.
   *
   * @param text a scalar as it was typed, without quotes and escapes
   */
  record Token(Kind kind, String text, long line) {}

  Token next() throws IOException;
}

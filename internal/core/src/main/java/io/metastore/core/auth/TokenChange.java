package io.metastore.core.auth;

import io.metastore.backup.ContentHash;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Change of the valid tokens that results from a command. */
public sealed interface TokenChange {
  /**
   * A new token. Every member must accept it from now on.
   *
   * @param digest see {@link #digestOf}
   */
  record Issued(String digest, String user) implements TokenChange {
    /**
     * Replaces the secret letters of a token by their SHA-256 digest. The dot and the log index
     * stay, so the member that logs a user in can make the digest before it knows the index.
     */
    public static String digestOf(String token) {
      int dot = token.indexOf('.');
      String letters = dot < 0 ? token : token.substring(0, dot);
      byte[] digest = ContentHash.sha256().digest(letters.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(digest) + token.substring(letters.length());
    }
  }

  /**
   * The holder of a token has signed out.
   *
   * @param digest see {@link Issued#digestOf}
   */
  record Ended(String digest) implements TokenChange {}

  /** The user was deleted or has a new password. All tokens of this user are invalid. */
  record Dropped(String user) implements TokenChange {}

  /** All tokens are invalid. */
  record AllDropped() implements TokenChange {}
}

package io.metastore.core.auth.token;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.metastore.backup.ContentHash;
import java.nio.charset.StandardCharsets;

/**
 * Digest of a token, by which tables store it. The time of a look-up by the token itself would
 * depend on how many of its letters are right, and a copy of the memory would contain valid tokens.
 */
public final class TokenDigest {
  private TokenDigest() {}

  /** Returns the SHA-256 digest of a token. */
  public static ByteString of(String token) {
    return UnsafeByteOperations.unsafeWrap(
        ContentHash.sha256().digest(token.getBytes(StandardCharsets.UTF_8)));
  }
}

package io.metastore.app.auth;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.HashCode;
import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.function.BiPredicate;

/**
 * Remembers which password has matched a hash, so that the same login is cheap the next time. A
 * wrong password always takes the slow check. A changed password has another hash, so nothing needs
 * to be invalidated.
 *
 * <p>It keeps no password, but an HMAC with a random key that only this object has. Thread-safe.
 */
final class AcceptedPasswords {
  private static final int HASHES_MAX = 10_000;
  private static final int KEY_BYTES = 32;
  private static final Duration AGE_MAX = Duration.ofHours(1);

  private final BiPredicate<String, byte[]> slowCheck;
  private final byte[] key = new byte[KEY_BYTES];
  private final Cache<ByteString, HashCode> digestByHash =
      CacheBuilder.newBuilder().maximumSize(HASHES_MAX).expireAfterWrite(AGE_MAX).build();

  AcceptedPasswords(BiPredicate<String, byte[]> slowCheck) {
    this.slowCheck = slowCheck;
    new SecureRandom().nextBytes(key);
  }

  /** Checks a password against a hash, on this thread. */
  boolean matches(String password, byte[] hash) {
    // Created here, so that a server without users does not load the JDK's cryptography.
    HashFunction hmac = Hashing.hmacSha256(key);
    HashCode digest = hmac.newHasher().putBytes(hash).putUnencodedChars(password).hash();
    ByteString stored = ByteString.copyFrom(hash);
    if (digest.equals(digestByHash.getIfPresent(stored))) {
      return true;
    }
    boolean right = slowCheck.test(password, hash);
    if (right) {
      digestByHash.put(stored, digest);
    }
    return right;
  }
}

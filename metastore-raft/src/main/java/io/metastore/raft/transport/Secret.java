package io.metastore.raft.transport;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Optional;
import javax.crypto.BadPaddingException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Bytes that two members share: the cluster's key, a token, or the hash of a password. It signs by
 * HMAC-SHA256, and encrypts by AES-GCM. Each use names its purpose, so that no result can stand in
 * for another. Immutable.
 */
public final class Secret {
  private static final String HMAC = "HmacSHA256";
  private static final int RANDOM_BYTES = 32;
  private static final int IV_BYTES = 12;
  private static final int TAG_BITS = 128;

  private final ByteString bytes;

  /** Creates a secret, which must not be empty. */
  public Secret(ByteString bytes) {
    this.bytes = bytes;
  }

  /** Returns the secret of a cluster token. */
  public static Secret ofToken(String token) {
    return new Secret(ByteString.copyFromUtf8("token " + token));
  }

  /** Returns bytes that nobody can guess, for a key or a nonce. */
  public static ByteString random() {
    return random(RANDOM_BYTES);
  }

  private static ByteString random(int length) {
    byte[] random = new byte[length];
    new SecureRandom().nextBytes(random);
    return ByteString.copyFrom(random);
  }

  /** Returns the secret itself. */
  public ByteString bytes() {
    return bytes;
  }

  /** Returns a value that identifies a random secret without revealing it. */
  public ByteString fingerprint() {
    return sign("fingerprint");
  }

  /** Returns the signature of some parts. */
  public ByteString sign(String purpose, ByteString... parts) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(bytes.toByteArray(), HMAC));
      mac.update(purpose.getBytes(StandardCharsets.US_ASCII));
      for (ByteString part : parts) {
        mac.update(ByteBuffer.allocate(Integer.BYTES).putInt(part.size()).array());
        mac.update(part.toByteArray());
      }
      return ByteString.copyFrom(mac.doFinal());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java has " + HMAC, e);
    }
  }

  /** Compares a signature in constant time. */
  public static boolean areEqual(ByteString expected, ByteString found) {
    return MessageDigest.isEqual(expected.toByteArray(), found.toByteArray());
  }

  /** Encrypts a text for the exchange that has a nonce. */
  public ByteString seal(String purpose, ByteString nonce, ByteString text) {
    ByteString iv = random(IV_BYTES);
    return iv.concat(crypt(Cipher.ENCRYPT_MODE, sign(purpose, nonce), iv, text).orElseThrow());
  }

  /** Returns the text; empty unless it was sealed with this secret, purpose and nonce. */
  public Optional<ByteString> open(String purpose, ByteString nonce, ByteString sealed) {
    if (sealed.size() < IV_BYTES + TAG_BITS / Byte.SIZE) {
      return Optional.empty();
    }
    ByteString iv = sealed.substring(0, IV_BYTES);
    return crypt(Cipher.DECRYPT_MODE, sign(purpose, nonce), iv, sealed.substring(IV_BYTES));
  }

  private static Optional<ByteString> crypt(
      int mode, ByteString key, ByteString iv, ByteString input) {
    try {
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(
          mode,
          new SecretKeySpec(key.toByteArray(), "AES"),
          new GCMParameterSpec(TAG_BITS, iv.toByteArray()));
      return Optional.of(ByteString.copyFrom(cipher.doFinal(input.toByteArray())));
    } catch (BadPaddingException otherSecret) {
      return Optional.empty();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java has AES-GCM", e);
    }
  }
}

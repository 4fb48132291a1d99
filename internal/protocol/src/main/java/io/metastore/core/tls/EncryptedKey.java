package io.metastore.core.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Decryption of a private key in PKCS#8 with PBES2 and PBKDF2 (RFC 8018), as OpenSSL writes it. The
 * JDK's own class lacks Triple DES, which {@code openssl req} uses.
 */
final class EncryptedKey {
  private static final String PBES2 = "2a864886f70d01050d";
  private static final String PBKDF2 = "2a864886f70d01050c";
  private static final String HMAC_SHA1 = "2a864886f70d0207";

  private record Encryption(String algorithm, int keyBits) {}

  private static final Map<String, Encryption> CIPHERS =
      Map.of(
          "608648016503040102", new Encryption("AES", 128),
          "608648016503040116", new Encryption("AES", 192),
          "60864801650304012a", new Encryption("AES", 256),
          "2a864886f70d0307", new Encryption("DESede", 192));

  private static final Map<String, String> DIGESTS =
      Map.of(
          HMAC_SHA1,
          "SHA1",
          "2a864886f70d0209",
          "SHA256",
          "2a864886f70d020a",
          "SHA384",
          "2a864886f70d020b",
          "SHA512");

  private EncryptedKey() {}

  /**
   * Returns the block with the decrypted key.
   *
   * @throws TlsException if the password is wrong, or the key is encrypted in another way
   */
  static PemBlock decrypt(Path file, PemBlock block, String password) throws TlsException {
    Cipher cipher;
    byte[] encrypted;
    try {
      List<byte[]> parts = Der.parts(block.content());
      cipher = cipher(parameters(part(parts, 0), PBES2), password);
      encrypted = Der.content(part(parts, 1));
    } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
      throw new TlsException(
          file,
          "is damaged, or is not encrypted as PKCS#8 with PBKDF2; convert it where OpenSSL is"
              + " installed:"
              + " openssl pkcs8 -topk8 -v2 aes256 -in ... -out ...");
    }
    try {
      byte[] key = cipher.doFinal(encrypted);
      // With some wrong passwords the padding is right all the same.
      var _ = part(Der.parts(key), 2);
      return new PemBlock("PRIVATE KEY", false, key);
    } catch (GeneralSecurityException | IOException e) {
      throw new TlsException(file, "cannot be decrypted with the given password");
    }
  }

  private static Cipher cipher(List<byte[]> scheme, String password)
      throws GeneralSecurityException, IOException {
    // Salt, iterations, perhaps the length of the key, perhaps the digest.
    List<byte[]> derivation = parameters(part(scheme, 0), PBKDF2);
    byte[] salt = Der.content(part(derivation, 0));
    int iterations = new BigInteger(Der.content(part(derivation, 1))).intValue();
    byte[] last = derivation.getLast();
    String digest = DIGESTS.get(last[0] == Der.SEQUENCE ? identifier(last) : HMAC_SHA1);
    Encryption encryption = CIPHERS.get(identifier(part(scheme, 1)));
    if (digest == null || encryption == null) {
      throw new GeneralSecurityException("unknown algorithm");
    }
    byte[] key =
        SecretKeyFactory.getInstance("PBKDF2WithHmac" + digest)
            .generateSecret(
                new PBEKeySpec(password.toCharArray(), salt, iterations, encryption.keyBits()))
            .getEncoded();
    Cipher cipher = Cipher.getInstance(encryption.algorithm() + "/CBC/PKCS5Padding");
    cipher.init(
        Cipher.DECRYPT_MODE,
        new SecretKeySpec(key, encryption.algorithm()),
        new IvParameterSpec(Der.content(part(Der.parts(part(scheme, 1)), 1))));
    return cipher;
  }

  /** Returns the parameters of an algorithm, which must have the expected identifier. */
  private static List<byte[]> parameters(byte[] algorithm, String expected) throws IOException {
    if (!identifier(algorithm).equals(expected)) {
      throw new IOException("unknown algorithm");
    }
    return Der.parts(part(Der.parts(algorithm), 1));
  }

  private static String identifier(byte[] algorithm) throws IOException {
    return HexFormat.of().formatHex(Der.content(part(Der.parts(algorithm), 0)));
  }

  private static byte[] part(List<byte[]> parts, int index) throws IOException {
    if (index >= parts.size()) {
      throw new IOException("the key is incomplete");
    }
    return parts.get(index);
  }
}

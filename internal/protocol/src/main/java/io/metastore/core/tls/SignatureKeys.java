package io.metastore.core.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.interfaces.ECKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.EdECPrivateKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.NamedParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keys of signatures in PEM files of their own, without a certificate.
 *
 * @param verifying public key
 * @param signing private key; empty if there is only the public one
 */
public record SignatureKeys(PublicKey verifying, Optional<PrivateKey> signing) {
  /** Type of a pair of keys. */
  public enum Type {
    /** RSA of any length. */
    RSA(KeyAlgorithm.RSA, ""),
    /** ECDSA on the curve P-256. */
    P256(KeyAlgorithm.ECDSA, "secp256r1"),
    /** ECDSA on the curve P-384. */
    P384(KeyAlgorithm.ECDSA, "secp384r1"),
    /** ECDSA on the curve P-521. */
    P521(KeyAlgorithm.ECDSA, "secp521r1"),
    /** Ed25519. */
    ED25519(KeyAlgorithm.ED25519, "");

    private final KeyAlgorithm algorithm;
    private final String curve;

    Type(KeyAlgorithm algorithm, String curve) {
      this.algorithm = algorithm;
      this.curve = curve;
    }

    private @Nullable ECParameterSpec curve() throws GeneralSecurityException {
      if (algorithm != KeyAlgorithm.ECDSA) {
        return null;
      }
      AlgorithmParameters parameters = AlgorithmParameters.getInstance("EC");
      parameters.init(new ECGenParameterSpec(curve));
      return parameters.getParameterSpec(ECParameterSpec.class);
    }

    /** Returns true if a key is of this type. */
    private boolean isOf(Key key) throws GeneralSecurityException {
      ECParameterSpec expected = curve();
      return key.getAlgorithm().equals(algorithm.jdkName())
          && (expected == null
              || (key instanceof ECKey ec
                  && ec.getParams().getOrder().equals(expected.getOrder())));
    }
  }

  /**
   * Files of a pair of keys, of which one is enough: the public key follows from the private one.
   *
   * @param publicKey file with a public key or a certificate
   * @param privateKey file with a private key without a password, as PKCS#8, PKCS#1 or SEC1
   */
  public record Files(Optional<Path> publicKey, Optional<Path> privateKey) {}

  /**
   * Reads a pair of keys.
   *
   * @throws TlsException if a file cannot be used, or the keys do not belong together
   */
  public static SignatureKeys read(Type type, Files files) throws TlsException {
    Optional<Path> publicKey = files.publicKey();
    if (files.privateKey().isEmpty()) {
      return new SignatureKeys(readPublic(type, publicKey.orElseThrow()), Optional.empty());
    }
    Path file = files.privateKey().get();
    try {
      byte[] encoded = readPrivate(type, file);
      PrivateKey signing =
          KeyFactory.getInstance(type.algorithm.jdkName())
              .generatePrivate(new PKCS8EncodedKeySpec(encoded));
      if (!type.isOf(signing)) {
        throw new InvalidKeyException("the key uses the wrong elliptic curve");
      }
      PublicKey verifying =
          publicKey.isPresent()
              ? readPublic(type, publicKey.get())
              : publicPart(type, signing, encoded);
      if (type.algorithm.fit(signing, verifying)) {
        return new SignatureKeys(verifying, Optional.of(signing));
      }
    } catch (GeneralSecurityException | IOException e) {
      throw new TlsException(file, "must be a private key of type " + type);
    }
    throw new TlsException(
        file,
        publicKey
            .map(other -> "does not belong to the public key in " + other)
            .orElse("does not contain its public key, so give the public key in a separate file"));
  }

  private static byte[] readPrivate(Type type, Path file)
      throws TlsException, GeneralSecurityException, IOException {
    for (PemBlock block : FileContents.read(List.of(file)).blocks(file)) {
      if (block.encrypted()) {
        throw new TlsException(file, "must be a key without a password");
      }
      if (type.algorithm.isPrivateKey(block)) {
        return type.algorithm.pkcs8(block, type.curve());
      }
    }
    throw new TlsException(file, "contains no private key of type " + type + " in PEM format");
  }

  private static PublicKey readPublic(Type type, Path file) throws TlsException {
    FileContents contents = FileContents.read(List.of(file));
    try {
      for (PemBlock block : contents.blocks(file)) {
        Optional<PublicKey> key =
            switch (block.type()) {
              case "PUBLIC KEY" -> Optional.of(decode(type, block.content()));
              case "RSA PUBLIC KEY" ->
                  Optional.of(
                      decode(
                          type,
                          Der.sequence(
                              KeyAlgorithm.RSA.keyIdentifier(null), Der.bits(block.content()))));
              case "CERTIFICATE" ->
                  Optional.of(
                      Certificates.readOwn(file, contents, new Flaws()).getFirst().getPublicKey());
              default -> Optional.empty();
            };
        if (key.isPresent() && type.isOf(key.get())) {
          return key.get();
        }
      }
    } catch (GeneralSecurityException | IOException e) {
      throw new TlsException(file, "must be a public key of type " + type);
    }
    throw new TlsException(file, "contains no public key of type " + type + " in PEM format");
  }

  private static PublicKey decode(Type type, byte[] encoded) throws GeneralSecurityException {
    return KeyFactory.getInstance(type.algorithm.jdkName())
        .generatePublic(new X509EncodedKeySpec(encoded));
  }

  /** Returns the public key that belongs to a private one, as far as its file tells. */
  private static PublicKey publicPart(Type type, PrivateKey key, byte[] encoded)
      throws GeneralSecurityException {
    KeyFactory factory = KeyFactory.getInstance(type.algorithm.jdkName());
    return switch (key) {
      case RSAPrivateCrtKey rsa ->
          factory.generatePublic(new RSAPublicKeySpec(rsa.getModulus(), rsa.getPublicExponent()));
      case ECPrivateKey ec -> {
        // The file ends with the coordinates of the point that is the public key.
        int size = (ec.getParams().getOrder().bitLength() + Byte.SIZE - 1) / Byte.SIZE;
        int end = encoded.length;
        yield factory.generatePublic(
            new ECPublicKeySpec(
                new ECPoint(
                    new BigInteger(1, Arrays.copyOfRange(encoded, end - 2 * size, end - size)),
                    new BigInteger(1, Arrays.copyOfRange(encoded, end - size, end))),
                ec.getParams()));
      }
      case EdECPrivateKey ed -> {
        // The JDK computes a public key only for a new pair, whose private key is random bytes.
        KeyPairGenerator generator = KeyPairGenerator.getInstance(type.algorithm.jdkName());
        generator.initialize(
            NamedParameterSpec.ED25519, new GivenBytes(ed.getBytes().orElseThrow()));
        yield generator.generateKeyPair().getPublic();
      }
      default -> throw new GeneralSecurityException("no public key for " + key.getAlgorithm());
    };
  }

  /** Source of given bytes instead of random ones. */
  private static final class GivenBytes extends SecureRandom {
    private static final long serialVersionUID = 1L;

    private final byte[] given;

    GivenBytes(byte[] given) {
      this.given = given;
    }

    @Override
    public void nextBytes(byte[] bytes) {
      System.arraycopy(given, 0, bytes, 0, bytes.length);
    }
  }

  /** Reads a file of any content. */
  public static byte[] readSecret(Path file) throws TlsException {
    return FileContents.read(List.of(file)).bytes(file);
  }
}

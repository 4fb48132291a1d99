package io.metastore.core.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECParameterSpec;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Algorithm of a key in a certificate. */
enum KeyAlgorithm {
  RSA("RSA", "SHA256withRSA", "2a864886f70d01010b"),
  ECDSA("EC", "SHA256withECDSA", "2a8648ce3d040302"),
  ED25519("EdDSA", "Ed25519", "2b6570");

  private static final String RSA_KEY = "2a864886f70d010101";
  private static final String EC_KEY = "2a8648ce3d0201";
  private static final byte[] NULL = {0x05, 0};

  /** Type of PEM blocks with a private key in PKCS#8. */
  private static final String PKCS8 = "PRIVATE KEY";

  private final String name;
  private final String signature;
  private final String signatureIdentifier;

  KeyAlgorithm(String name, String signature, String signatureIdentifier) {
    this.name = name;
    this.signature = signature;
    this.signatureIdentifier = signatureIdentifier;
  }

  /** Returns the algorithm of a key; empty if certificates with such a key are not supported. */
  static Optional<KeyAlgorithm> of(PublicKey key) {
    return Stream.of(values())
        .filter(algorithm -> algorithm.name.equals(key.getAlgorithm()))
        .findFirst();
  }

  /** Returns the JDK's name for keys of this algorithm. */
  String jdkName() {
    return name;
  }

  /** Returns true if a PEM block has a private key in PKCS#8 or this algorithm's older format. */
  boolean isPrivateKey(PemBlock block) {
    return block.type().equals(PKCS8) || block.type().equals(name + " " + PKCS8);
  }

  /**
   * Returns a private key in PKCS#8.
   *
   * @param block block with a private key. As in Go, its content tells the format, not its type
   * @param curve curve of an ECDSA key; null for other keys
   */
  byte[] pkcs8(PemBlock block, @Nullable ECParameterSpec curve)
      throws GeneralSecurityException, IOException {
    // Only in PKCS#8 the version is followed by a sequence, which names the algorithm.
    List<byte[]> parts = Der.parts(block.content());
    return parts.size() > 1 && parts.get(1)[0] == Der.SEQUENCE
        ? block.content()
        : Der.sequence(
            Der.integer(BigInteger.ZERO),
            keyIdentifier(curve),
            Der.value(Der.OCTET_STRING, block.content()));
  }

  /** Returns the identifier of signatures by such a key, as it is in certificates. */
  byte[] signatureIdentifier() {
    byte[] identifier = Der.identifier(signatureIdentifier);
    return this == RSA ? Der.sequence(identifier, NULL) : Der.sequence(identifier);
  }

  /**
   * Returns the identifier of a key, which PKCS#8 contains and the older formats do not.
   *
   * @param curve curve of an ECDSA key; null for other keys
   */
  byte[] keyIdentifier(@Nullable ECParameterSpec curve)
      throws GeneralSecurityException, IOException {
    if (curve == null) {
      return Der.sequence(Der.identifier(RSA_KEY), NULL);
    }
    AlgorithmParameters parameters = AlgorithmParameters.getInstance(name);
    parameters.init(curve);
    return Der.sequence(Der.identifier(EC_KEY), parameters.getEncoded());
  }

  /** Returns true if an encoded public key is for ECDSA, and has no name for its curve. */
  static boolean spellsCurveOut(byte[] publicKey) throws IOException {
    List<byte[]> parts = Der.parts(publicKey);
    List<byte[]> algorithm = parts.isEmpty() ? List.of() : Der.parts(parts.getFirst());
    return algorithm.size() == 2
        && Arrays.equals(algorithm.getFirst(), Der.identifier(EC_KEY))
        && algorithm.get(1)[0] == Der.SEQUENCE;
  }

  /** Returns the curve of an ECDSA key; null for other keys. */
  static @Nullable ECParameterSpec curve(PublicKey key) {
    return key instanceof ECPublicKey ec ? ec.getParams() : null;
  }

  /** Returns a signature of a message. */
  byte[] sign(PrivateKey key, byte[] message) throws GeneralSecurityException {
    Signature signer = Signature.getInstance(signature);
    signer.initSign(key);
    signer.update(message);
    return signer.sign();
  }

  /** Returns true if a private and a public key belong together. */
  boolean fit(PrivateKey secret, PublicKey key) throws GeneralSecurityException {
    byte[] message = key.getEncoded();
    Signature verifier = Signature.getInstance(signature);
    verifier.initVerify(key);
    verifier.update(message);
    return verifier.verify(sign(secret, message));
  }
}

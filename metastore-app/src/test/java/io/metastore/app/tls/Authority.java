package io.metastore.app.tls;

import io.metastore.core.tls.CertificateRequest;
import io.metastore.core.tls.CertificateRequest.Usage;
import io.metastore.core.tls.CertifiedKey;
import io.metastore.core.tls.KeyFiles;
import io.metastore.support.RevocationList;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Authority that issues certificates into files of a folder. */
public final class Authority {
  private static final int RSA_BITS = 2048;

  /** Long enough that the server does not warn of the end. */
  private static final Duration VALIDITY = Duration.ofDays(40);

  private final Path folder;
  private final CertifiedKey own;
  private final KeyFiles files;

  /** Creates an authority, with its files in a folder. */
  public Authority(Path folder, String name) throws IOException {
    this.folder = folder;
    this.own =
        CertifiedKey.selfSigned(
            CertifiedKey.newKey(),
            CertificateRequest.of(name, List.of(), Set.of(Usage.AUTHORITY), VALIDITY));
    this.files = files(name);
    own.write(files);
  }

  private KeyFiles files(String name) {
    return new KeyFiles(folder.resolve(name + ".crt"), folder.resolve(name + ".key"));
  }

  /** Returns the file with the certificate of this authority. */
  public Path certificate() {
    return files.certificate();
  }

  /** Returns a key of any algorithm of the JDK. */
  static KeyPair key(String algorithm) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    if (algorithm.equals("RSA")) {
      generator.initialize(RSA_BITS);
    }
    return generator.generateKeyPair();
  }

  static CertificateRequest request(String name, Usage usage) {
    return CertificateRequest.of(name, List.of("127.0.0.1", "localhost"), Set.of(usage), VALIDITY);
  }

  /** Issues a certificate into files with its name. */
  public KeyFiles issue(KeyPair key, CertificateRequest request) throws IOException {
    KeyFiles issued = files(request.name());
    own.issue(key, request).write(issued);
    return issued;
  }

  /** Issues a certificate for a client. */
  public KeyFiles client(String name) throws IOException {
    return issue(CertifiedKey.newKey(), request(name, Usage.CLIENT));
  }

  /** Issues a certificate for both sides of a connection, valid for loopback and more hosts. */
  public KeyFiles member(String name, String... hosts) throws IOException {
    List<String> names = new ArrayList<>(List.of("127.0.0.1", "localhost"));
    names.addAll(List.of(hosts));
    return issue(
        CertifiedKey.newKey(),
        CertificateRequest.of(name, names, Set.of(Usage.SERVER, Usage.CLIENT), VALIDITY));
  }

  /** Reads a certificate. */
  static X509Certificate read(Path file) throws IOException, GeneralSecurityException {
    try (InputStream in = Files.newInputStream(file)) {
      return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
    }
  }

  /** Writes the list of revoked certificates. */
  void revoke(Path list, KeyFiles... revoked) throws IOException, GeneralSecurityException {
    X509Certificate[] certificates = new X509Certificate[revoked.length];
    for (int i = 0; i < revoked.length; i++) {
      certificates[i] = read(revoked[i].certificate());
    }
    Path written = folder.resolve("revoked.new");
    Files.write(written, RevocationList.of(own.certificate(), own.key(), certificates));
    Files.move(written, list, StandardCopyOption.REPLACE_EXISTING);
  }
}

package io.metastore.junit;

import io.metastore.api.TlsSource;
import io.metastore.api.hooks.HookedMemberProvider.Certificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Certificates of a {@link TestStore} with TLS, for clients of any kind. All files are PEM files
 * and are deleted with the store. Thread-safe.
 */
public final class TestCertificates {
  /** User whose name is in the certificate of the clients. */
  private static final String USER = "root";

  private final Path folder;
  private final Certificates files;

  private TestCertificates(Path folder, Certificates files) {
    this.folder = folder;
    this.files = files;
  }

  /** Makes certificates in a new folder. */
  static TestCertificates create(Path parent) {
    try {
      Path folder = Files.createTempDirectory(parent, "metastore-junit-tls-");
      return new TestCertificates(folder, InstalledHooks.find().createCertificates(folder, USER));
    } catch (IOException e) {
      throw new IllegalStateException("no certificates in " + parent, e);
    }
  }

  /** Returns the file of the authority that clients must trust. */
  public Path authority() {
    return files.client().authorities().orElseThrow();
  }

  /** Returns the file of the certificate that clients must have. */
  public Path certificate() {
    return files.client().certificate();
  }

  /** Returns the file of the certificate's key. */
  public Path key() {
    return files.client().key();
  }

  TlsSource ofMembers() {
    return files.member();
  }

  TlsSource ofClients() {
    return files.client();
  }

  void delete() {
    TestMember.delete(folder);
  }
}

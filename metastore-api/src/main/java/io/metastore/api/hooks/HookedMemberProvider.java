package io.metastore.api.hooks;

import io.metastore.api.EmbeddedSetup;
import io.metastore.api.TlsSource;
import java.io.IOException;
import java.nio.file.Path;

/** Service that opens members for tests, found by {@link java.util.ServiceLoader}. Thread-safe. */
public interface HookedMemberProvider {
  /**
   * Certificates of one authority.
   *
   * @param member files for all members on this machine
   * @param client files for their clients
   */
  record Certificates(TlsSource.Pem member, TlsSource.Pem client) {}

  /**
   * Opens a member.
   *
   * @throws io.metastore.api.error.RefusedException if it cannot be opened; nothing is left running
   */
  HookedMember open(EmbeddedSetup setup);

  /**
   * Writes new certificates into a folder.
   *
   * @param user name in the certificate of the clients
   */
  Certificates createCertificates(Path folder, String user) throws IOException;
}

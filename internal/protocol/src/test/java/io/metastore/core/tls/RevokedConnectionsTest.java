package io.metastore.core.tls;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test of open connections whose certificates are revoked. */
final class RevokedConnectionsTest {
  @TempDir private Path folder;

  /** Connection that only remembers whether it is open. */
  private static final class Connection implements TlsConnection {
    private boolean open = true;

    @Override
    public boolean isOpen() {
      return open;
    }

    @Override
    public void end() {
      open = false;
    }
  }

  @Test
  void onlyConnectionsWithARevokedCertificateEnd() throws Exception {
    TestFiles files = new TestFiles(folder);
    CertifiedKey authority = TestFiles.authority("authority");
    CertifiedKey good = TestFiles.member(authority, "good");
    CertifiedKey stolen = TestFiles.member(authority, "stolen");
    TrustOptions trust =
        new TrustOptions(
            TrustOptions.Verified.BOTH,
            Optional.of(files.trust(authority)),
            Optional.of(files.revocations(authority)),
            List.of(),
            List.of());
    TlsOptions options =
        new TlsOptions(
            Optional.of(files.write("server", TestFiles.member(authority, "server"))),
            Optional.empty(),
            trust,
            ProtocolOptions.DEFAULT);
    try (TlsCredentials port = TlsCredentials.load("tests", options, InstantSource.system())) {
      Connection kept = new Connection();
      Connection ended = new Connection();
      port.endWhenRevoked(List.of(good.certificate()), kept);
      port.endWhenRevoked(List.of(stolen.certificate()), ended);
      files.revocations(authority, stolen.certificate());
      port.follow();
      port.follow();
      assertTrue(kept.isOpen());
      assertFalse(ended.isOpen());

      Connection late = new Connection();
      port.endWhenRevoked(List.of(stolen.certificate()), late);
      assertFalse(late.isOpen(), "revoked during the handshake");
    }
  }
}

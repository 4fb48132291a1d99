package io.metastore.core.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Host names that Go's TLS takes and the JDK's refuses, such as those with an underscore. The JDK
 * finds no certificate valid for such a name, and ends a handshake in which a client asks for one
 * (SNI). Stateless.
 */
public final class ServerNames {
  private static final String IGNORED_EXTENSIONS = "jdk.tls.server.disableExtensions";

  private ServerNames() {}

  /**
   * Makes all servers of this process ignore the name that a client asks for. Ours have one
   * certificate for all names. It has no effect after the first use of TLS.
   */
  public static void ignoreRequestedNames() {
    String others = System.getProperty(IGNORED_EXTENSIONS, "");
    System.setProperty(IGNORED_EXTENSIONS, "server_name," + others.replace("\"", ""));
  }

  /** Returns the name of the server of a client's handshake, if the JDK refuses that name. */
  static Optional<String> refusedByJdk(@Nullable SSLSession handshake) {
    if (handshake == null || handshake.getPeerHost() == null) {
      return Optional.empty();
    }
    // gRPC passes such a name with its port.
    String host = handshake.getPeerHost().replaceFirst("^([^:]*):\\d+$", "$1");
    boolean refused = !host.equals(handshake.getPeerHost()) || !isTakenByJdk(host);
    return refused ? Optional.of(host) : Optional.empty();
  }

  private static boolean isTakenByJdk(String host) {
    if (CertificateNames.isAddress(host)) {
      return true;
    }
    try {
      var _ = new SNIHostName(host.replaceFirst("\\.$", ""));
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /**
   * Checks the name in place of the JDK.
   *
   * @throws CertificateException if the certificate is not valid for the host
   */
  static void check(X509Certificate certificate, String host) throws CertificateException {
    if (!CertificateNames.matches(certificate, host)) {
      throw new CertificateException(
          "No subject alternative DNS name matching " + host + " found.");
    }
  }
}

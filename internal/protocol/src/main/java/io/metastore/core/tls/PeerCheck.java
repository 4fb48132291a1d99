package io.metastore.core.tls;

import io.metastore.core.tls.AuthorityLimits.Use;
import java.net.InetAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.PKIXReason;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Check of the certificate of the other side: first by the JDK (signatures, validity, purpose and,
 * for servers, the host name), then against the revocations, the allowed names and the {@link
 * AuthorityLimits}. Thread-safe.
 */
final class PeerCheck extends X509ExtendedTrustManager {
  /** Call of the JDK's check. */
  @FunctionalInterface
  private interface JdkCheck {
    void run(X509Certificate[] chain) throws CertificateException;
  }

  private static final String NOT_TRUSTED = "was not issued by a trusted authority";

  private final X509ExtendedTrustManager jdk;
  private final List<X509CRL> revocations;
  private final TrustOptions rules;
  private final AuthorityExpiry authorities;

  PeerCheck(X509ExtendedTrustManager jdk, List<X509CRL> revocations, TrustOptions rules) {
    this(jdk, revocations, rules, AuthorityExpiry.none());
  }

  /**
   * Creates a check.
   *
   * @param jdk check of the JDK with the trusted authorities
   * @param authorities learns of each accepted certificate
   */
  PeerCheck(
      X509ExtendedTrustManager jdk,
      List<X509CRL> revocations,
      TrustOptions rules,
      AuthorityExpiry authorities) {
    this.jdk = jdk;
    this.revocations = List.copyOf(revocations);
    this.rules = rules;
    this.authorities = authorities;
  }

  private void check(X509Certificate[] chain, JdkCheck check) throws CertificateException {
    if (rules.verified() == TrustOptions.Verified.NONE) {
      return;
    }
    // A program's own trust manager need not name its authorities.
    if (rules.authorities().isPresent() && jdk.getAcceptedIssuers().length == 0) {
      throw new CertificateException(describe(chain[0]) + NOT_TRUSTED + ": all have expired");
    }
    try {
      X509Certificate[] shown = AdaptedCertificate.withoutKeyUsage(chain);
      // Only with known authorities does checkLimits find each path, and so apply each constraint.
      check.run(
          rules.authorities().isPresent()
              ? AdaptedCertificate.withoutNameConstraints(shown)
              : shown);
    } catch (CertificateException e) {
      // The JDK chooses the alert for the other side by the cause.
      throw new CertificateException(
          describe(chain[0]) + reason(e), e.getCause() == null ? e : e.getCause());
    }
    for (X509Certificate certificate : chain) {
      if (isRevoked(certificate)) {
        throw new CertificateException(describe(certificate) + "is revoked");
      }
    }
    checkNames(chain[0]);
    authorities.noteUse(List.of(chain));
  }

  /** Returns true if a certificate is refused because it is in one of the lists of revoked ones. */
  boolean isRevoked(X509Certificate certificate) {
    return rules.verified() != TrustOptions.Verified.NONE
        && revocations.stream().anyMatch(list -> list.isRevoked(certificate));
  }

  private void checkNames(X509Certificate own) throws CertificateException {
    if (!rules.allowedNames().isEmpty()
        && !rules.allowedNames().contains(CertificateNames.commonName(own).orElse(""))) {
      throw new CertificateException(
          describe(own) + "has none of the allowed common names, " + rules.allowedNames());
    }
    if (!rules.allowedHosts().isEmpty()
        && rules.allowedHosts().stream().noneMatch(host -> CertificateNames.matches(own, host))) {
      throw new CertificateException(
          describe(own) + "is for none of the allowed hosts, " + rules.allowedHosts());
    }
  }

  private void checkClient(X509Certificate[] chain, JdkCheck check) throws CertificateException {
    check(chain, check);
    checkUse(chain[0]);
    checkLimits(
        chain, rules.serversOnly() ? List.of(Use.CLIENT, Use.SERVER) : List.of(Use.CLIENT), null);
  }

  private void checkLimits(X509Certificate[] chain, List<Use> uses, @Nullable String commonHost)
      throws CertificateException {
    if (rules.verified() == TrustOptions.Verified.NONE) {
      return;
    }
    // A program's own trust manager need not name its authorities.
    String unknown = rules.authorities().isPresent() ? NOT_TRUSTED : null;
    Optional<String> refusal =
        AuthorityLimits.refusal(
            List.of(chain), List.of(jdk.getAcceptedIssuers()), uses, commonHost, unknown);
    if (refusal.isPresent()) {
      throw new CertificateException(describe(chain[0]) + refusal.get());
    }
  }

  private void checkUse(X509Certificate own) throws CertificateException {
    if (rules.serversOnly()
        && rules.verified() != TrustOptions.Verified.NONE
        && !Use.SERVER.isPermittedBy(own)) {
      throw new CertificateException(
          describe(own) + "is for clients only: its extended key usage lacks serverAuth");
    }
  }

  /** Applies the rules for a client whose certificate another trust manager has accepted. */
  void checkAccepted(X509Certificate own, InetAddress source) throws CertificateException {
    checkUse(own);
    if (rules.sourceChecked()) {
      checkSource(own, source);
    }
  }

  private void checkServer(
      X509Certificate[] chain, String authType, @Nullable SSLSession handshake, JdkCheck withHost)
      throws CertificateException {
    Optional<String> host = ServerNames.refusedByJdk(handshake);
    JdkCheck withOwnHostCheck =
        shown -> {
          jdk.checkServerTrusted(shown, authType);
          ServerNames.check(chain[0], host.orElseThrow());
        };
    check(chain, host.isEmpty() ? withHost : withOwnHostCheck);
    String called = handshake == null ? null : handshake.getPeerHost();
    checkLimits(
        chain, List.of(Use.SERVER), CertificateNames.commonHost(chain[0], called).orElse(null));
  }

  private void checkSource(X509Certificate own, InetAddress source) throws CertificateException {
    if (rules.verified() != TrustOptions.Verified.NONE && !CertificateNames.isFrom(own, source)) {
      throw new CertificateException(
          describe(own) + "does not name the host that presented it, " + source.getHostAddress());
    }
  }

  private static String describe(X509Certificate certificate) {
    return "certificate "
        + certificate.getSerialNumber().toString(16)
        + " of "
        + certificate.getSubjectX500Principal().getName()
        + " ";
  }

  private static String reason(CertificateException e) {
    Throwable root = e;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return switch (root) {
      case CertificateExpiredException expired -> "has expired";
      case CertificateNotYetValidException early -> "is not valid yet";
      case CertPathBuilderException unknown -> NOT_TRUSTED;
      case CertPathValidatorException unknown
          when unknown.getReason() == PKIXReason.NO_TRUST_ANCHOR ->
          NOT_TRUSTED;
      default -> "cannot be used: " + root.getMessage();
    };
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    checkClient(chain, shown -> jdk.checkClientTrusted(shown, authType, engine));
    if (rules.sourceChecked()) {
      checkSource(chain[0], source(engine));
    }
  }

  private static InetAddress source(SSLEngine engine) throws CertificateException {
    if (engine.getPeerHost() == null) {
      throw new IllegalStateException(
          "cannot check the client's host: the SSLEngine has no peer host");
    }
    try {
      return InetAddress.getByName(engine.getPeerHost());
    } catch (UnknownHostException e) {
      throw new CertificateException("the client has no IP address: " + engine.getPeerHost(), e);
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    checkClient(chain, shown -> jdk.checkClientTrusted(shown, authType, socket));
    if (rules.sourceChecked()) {
      checkSource(chain[0], socket.getInetAddress());
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    if (rules.sourceChecked()) {
      throw new IllegalStateException("cannot check the client's host without a socket");
    }
    checkClient(chain, shown -> jdk.checkClientTrusted(shown, authType));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    checkServer(
        chain,
        authType,
        engine.getHandshakeSession(),
        shown -> jdk.checkServerTrusted(shown, authType, engine));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    checkServer(
        chain,
        authType,
        socket instanceof SSLSocket secured ? secured.getHandshakeSession() : null,
        shown -> jdk.checkServerTrusted(shown, authType, socket));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    checkServer(chain, authType, null, shown -> jdk.checkServerTrusted(shown, authType));
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return jdk.getAcceptedIssuers();
  }
}

package io.metastore.core.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Checked certificates, keys and authorities. Immutable.
 *
 * @param context factory of connections
 * @param check check of the certificate of the other side
 * @param expiries end of the validity of each certificate of this process, by file
 * @param authorityExpiry knows which of the trusted authorities are in use
 * @param trustChange time at which a trusted authority expires, so that the files must be read anew
 * @param flaws what is wrong with the files although they can be used
 */
record TlsMaterial(
    SSLContext context,
    PeerCheck check,
    Map<Path, Instant> expiries,
    AuthorityExpiry authorityExpiry,
    Instant trustChange,
    Flaws flaws) {
  /**
   * Time in which a client can connect again without a new check of its certificate. So one that
   * expires is refused after this time at most.
   */
  private static final int RESUMPTION_SECONDS_MAX = 600;

  /**
   * Checks the contents of the files.
   *
   * @throws TlsException if one cannot be used
   */
  static TlsMaterial of(TlsOptions options, FileContents contents, Instant now)
      throws TlsException {
    Map<Path, Instant> expiries = new TreeMap<>();
    Flaws flaws = new Flaws();
    OwnKeys keys = OwnKeys.none();
    List<List<X509Certificate>> own = List.of();
    if (options.identity().isPresent()) {
      OwnCertificate server = OwnCertificate.read(options.identity().get(), contents, now, flaws);
      OwnCertificate client = server;
      if (options.clientIdentity().isPresent()) {
        client = OwnCertificate.read(options.clientIdentity().get(), contents, now, flaws);
      }
      expiries.put(client.file(), client.expiry());
      expiries.put(server.file(), server.expiry());
      own = List.of(server.chain(), client.chain());
      keys = OwnKeys.of(server, client);
      X509Certificate shown = server.chain().getFirst();
      // The names of an adapted certificate are unknown.
      if (!(shown instanceof AdaptedCertificate) && CertificateNames.namesNoHost(shown)) {
        flaws.slight(
            server.file(),
            "has no subject alternative name, so etcd and its clients refuse it for every"
                + " host; issue it with the hosts of the advertised URLs");
      }
    }
    TrustOptions trust = options.trust();
    List<X509Certificate> authorities = List.of();
    AuthorityExpiry authorityExpiry = AuthorityExpiry.none();
    if (trust.authorities().isPresent()) {
      Path file = trust.authorities().get();
      List<X509Certificate> listed = Certificates.readAuthorities(file, contents, flaws);
      authorities = unexpired(file, listed, now, flaws);
      authorityExpiry = new AuthorityExpiry(file, listed, own);
    }
    List<X509CRL> revocations = List.of();
    if (trust.revocations().isPresent()) {
      revocations = Certificates.readRevocations(trust.revocations().get(), contents);
    }
    boolean usesOwnList =
        trust.authorities().isPresent() || trust.verified() == TrustOptions.Verified.NONE;
    try {
      PeerCheck check =
          new PeerCheck(
              jdkCheck(usesOwnList ? authorities : null), revocations, trust, authorityExpiry);
      return new TlsMaterial(
          new ConfinedContext(context(keys, check)),
          check,
          expiries,
          authorityExpiry,
          Certificates.earliestExpiry(authorities),
          flaws);
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("the JDK lacks a part of TLS", e);
    }
  }

  static SSLContext context(KeyManager keys, PeerCheck check) throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(new KeyManager[] {keys}, new TrustManager[] {check}, null);
    context.getServerSessionContext().setSessionTimeout(RESUMPTION_SECONDS_MAX);
    return context;
  }

  /** Returns the authorities in a file that have not expired. */
  private static List<X509Certificate> unexpired(
      Path file, List<X509Certificate> listed, Instant now, Flaws flaws) throws TlsException {
    List<X509Certificate> valid =
        listed.stream()
            .filter(authority -> authority.getNotAfter().toInstant().isAfter(now))
            .toList();
    if (valid.isEmpty()) {
      flaws.serious(new TlsException(file, "every certificate in it has expired"));
    }
    return valid;
  }

  private static KeyStore store(List<X509Certificate> authorities)
      throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    for (X509Certificate authority : authorities) {
      store.setCertificateEntry(String.valueOf(store.size()), authority);
    }
    return store;
  }

  /** Returns the JDK's check, with the authorities that the JDK trusts if there is no list. */
  static X509ExtendedTrustManager jdkCheck(@Nullable List<X509Certificate> authorities)
      throws GeneralSecurityException, IOException {
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    if (authorities == null || authorities.isEmpty()) {
      factory.init(authorities == null ? null : store(authorities));
    } else {
      PKIXBuilderParameters rules = new PKIXBuilderParameters(store(authorities), null);
      rules.setRevocationEnabled(false); // PeerCheck has the lists
      rules.setPolicyQualifiersRejected(false); // as in Go
      factory.init(new CertPathTrustManagerParameters(rules));
    }
    for (TrustManager manager : factory.getTrustManagers()) {
      if (manager instanceof X509ExtendedTrustManager found) {
        return found;
      }
    }
    throw new GeneralSecurityException("no check of certificates");
  }
}

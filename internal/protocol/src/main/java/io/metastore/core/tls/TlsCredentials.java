package io.metastore.core.tls;

import io.metastore.core.task.TaskScope;
import io.metastore.protocol.Diagnosis;
import io.metastore.protocol.logging.LogLine;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Certificates, keys and trusted authorities for the TLS connections of one port or client. They
 * follow their files, or the source that a program gives. Thread-safe; must be closed once.
 */
public final class TlsCredentials implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TlsCredentials.class);

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** Time before the end of a certificate from which there is a warning, once a day. */
  private static final Duration WARNING_TIME = Duration.ofDays(30);

  private final String purpose;
  private final TlsOptions options;
  private final InstantSource clock;
  private final TaskScope tasks;
  private final OpenConnections connections = new OpenConnections();
  private volatile TlsMaterial material;

  // The following fields belong to the task that reads the files.
  private FileContents used;
  private FileContents judged;
  private FileContents last;
  private @Nullable GivenKeys given;
  private Instant nextWarning = Instant.MIN;
  private boolean serves;

  private TlsCredentials(
      String purpose,
      TlsOptions options,
      InstantSource clock,
      FileContents contents,
      TlsMaterial material) {
    this.purpose = purpose;
    this.options = options;
    this.clock = clock;
    this.used = contents;
    this.judged = contents;
    this.last = contents;
    this.material = material;
    this.tasks = TaskScope.open("tls-" + purpose);
  }

  /**
   * Reads and checks the files, and follows them until {@link #close}.
   *
   * @param purpose who is at the other end, for the log: {@code clients} or {@code peers}
   * @throws TlsException if a file cannot be used
   */
  public static TlsCredentials open(String purpose, TlsOptions options) throws TlsException {
    TlsCredentials opened = load(purpose, options, InstantSource.system());
    try {
      opened.material.flaws().requireNoneBut(new Flaws());
    } catch (TlsException e) {
      opened.close();
      throw e;
    }
    return opened.followed();
  }

  /**
   * Like {@link #open}, but only warns of files with which etcd starts too, such as an expired
   * certificate.
   *
   * @throws TlsException if a file cannot be used
   */
  public static TlsCredentials openForServer(String purpose, TlsOptions options)
      throws TlsException {
    TlsCredentials opened = load(purpose, options, InstantSource.system());
    opened.serves = true;
    opened.warnOfFlaws(new Flaws());
    return opened.followed();
  }

  private TlsCredentials followed() {
    warnOfExpiry();
    tasks.forkEvery("files", INTERVAL, this::follow);
    return this;
  }

  /** Reads and checks the files once. The caller calls {@link #follow}. */
  static TlsCredentials load(String purpose, TlsOptions options, InstantSource clock)
      throws TlsException {
    FileContents contents = FileContents.read(options.files());
    GivenKeys given = options.source().map(GivenKeys::read).orElse(null);
    TlsMaterial material =
        given == null
            ? TlsMaterial.of(options, contents, clock.instant())
            : given.material(options.trust());
    TlsCredentials loaded = new TlsCredentials(purpose, options, clock, contents, material);
    loaded.given = given;
    return loaded;
  }

  /** Reads the files, and uses them if they have changed since the last but one time. */
  void follow() {
    options.source().map(GivenKeys::read).ifPresentOrElse(this::follow, this::followFiles);
  }

  private void follow(GivenKeys found) {
    if (found.equals(given)) {
      return;
    }
    given = found;
    try {
      material = found.material(options.trust());
      LogLine.info(LOG)
          .addKeyValue("for", purpose)
          .log("keys for TLS have changed, new connections use them");
    } catch (TlsException e) {
      LogLine.error(LOG)
          .addKeyValue("for", purpose)
          .addKeyValue("because", e.getMessage())
          .log("keys for TLS have changed and cannot be used, going on with the earlier ones");
    }
  }

  private void followFiles() {
    FileContents found = FileContents.read(options.files());
    boolean settled = found.equals(last);
    last = found;
    if (settled && !found.equals(judged)) {
      judged = found;
      use(found);
    }
    if (!clock.instant().isBefore(material.trustChange())) {
      use(used);
    }
    warnOfExpiry();
  }

  private void use(FileContents contents) {
    try {
      TlsMaterial next = TlsMaterial.of(options, contents, clock.instant());
      Flaws known = material.flaws();
      if (!contents.equals(used)) {
        // Unlike at the start, there are better files to go on with.
        next.flaws().requireNoneBut(known);
      }
      used = contents;
      next.authorityExpiry().inherit(material.authorityExpiry());
      material = next;
      warnOfFlaws(known);
      nextWarning = Instant.MIN;
      LogLine.info(LOG)
          .addKeyValue("for", purpose)
          .addKeyValue("expiries", material.expiries())
          .log("files for TLS have changed, new connections use them");
      endRevoked();
    } catch (TlsException e) {
      LogLine.error(LOG)
          .addKeyValue("for", purpose)
          .addKeyValue("because", e.getMessage())
          .log("files for TLS have changed and cannot be used, going on with the earlier ones");
    }
  }

  private void warnOfFlaws(Flaws known) {
    for (String flaw : material.flaws().all()) {
      if (!known.all().contains(flaw)) {
        LogLine.warn(LOG)
            .addKeyValue("for", purpose)
            .addKeyValue("because", flaw)
            .log(
                "a file for TLS has a flaw and is used anyway; replace the file, or connections"
                    + " may fail");
      }
    }
  }

  private void endRevoked() {
    int ended = connections.endRevoked(material.check()::isRevoked);
    if (ended > 0) {
      LogLine.warn(LOG)
          .addKeyValue("for", purpose)
          .addKeyValue("connections", ended)
          .log("connections ended because their certificates were revoked");
    }
  }

  /**
   * Applies the rules for a client after its handshake. A program's own {@code SSLContext} knows
   * nothing of {@link TrustOptions#serversOnly} and {@link TrustOptions#sourceChecked}.
   *
   * @throws SSLException if the client is refused; the caller must then close the connection
   */
  public void checkClient(SSLSession session, InetAddress address) throws SSLException {
    if (options.source().isPresent()) {
      try {
        material.check().checkAccepted((X509Certificate) session.getPeerCertificates()[0], address);
      } catch (CertificateException e) {
        throw new SSLHandshakeException(e.getMessage(), e);
      }
    }
  }

  /**
   * Ends a connection when a certificate of its other side is revoked. Has no effect if the other
   * side has shown none.
   */
  public void endWhenRevoked(SSLSession session, TlsConnection connection) {
    try {
      endWhenRevoked(
          Stream.of(session.getPeerCertificates()).map(X509Certificate.class::cast).toList(),
          connection);
    } catch (SSLPeerUnverifiedException e) {
      LOG.trace("connection without a certificate", e);
    }
  }

  void endWhenRevoked(List<X509Certificate> chain, TlsConnection connection) {
    connections.add(chain, connection);
    if (chain.stream().anyMatch(material.check()::isRevoked)) {
      connection.end(); // the files have changed during the handshake
    }
  }

  private void warnOfExpiry() {
    Instant now = clock.instant();
    if (now.isBefore(nextWarning)) {
      return;
    }
    material.expiries().forEach((file, end) -> warnOfExpiry(purpose, file, end, now));
    if (serves) {
      String trusted = purpose + Diagnosis.OF_AUTHORITY;
      authorityExpiries().forEach((file, end) -> warnOfExpiry(trusted, file, end, now));
    }
  }

  private void warnOfExpiry(String use, Path file, Instant end, Instant now) {
    Duration left = Duration.between(now, end);
    if (left.compareTo(WARNING_TIME) >= 0) {
      return;
    }
    if (!nextWarning.isAfter(now)) {
      nextWarning = now.plus(Duration.ofDays(1));
    }
    if (!left.isNegative() && end.isBefore(nextWarning)) {
      nextWarning = end;
    }
    LogLine.warn(LOG)
        .addKeyValue("for", purpose)
        .addKeyValue("file", file)
        .addKeyValue("expiry", end)
        .log(
            use.equals(purpose) && !left.isNegative()
                ? "certificate expires soon, replace the file"
                : Diagnosis.expiry("this process", use, "the file", left).text());
  }

  /** Returns the factory of new connections. To be asked for each connection. */
  public SSLContext context() {
    return material.context();
  }

  /** Returns the parameters of a connection to this process. */
  public SSLParameters serverParameters() {
    SSLParameters parameters = parameters();
    parameters.setNeedClientAuth(options.trust().verified() == TrustOptions.Verified.BOTH);
    return parameters;
  }

  /**
   * Returns the parameters of a connection from this process. The engine or socket must be created
   * with the name of the host, because the server's certificate is compared with it.
   */
  public SSLParameters clientParameters() {
    SSLParameters parameters = parameters();
    if (options.trust().verified() != TrustOptions.Verified.NONE) {
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
    }
    return parameters;
  }

  private SSLParameters parameters() {
    ProtocolOptions protocols = options.protocols();
    SSLParameters parameters = new SSLParameters();
    parameters.setProtocols(protocols.versions().toArray(String[]::new));
    if (!protocols.cipherSuites().isEmpty()) {
      parameters.setCipherSuites(
          protocols.suites(context().getSupportedSSLParameters().getCipherSuites()));
    }
    return parameters;
  }

  /** Returns the end of the validity of each certificate of this process, by file. */
  public Map<Path, Instant> expiries() {
    return material.expiries();
  }

  /** Returns the end of the validity of the trusted authority that matters next, by its file. */
  public Map<Path, Instant> authorityExpiries() {
    return material.authorityExpiry().next(clock.instant());
  }

  /** Stops reading the files. Connections are not affected. */
  @Override
  public void close() {
    tasks.close();
  }
}

package io.metastore.app.port;

import io.metastore.app.http.Disconnection;
import io.metastore.core.task.ThreadPool;
import io.metastore.core.tls.CertificateNames;
import io.metastore.core.tls.TlsConnection;
import io.metastore.core.tls.TlsCredentials;
import io.metastore.protocol.logging.LogLine;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.nio.channels.ClosedChannelException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS of the ports for clients and metrics. Thread-safe. To be closed once, after the ports.
 *
 * <p>The signatures of handshakes are made on threads of their own. An event loop that made them
 * would let all its other connections wait, and clients can begin any number of handshakes.
 */
public final class PortSecurity implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PortSecurity.class);

  /** The same as in etcd. */
  private static final Duration HANDSHAKE_TIME_MAX = Duration.ofSeconds(10);

  /** Maximum number of waiting handshakes. Further connections are closed. */
  private static final int WAITING_MAX = 1 << 14;

  /**
   * Protocols by preference. A proxy that offers both sends gRPC over the one that is chosen, and
   * gRPC needs HTTP/2.
   */
  private static final String[] PROTOCOLS = {"h2", "http/1.1"};

  private final TlsCredentials credentials;
  private final boolean identifiesUsers;
  private final ExecutorService handshakes;

  /**
   * Creates the TLS of a server.
   *
   * @param credentials certificates and rules; closed together with this object
   * @param identifiesUsers true if a certificate names the user of its client
   */
  public PortSecurity(TlsCredentials credentials, boolean identifiesUsers) {
    this.credentials = credentials;
    this.identifiesUsers = identifiesUsers;
    // Platform threads, because a handshake takes the processor for long.
    this.handshakes =
        new ThreadPool("tls-handshake", Runtime.getRuntime().availableProcessors(), WAITING_MAX);
  }

  /** Returns the handler that encrypts a connection. It uses the newest certificates. */
  SslHandler handler(Channel connection) {
    SSLEngine engine = credentials.context().createSSLEngine();
    engine.setUseClientMode(false);
    SSLParameters parameters = credentials.serverParameters();
    parameters.setApplicationProtocols(PROTOCOLS);
    engine.setSSLParameters(parameters);
    SslHandler handler = new SslHandler(engine, handshakes);
    handler.setHandshakeTimeoutMillis(HANDSHAKE_TIME_MAX.toMillis());
    handler
        .handshakeFuture()
        .addListener(
            handshake -> {
              // A client that disconnects has seen an alert at most, such as health probes do.
              if (handshake.isSuccess()) {
                credentials.endWhenRevoked(engine.getSession(), new OpenChannel(connection));
              } else if (!(handshake.cause() instanceof ClosedChannelException)) {
                warn(connection, handshake.cause());
              }
            });
    return handler;
  }

  /** Connection of a client. */
  private record OpenChannel(Channel channel) implements TlsConnection {
    @Override
    public boolean isOpen() {
      return channel.isOpen();
    }

    @Override
    public void end() {
      Disconnection.close(channel);
    }
  }

  private static void warn(Channel connection, Throwable cause) {
    LogLine.warn(LOG)
        .addKeyValue("client", connection.remoteAddress())
        .addKeyValue("because", cause.getMessage())
        .log("no TLS connection with a client");
  }

  /** Returns the user that the certificate of a client names; empty if there is none. */
  Optional<String> user(SSLSession session) {
    try {
      return identifiesUsers
          ? CertificateNames.commonName((X509Certificate) session.getPeerCertificates()[0])
          : Optional.empty();
    } catch (SSLPeerUnverifiedException e) {
      return Optional.empty(); // the client has no certificate
    }
  }

  @Override
  public void close() {
    handshakes.shutdownNow();
    credentials.close();
  }
}

package io.metastore.client;

import io.metastore.api.ConnectOptions;
import io.metastore.core.tls.ClientTls;
import io.metastore.core.tls.TlsCredentials;
import io.metastore.core.tls.TlsException;
import io.metastore.core.tls.TlsOptions;
import io.metastore.core.tls.TrustOptions;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * TLS of a client's connections. Each new one uses the newest certificates, so that a program that
 * runs for months outlives them. Thread-safe; must be closed once.
 */
@SuppressWarnings(
    "deprecation") // Netty's own method returns a type that is deprecated for its users
final class NewestSslContext extends SslContext implements AutoCloseable {
  private static final ApplicationProtocolConfig HTTP_2 =
      new ApplicationProtocolConfig(
          Protocol.ALPN,
          SelectorFailureBehavior.NO_ADVERTISE,
          SelectedListenerFailureBehavior.ACCEPT,
          "h2");

  private final TlsCredentials credentials;

  private NewestSslContext(TlsCredentials credentials) {
    this.credentials = credentials;
  }

  /**
   * Reads the files, and follows them until {@link #close}.
   *
   * @throws TlsException if one cannot be used
   */
  static NewestSslContext open(ConnectOptions connection) throws TlsException {
    TlsOptions options =
        connection
            .tls()
            .map(source -> TlsOptions.of(source, TrustOptions.Verified.SERVER))
            .orElseGet(
                () -> TlsOptions.ofClient(new ClientTls.Files(Optional.empty(), Optional.empty())));
    return new NewestSslContext(TlsCredentials.open("servers", options));
  }

  private SslContext newest() {
    return new JdkSslContext(
        credentials.context(),
        true,
        null,
        IdentityCipherSuiteFilter.INSTANCE,
        HTTP_2,
        ClientAuth.NONE,
        null,
        false);
  }

  @Override
  public boolean isClient() {
    return true;
  }

  @Override
  public List<String> cipherSuites() {
    return newest().cipherSuites();
  }

  @Override
  public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return newest().applicationProtocolNegotiator();
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator buffers) {
    return newest().newEngine(buffers);
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator buffers, String host, int port) {
    return newest().newEngine(buffers, host, port);
  }

  @Override
  public SSLSessionContext sessionContext() {
    return newest().sessionContext();
  }

  @Override
  public void close() {
    credentials.close();
  }
}

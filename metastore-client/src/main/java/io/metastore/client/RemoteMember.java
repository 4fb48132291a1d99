package io.metastore.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettySslContextChannelCredentials;
import io.grpc.stub.ClientCalls;
import io.metastore.api.ConnectOptions;
import io.metastore.api.net.HostPort;
import io.metastore.core.message.AuthenticateRequest;
import io.metastore.core.tls.ClientTls;
import io.metastore.core.tls.KeyFiles;
import io.metastore.core.tls.TlsException;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import java.io.IOException;
import java.net.URI;
import java.util.concurrent.TimeUnit;

/**
 * Running member of MetaStore or etcd to which a command connects. Immutable.
 *
 * @param endpoint client URL of the member
 * @param options certificates, user and timeout; their endpoints are not used
 */
public record RemoteMember(URI endpoint, ConnectOptions options) {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private static final ApplicationProtocolConfig HTTP_2 =
      new ApplicationProtocolConfig(
          ApplicationProtocolConfig.Protocol.ALPN,
          ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
          ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
          "h2");

  /**
   * Returns a connection that is not built yet.
   *
   * @throws IOException if a file for TLS cannot be used
   */
  @SuppressWarnings("deprecation") // The successor of the factory is a registry for the process.
  public NettyChannelBuilder connection() throws IOException {
    HostPort server = HostPort.of(endpoint);
    return endpoint.getHost() != null
        ? NettyChannelBuilder.forAddress(endpoint.getHost(), server.port(), credentials())
        : NettyChannelBuilder.forTarget("dns:///" + server, credentials())
            .nameResolverFactory(HostLookup.of(server));
  }

  private ChannelCredentials credentials() throws IOException {
    if (!endpoint.getScheme().equals("https")) {
      return InsecureChannelCredentials.create();
    }
    try {
      ClientTls tls =
          ClientTls.read(
              new ClientTls.Files(
                  options.tls().trusted(),
                  options.tls().identity().map(own -> new KeyFiles(own.certificate(), own.key()))));
      return NettySslContextChannelCredentials.create(
          new JdkSslContext(
              tls.context(),
              true,
              null,
              IdentityCipherSuiteFilter.INSTANCE,
              HTTP_2,
              ClientAuth.NONE,
              null,
              false));
    } catch (TlsException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Logs in. Returns the headers of further calls, which are empty without a user.
   *
   * @throws StatusRuntimeException if the member cannot be reached or refuses
   */
  public Metadata logIn(Channel connection) {
    Metadata headers = new Metadata();
    options
        .user()
        .ifPresent(
            user ->
                headers.put(
                    TOKEN,
                    ClientCalls.blockingUnaryCall(
                            connection,
                            EtcdMethods.AUTHENTICATE,
                            CallOptions.DEFAULT.withDeadlineAfter(
                                options.requestTimeout().toMillis(), TimeUnit.MILLISECONDS),
                            AuthenticateRequest.newBuilder()
                                .setName(user.name())
                                .setPassword(user.password())
                                .build())
                        .getToken()));
    return headers;
  }

  /** Returns the reason of a failure in one line, that of the connection if there was none. */
  public static String reason(Status status) {
    Throwable cause = status.getCause();
    while (cause != null && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause == null || cause.getMessage() == null
        ? status.getCode() + " " + status.getDescription()
        : cause.getMessage();
  }
}

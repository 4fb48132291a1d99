package io.metastore.bench.client;

import io.grpc.Attributes;
import io.grpc.ChannelCredentials;
import io.grpc.Codec;
import io.grpc.DecompressorRegistry;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettySslContextChannelCredentials;
import io.metastore.api.ConnectOptions;
import io.metastore.api.error.ErrorCode;
import io.metastore.core.message.AuthenticateRequest;
import io.metastore.core.message.AuthenticateResponse;
import io.metastore.core.tls.ClientTls;
import io.metastore.protocol.text.PasswordFlaws;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Connections of a run, distributed over the endpoints in turn, on a few event loops. */
public final class ConnectionPool implements AutoCloseable {
  /** Large enough never to slow a server down. A fixed window also needs no pings to size it. */
  private static final int WINDOW_BYTES = 1 << 30;

  private static final DecompressorRegistry NO_COMPRESSION =
      DecompressorRegistry.emptyInstance().with(Codec.Identity.NONE, false);

  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private final EventLoopGroup loops;
  private final List<Connection> connections = new ArrayList<>();

  // Set before the first measured call; empty without a login.
  private volatile String token = "";

  private ConnectionPool(int threads) {
    loops = new MultiThreadIoEventLoopGroup(threads, NioIoHandler.newFactory());
  }

  /**
   * Servers to connect to.
   *
   * @param tls certificates; needed if an endpoint is secure
   * @param user logs in once, before the run
   * @param sources local addresses that the connections use in turn; empty to leave that open
   */
  public record Servers(
      List<ServerAddress> endpoints,
      Optional<ClientTls> tls,
      Optional<ConnectOptions.User> user,
      List<InetAddress> sources) {}

  /**
   * Opens all connections and waits until each is ready.
   *
   * @throws IOException if an endpoint cannot be reached; the message names it and the reason
   */
  public static ConnectionPool open(Servers servers, int count, int threads, Duration timeout)
      throws IOException, InterruptedException {
    ConnectionPool pool = new ConnectionPool(threads);
    List<ServerAddress> endpoints = servers.endpoints();
    boolean opened = false;
    try {
      List<CompletableFuture<Void>> ready = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        ready.add(pool.add(endpoints.get(i % endpoints.size()), servers));
      }
      long deadline = System.nanoTime() + timeout.toNanos();
      for (int i = 0; i < count; i++) {
        await(ready.get(i), "cannot connect to " + endpoints.get(i % endpoints.size()), deadline);
      }
      if (servers.user().isPresent()) {
        pool.logIn(servers.user().get(), System.nanoTime() + timeout.toNanos());
      }
      opened = true;
      return pool;
    } finally {
      if (!opened) {
        pool.close();
      }
    }
  }

  private void logIn(ConnectOptions.User user, long deadlineNanos)
      throws IOException, InterruptedException {
    AuthenticateRequest request =
        AuthenticateRequest.newBuilder().setName(user.name()).setPassword(user.password()).build();
    var answer = connections.getFirst().ask(EtcdMethod.AUTHENTICATE, request.toByteArray());
    try {
      byte[] encoded = await(answer, "cannot log in as " + user.name(), deadlineNanos);
      token = AuthenticateResponse.parseFrom(encoded).getToken();
    } catch (IOException e) {
      if (String.valueOf(e.getMessage()).endsWith(ErrorCode.AUTH_FAILED.text())) {
        throw new IOException(e.getMessage() + PasswordFlaws.hint(user.password()), e);
      }
      if (!String.valueOf(e.getMessage()).endsWith(ErrorCode.AUTH_NOT_ENABLED.text())) {
        throw e;
      }
    }
  }

  private Metadata headers() {
    Metadata headers = new Metadata();
    if (!token.isEmpty()) {
      headers.put(TOKEN, token);
    }
    return headers;
  }

  private CompletableFuture<Void> add(ServerAddress endpoint, Servers servers) {
    InetSocketAddress address = new InetSocketAddress(endpoint.host(), endpoint.port());
    if (address.isUnresolved()) {
      return CompletableFuture.failedFuture(new IOException("unknown host"));
    }
    ChannelCredentials credentials =
        endpoint.secure()
            ? credentials(servers.tls().orElseThrow())
            : InsecureChannelCredentials.create();
    // Without a port the JDK resumes no session of TLS, and neither does etcd's Go client.
    String authority =
        endpoint.secure() ? endpoint.toString().replaceFirst(":\\d+$", "") : endpoint.toString();
    EventLoop loop = loops.next();
    List<InetAddress> sources = servers.sources();
    InetSocketAddress source =
        sources.isEmpty()
            ? null
            : new InetSocketAddress(sources.get(connections.size() % sources.size()), 0);
    Connection connection =
        new Connection(
            () -> channel(source, address, authority, credentials, loop), this::headers, loop);
    connections.add(connection);
    CompletableFuture<Void> ready = new CompletableFuture<>();
    connection.connect(ready);
    return ready;
  }

  private ManagedChannel channel(
      @Nullable InetSocketAddress source,
      InetSocketAddress address,
      String authority,
      ChannelCredentials credentials,
      EventLoop loop) {
    return NettyChannelBuilder.forAddress(address, credentials)
        .localSocketPicker(
            new NettyChannelBuilder.LocalSocketPicker() {
              @Override
              public @Nullable SocketAddress createSocketAddress(
                  SocketAddress remote, Attributes attributes) {
                return source;
              }
            })
        .overrideAuthority(authority)
        .channelType(NioSocketChannel.class)
        .eventLoopGroup(loop)
        .directExecutor()
        .disableRetry()
        .decompressorRegistry(NO_COMPRESSION)
        .flowControlWindow(WINDOW_BYTES)
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .build();
  }

  private static ChannelCredentials credentials(ClientTls tls) {
    ApplicationProtocolConfig http2 =
        new ApplicationProtocolConfig(
            Protocol.ALPN,
            SelectorFailureBehavior.NO_ADVERTISE,
            SelectedListenerFailureBehavior.ACCEPT,
            "h2");
    return NettySslContextChannelCredentials.create(
        new JdkSslContext(
            tls.context(),
            /* isClient= */ true,
            null,
            IdentityCipherSuiteFilter.INSTANCE,
            http2,
            ClientAuth.NONE,
            null,
            /* startTls= */ false));
  }

  private static <T> T await(CompletableFuture<T> result, String failure, long deadlineNanos)
      throws IOException, InterruptedException {
    try {
      return result.get(Math.max(deadlineNanos - System.nanoTime(), 0), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      Throwable cause = e.getCause();
      throw new IOException(failure + ": " + (cause == null ? e : cause).getMessage(), e);
    } catch (TimeoutException e) {
      throw new IOException(failure + ": no answer in time", e);
    }
  }

  /** Returns the connections, in the order of their endpoints. */
  public List<Connection> all() {
    return connections;
  }

  /** Closes all connections. The event loops end later, in the background. */
  @Override
  public void close() {
    connections.forEach(Connection::close);
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(2);
    try {
      // A channel needs its event loop until it has ended.
      for (Connection connection : connections) {
        connection.awaitClosed(deadline - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }
}

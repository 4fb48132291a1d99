package io.metastore.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettySslContextChannelCredentials;
import io.metastore.api.ConnectOptions;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.core.task.Failures;
import io.metastore.core.tls.TlsException;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connection to a cluster: a gRPC channel for each endpoint, and their event loop. Thread-safe;
 * must be closed once.
 */
final class ClusterConnection implements AutoCloseable {
  /**
   * Interval of pings. A broken connection is noticed after this and {@link #PING_TIMEOUT}
   * together; etcd allows intervals from 5 s up.
   */
  private static final Duration PING = Duration.ofSeconds(10);

  private static final Duration PING_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration CLOSE_MAX = Duration.ofSeconds(2);

  private final ConnectionLoop loop;
  private final CallOptions callOptions = CallOptions.DEFAULT.withExecutor(this::execute);
  private final boolean alternatives;
  private final List<ManagedChannel> channels = new CopyOnWriteArrayList<>();
  private final EndpointList endpoints;
  private final EndpointFailover failover;
  private final SharedStreams streams = new SharedStreams(this);
  private final @Nullable Session session;
  private final @Nullable NewestSslContext tls;

  /** Uses of the channel that are under way, and one more until the connection closes. */
  private final Phaser activeUses = new Phaser(1);

  private volatile boolean closed;

  ClusterConnection(ConnectOptions options) {
    this(options, null);
  }

  /** Opens a connection, which goes on with the members and the user of a former one. */
  ClusterConnection(ConnectOptions options, @Nullable ClusterConnection former) {

    tls = options.endpoints().getFirst().getScheme().equals("https") ? open(options) : null;
    // One thread is enough: it only moves messages, and callers wait on their own threads.
    loop = new ConnectionLoop();
    Duration timeout = options.requestTimeout();
    Optional<UserSource> source =
        former == null ? UserSource.of(options) : former.session().map(Session::source);
    session = source.map(user -> new Session(this, user, timeout)).orElse(null);
    alternatives = options.endpoints().size() > 1 || options.followsMembers();
    endpoints = new EndpointList(this, options, former == null ? null : former.endpoints);
    failover = new EndpointFailover(this, endpoints, timeout);
    if (options.followsMembers()) {
      // The given endpoints may be gone by the time of the first call.
      execute(failover::search);
    }
  }

  /** Returns a channel that connects at its first call, and ends with the connection. */
  ManagedChannel channelTo(URI url) {
    ManagedChannel channel =
        NettyChannelBuilder.forTarget(
                EndpointResolver.target(url),
                tls == null
                    ? InsecureChannelCredentials.create()
                    : NettySslContextChannelCredentials.create(tls))
            .channelType(NioSocketChannel.class)
            .eventLoopGroup(loop)
            .directExecutor()
            .intercept(loop)
            // A server knows by this name that the client resumes a watch that the server ends.
            .userAgent("metastore-java")
            .intercept(tls == null ? List.of(new MissingTls(this::execute)) : List.of())
            // No general limit: a call that needs one sets its own.
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .keepAliveTime(PING.toMillis(), TimeUnit.MILLISECONDS)
            .keepAliveTimeout(PING_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
            .build();
    channels.removeIf(ManagedChannel::isTerminated);
    channels.add(channel);
    return channel;
  }

  private static NewestSslContext open(ConnectOptions options) {
    try {
      return NewestSslContext.open(options);
    } catch (TlsException e) {
      throw Failures.withCause(
          new RefusedException(ErrorCode.OTHER, String.valueOf(e.getMessage())), e);
    }
  }

  /** Returns the session of the configured user; empty without a user. */
  Optional<Session> session() {
    return Optional.ofNullable(session);
  }

  /** Returns the user's token without a login; {@link Session#NO_TOKEN} if there is none. */
  String knownToken() {
    return session == null ? Session.NO_TOKEN : session.knownToken();
  }

  /** Returns the URLs of the present endpoints. */
  List<URI> urls() {
    return endpoints.urls();
  }

  /** Returns true if there are several endpoints, or if more may be found. */
  boolean hasAlternatives() {
    return alternatives;
  }

  SharedStreams streams() {
    return streams;
  }

  EndpointFailover failover() {
    return failover;
  }

  /** Returns options with which each callback of a call is a task of the event loop. */
  CallOptions callOptions() {
    return callOptions;
  }

  /**
   * Runs an action on the {@link #channel()}; returns false without running it when the connection
   * is closing. Every thread except the event loop must use the channel and its calls through this
   * method: gRPC fails when it is shut down during such a use.
   */
  boolean use(Consumer<Channel> action) {
    if (activeUses.register() < 0) {
      return false;
    }
    try {
      if (closed) {
        return false;
      }
      action.accept(channel());
      return true;
    } finally {
      activeUses.arriveAndDeregister();
    }
  }

  /**
   * Returns the first endpoint's channel, on which only the thread that will close the connection
   * starts calls.
   */
  Channel channel() {
    return endpoints.first().channel();
  }

  ConnectionLoop loop() {
    return loop;
  }

  boolean isClosed() {
    return closed;
  }

  /** Schedules a task on the event loop; returns empty when the connection is closing. */
  Optional<Future<?>> schedule(Duration wait, Runnable task) {
    if (closed) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          loop.schedule(() -> loop.runNoting(task), wait.toMillis(), TimeUnit.MILLISECONDS));
    } catch (RejectedExecutionException e) {
      // The connection was closed meanwhile.
      return Optional.empty();
    }
  }

  /** Queues a task on the event loop; returns false when the event loop has ended. */
  boolean execute(Runnable task) {
    try {
      loop.execute(task);
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  @Override
  public void close() {
    closed = true;
    try {
      awaitUsers();
      channels.forEach(ManagedChannel::shutdownNow);
      long deadline = System.nanoTime() + CLOSE_MAX.toNanos();
      for (ManagedChannel channel : channels) {
        channel.awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException e) {
      channels.forEach(ManagedChannel::shutdownNow);
      Thread.currentThread().interrupt();
    }
    // Requests on the channels have failed by now; those that wait for a retry are failed here.
    execute(failover::abortAll);
    // No quiet period, as no more tasks will come.
    loop.shutdownGracefully(0, CLOSE_MAX.toMillis(), TimeUnit.MILLISECONDS)
        .awaitUninterruptibly(CLOSE_MAX.toMillis());
    if (tls != null) {
      tls.close();
    }
  }

  /**
   * Waits until no thread uses the channel; not for long, as the closing thread may be using it.
   */
  private void awaitUsers() throws InterruptedException {
    try {
      activeUses.awaitAdvanceInterruptibly(
          activeUses.arriveAndDeregister(), CLOSE_MAX.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      // The channel is shut down all the same.
    }
  }
}

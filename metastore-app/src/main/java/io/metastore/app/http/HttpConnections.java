package io.metastore.app.http;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryPool;
import io.metastore.api.memory.MemoryShare;
import io.metastore.api.memory.Reservation;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.flow.FlowControlHandler;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import jdk.net.ExtendedSocketOptions;

/** HTTP of a port in both versions: its endpoint, limits and connections. Thread-safe. */
public final class HttpConnections {
  /** Length of the longest body that is read for endpoints that ignore it. */
  private static final int IGNORED_BODY_BYTES_MAX = 64 * 1024;

  /** Memory for the requests to such endpoints. */
  private static final int IGNORING_MEMORY_BYTES = 4 << 20;

  static final int LINE_BYTES_MAX = 8 * 1024;
  static final int HEADER_BYTES_MAX = 16 * 1024;

  /** Maximum number of parts of a response that are sent together. */
  private static final int FLUSHES_JOINED_MAX = 64;

  /** Seconds of silence after which TCP asks whether the client still exists, as in etcd. */
  private static final int SILENCE_SECONDS_MAX = 15;

  private static final ChannelOption<Integer> SILENCE =
      NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE);

  /** Time in which the next complete request must arrive, on an idle connection too. */
  private static final Duration REQUEST_ARRIVAL_MAX = Duration.ofSeconds(60);

  /** Connections with HTTP/1.1. gRPC owns those with HTTP/2. */
  private final ChannelGroup channels;

  private final Endpoint root;
  private final int bodyBytesMax;
  private final MemoryPool input;
  private final MemoryPool openRequests;
  private final UnreadResponses unsent;
  private final Duration arrivalMax;
  private final AtomicBoolean draining; // never reset

  /** Creates a group of connections for endpoints that ignore the bodies of requests. */
  public HttpConnections(Endpoint root) {
    this(root, IGNORED_BODY_BYTES_MAX, IGNORING_MEMORY_BYTES, REQUEST_ARRIVAL_MAX);
  }

  /**
   * Creates a group of connections.
   *
   * @param root answers all requests
   * @param bodyBytesMax length of the longest body of a request
   * @param memory the member's budget
   */
  public HttpConnections(
      Endpoint root, int bodyBytesMax, MemoryBudget memory, UnreadResponses unsent) {
    this(
        root,
        bodyBytesMax,
        memory.pool(MemoryShare.HTTP_BODIES),
        memory.pool(MemoryShare.HTTP_REQUESTS),
        unsent,
        REQUEST_ARRIVAL_MAX);
  }

  /** Creates a group whose bodies, and whose open requests, each have a fixed amount of memory. */
  HttpConnections(Endpoint root, int bodyBytesMax, long bytesEach, Duration arrivalMax) {
    this(
        root,
        bodyBytesMax,
        MemoryPool.of(bytesEach),
        MemoryPool.of(bytesEach),
        UnreadResponses.unlimited(),
        arrivalMax);
  }

  private HttpConnections(
      Endpoint root,
      int bodyBytesMax,
      MemoryPool input,
      MemoryPool openRequests,
      UnreadResponses unsent,
      Duration arrivalMax) {
    this.channels = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE, true);
    this.root = root;
    this.bodyBytesMax = bodyBytesMax;
    this.input = input;
    this.openRequests = openRequests;
    this.unsent = unsent;
    this.arrivalMax = arrivalMax;
    this.draining = new AtomicBoolean();
  }

  private HttpConnections(HttpConnections group, Endpoint root) {
    this.channels = group.channels;
    this.root = root;
    this.bodyBytesMax = group.bodyBytesMax;
    this.input = group.input;
    this.openRequests = group.openRequests;
    this.unsent = group.unsent;
    this.arrivalMax = group.arrivalMax;
    this.draining = group.draining;
  }

  /** Returns a way into the same group, on which all requests get the same response. */
  public HttpConnections answering(HttpReply always) {
    return new HttpConnections(this, exchange -> exchange.reply(always));
  }

  /**
   * Serves the requests of a connection with HTTP/2 that are not gRPC calls. Called on its event
   * loop, before the handler reads.
   *
   * @param http2 gRPC's handler of the connection
   * @param servesGrpc false if the connection is for HTTP only, so that no call keeps it open
   * @param firstCall runs at the first gRPC call, if the connection serves gRPC
   * @return the source of the outlet of the gRPC call that is starting
   */
  public Supplier<Outlet> configure(
      Channel channel, Http2ConnectionHandler http2, boolean servesGrpc, Runnable firstCall) {
    Http2Requests requests = new Http2Requests(this, channel, http2, servesGrpc, firstCall);
    requests.install();
    channel.pipeline().addFirst(new SocketProgress());
    return requests::outletOfStartingCall;
  }

  /** Adds a connection and configures it for HTTP/1.1. Called on its event loop. */
  public void configure(ChannelPipeline pipeline) {
    probeWhenSilent(pipeline.channel());
    pipeline.addFirst(new SocketProgress());
    pipeline.addLast(new FlushConsolidationHandler(FLUSHES_JOINED_MAX, true));
    pipeline.addLast(
        new HttpServerCodec(
            new HttpDecoderConfig()
                .setMaxInitialLineLength(LINE_BYTES_MAX)
                .setMaxHeaderSize(HEADER_BYTES_MAX)));
    pipeline.addLast(new BodyAggregator(bodyBytesMax, new Reservation(input)));
    // Keeps decoded requests back while an earlier request is processed.
    pipeline.addLast(new FlowControlHandler());
    pipeline.addLast(new HttpConnection(this));
    channels.add(pipeline.channel());
  }

  /** A watch may send nothing for hours, so only this finds a client that vanished. */
  static void probeWhenSilent(Channel channel) {
    channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
    channel.config().setOption(SILENCE, SILENCE_SECONDS_MAX);
  }

  Endpoint root() {
    return root;
  }

  int bodyBytesMax() {
    return bodyBytesMax;
  }

  Duration arrivalMax() {
    return arrivalMax;
  }

  MemoryPool openRequests() {
    return openRequests;
  }

  UnreadResponses unsent() {
    return unsent;
  }

  MemoryPool input() {
    return input;
  }

  boolean draining() {
    return draining.get();
  }

  /**
   * Closes the idle connections with HTTP/1.1 at once, and the others after their response.
   *
   * @param max longest time to wait; after it, the remaining connections are closed
   */
  public void drain(Duration max) throws InterruptedException {
    draining.set(true);
    for (Channel channel : channels) {
      channel.pipeline().fireUserEventTriggered(HttpConnection.Drain.NOW);
    }
    if (!channels.newCloseFuture().await(max.toMillis())) {
      channels.close().await(max.toMillis());
    }
  }
}

package io.metastore.app.port;

import io.metastore.api.memory.MemoryPool;
import io.metastore.app.http.Disconnection;
import io.metastore.protocol.logging.LogLine;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limit for the number and the memory of the connections to a port. It handles the connections that
 * the listening sockets accept.
 *
 * <p>At the limit, a new connection is closed at once, so that the client tries another member.
 * (etcd leaves it in the backlog of the operating system. The client then seems to be connected and
 * gets no response.) The last connections are reserved for HTTP, so that health checks still work:
 * see {@link #isCrowded}.
 *
 * <p>Thread-safe.
 */
@Sharable
final class ConnectionGate extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionGate.class);

  /** Maximum number of connections that are reserved for HTTP. */
  private static final int RESERVED_MAX = 16;

  /** At most this part of all connections is reserved. */
  private static final int RESERVED_SHARE = 8;

  /** Time for the first request on a reserved connection with HTTP/2. It needs no round trip. */
  private static final Duration REQUEST_WAIT = Duration.ofMillis(500);

  /** Refused clients try again and again, so that not each refusal is logged. */
  private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

  /** Pause after a connection could not be accepted, because the next attempt would fail too. */
  private static final Duration FAILURE_PAUSE = Duration.ofSeconds(1);

  private final int connectionsMax;
  private final int addressConnectionsMax;
  private final String reason;
  private final MemoryPool memory;
  private final int connectionBytes;
  private final List<Channel> listening = new CopyOnWriteArrayList<>();
  private final AtomicInteger open = new AtomicInteger();

  /** Number of open connections by address, while there is a limit for it. */
  private final Map<InetAddress, Integer> openByAddress = new ConcurrentHashMap<>();

  /** Reserved connections with HTTP/2 that have not sent a request yet, the oldest first. */
  private final Queue<Channel> undecided = new ConcurrentLinkedQueue<>();

  /** Reserved connections for which there was no memory. */
  private final Set<Channel> withoutMemory = ConcurrentHashMap.newKeySet();

  private final AtomicInteger refused = new AtomicInteger();
  private final AtomicLong nextWarningNanos = new AtomicLong(System.nanoTime());

  /**
   * Creates the limit of one port.
   *
   * @param connectionsMax maximum number of open connections
   * @param addressConnectionsMax maximum number of open connections from one IP address
   * @param reason reason for the limit, for the log
   * @param connectionBytes what each connection takes from the memory
   */
  ConnectionGate(
      int connectionsMax,
      int addressConnectionsMax,
      String reason,
      MemoryPool memory,
      int connectionBytes) {
    this.connectionsMax = connectionsMax;
    this.addressConnectionsMax = addressConnectionsMax;
    this.reason = reason;
    this.memory = memory;
    this.connectionBytes = connectionBytes;
  }

  /** Creates the limit of a port with so few connections that their memory does not matter. */
  ConnectionGate(int connectionsMax, String reason) {
    this(connectionsMax, connectionsMax, reason, MemoryPool.of(0), 0);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    listening.add(ctx.channel());
  }

  /** Receives an accepted connection. */
  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    Channel connection = (Channel) message;
    // A refused connection has no event loop yet. Closing it calls no listener, so every check
    // comes before the first count. One thread accepts all connections.
    boolean reserved = !memory.hasRoom(connectionBytes);
    if (open.get() >= connectionsMax || (reserved && withoutMemory.size() >= RESERVED_MAX)) {
      connection.unsafe().closeForcibly();
      refused();
      return;
    }
    if (addressConnectionsMax < connectionsMax
        && connection.remoteAddress() instanceof InetSocketAddress client
        && !admit(connection, client.getAddress())) {
      connection.unsafe().closeForcibly();
      refused.incrementAndGet();
      warn(
          "client has too many connections, refusing more of them",
          "--client-address-connections-max, " + client.getAddress().getHostAddress());
      return;
    }
    open.incrementAndGet();
    memory.add(connectionBytes);
    if (reserved) {
      withoutMemory.add(connection);
    }
    connection.closeFuture().addListener(closed -> forget(connection));
    ctx.fireChannelRead(message);
  }

  private void forget(Channel connection) {
    withoutMemory.remove(connection);
    memory.add(-connectionBytes);
    open.decrementAndGet();
  }

  /** Counts a connection of an address. Returns false if there are too many. */
  private boolean admit(Channel connection, InetAddress address) {
    if (openByAddress.merge(address, 1, Integer::sum) > addressConnectionsMax) {
      release(address);
      return false;
    }
    connection.closeFuture().addListener(closed -> release(address));
    return true;
  }

  private void release(InetAddress address) {
    openByAddress.computeIfPresent(address, (key, count) -> count == 1 ? null : count - 1);
  }

  /** Returns true if a new connection has one of the places that are reserved for HTTP. */
  boolean isCrowded(Channel connection) {
    return open.get() > connectionsMax - reserved() || withoutMemory.contains(connection);
  }

  private int reserved() {
    return Math.min(RESERVED_MAX, connectionsMax / RESERVED_SHARE);
  }

  /**
   * Lets a reserved connection with HTTP/2 wait briefly for its first request. Clients of gRPC send
   * none. They get at most half of the reserved connections, and the oldest makes room for the
   * next, so that a crowd of them keeps no health check out.
   */
  void awaitRequest(Channel connection) {
    undecided.add(connection);
    var _ =
        connection
            .eventLoop()
            .schedule(() -> dismiss(connection), REQUEST_WAIT.toMillis(), TimeUnit.MILLISECONDS);
    Channel oldest = undecided.peek();
    if (oldest != null && undecided.size() > Math.max(1, reserved() / 2)) {
      dismiss(oldest);
    }
  }

  /** Ends the wait of a connection. Returns false if the connection is being closed already. */
  boolean stopWaiting(Channel connection) {
    return undecided.remove(connection);
  }

  /**
   * Closes a waiting connection before HTTP/2 begins. Clients treat this as a failed connection,
   * and wait longer before each further attempt.
   */
  void dismiss(Channel connection) {
    if (stopWaiting(connection)) {
      refused();
      Disconnection.close(connection);
    }
  }

  /** Counts a connection that was closed because of the limit. */
  void refused() {
    refused.incrementAndGet();
    warn(
        "port has too many connections, refusing clients",
        withoutMemory.isEmpty() ? reason : "--memory-limit is too low for more connections");
  }

  /** Pauses after a connection could not be accepted, for example for lack of descriptors. */
  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    ctx.channel().config().setAutoRead(false);
    var _ =
        ctx.executor()
            .schedule(
                () -> ctx.channel().config().setAutoRead(true),
                FAILURE_PAUSE.toMillis(),
                TimeUnit.MILLISECONDS);
    warn("port cannot accept connections, trying again every second", cause.toString());
  }

  private void warn(String what, String because) {
    long now = System.nanoTime();
    long next = nextWarningNanos.get();
    if (now - next >= 0 && nextWarningNanos.compareAndSet(next, now + WARNING_INTERVAL.toNanos())) {
      LogLine.warn(LOG)
          .addKeyValue("addresses", listening.stream().map(Channel::localAddress).toList())
          .addKeyValue("connections", open)
          .addKeyValue("connections-max", connectionsMax)
          .addKeyValue("refused", refused.getAndSet(0))
          .addKeyValue("because", because)
          .log(what);
    }
  }
}

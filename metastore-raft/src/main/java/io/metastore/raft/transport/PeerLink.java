package io.metastore.raft.transport;

import io.metastore.core.task.ScopeTimer;
import io.metastore.core.task.Signals;
import io.metastore.core.task.TaskScope;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests to other members, over one connection for each {@link Lane} and member. A connection
 * stays open whoever leads, because a new one may take longer than an election. It is made by
 * {@link #connect} or by its first request, and again after a failure.
 *
 * <p>The end of the control lane also ends the lane for entries. That one waits for a disk, so it
 * would be slow to notice a broken network. Questions have their own timeouts, so that the fetch of
 * a snapshot outlasts a short outage.
 *
 * <p>Thread-safe; only {@link #awaitChange} and {@link #prove} block. Closing twice is harmless.
 */
public final class PeerLink implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

  /** Pause after a failure before the next connection to the same address. */
  private static final Duration PAUSE = Duration.ofMillis(50);

  private record Target(PeerAddress address, Lane lane) {}

  private final LocalPeer own;
  private final Duration silenceMax;
  private final ScopeTimer timer;
  private final TaskScope scope;
  private final Map<Target, SharedConnection> connections = new ConcurrentHashMap<>();
  private final Semaphore changes = new Signals();
  // When a request had no answer last.
  private final Map<Target, Long> failedNanos = new ConcurrentHashMap<>();

  /**
   * Creates a link without connections.
   *
   * @param name prefix of its threads' names
   * @param silenceMax time after which a member that does not answer is disconnected
   */
  public PeerLink(String name, LocalPeer own, ScopeTimer timer, Duration silenceMax) {
    this.own = own;
    this.silenceMax = silenceMax;
    this.timer = timer;
    this.scope = TaskScope.openIndependent(name);
  }

  /**
   * Sends a request to a member.
   *
   * @param timeout for the answer
   * @return the answer; fails with an {@link IOException} or a {@link
   *     java.util.concurrent.TimeoutException}. The request may have arrived all the same
   */
  public CompletableFuture<byte[]> ask(
      PeerAddress address, RequestKind kind, byte[] body, Duration timeout) {
    Lane lane = Lane.of(kind);
    SharedConnection connection;
    try {
      connection = connection(address, lane);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
    CompletableFuture<byte[]> answer = connection.ask(kind, body, timeout);
    var _ =
        answer.whenComplete(
            (done, failure) -> {
              if (failure != null && !(failure instanceof RequestFailedException)) {
                failedNanos.put(new Target(address, lane), System.nanoTime());
              }
            });
    return answer;
  }

  /** Begins to open the missing lanes to a member; only the control lane until that one is open. */
  public void connect(PeerAddress address) {
    try {
      if (connection(address, Lane.CONTROL).isOpen()) {
        for (Lane lane : Lane.values()) {
          var _ = connection(address, lane);
        }
      }
    } catch (IOException e) {
      LOG.debug("no connection to {}", address, e);
      changes.release();
    }
  }

  /** Returns true if all lanes to a member are open. */
  public boolean isConnected(PeerAddress address) {
    return Stream.of(Lane.values()).allMatch(lane -> findOpen(new Target(address, lane)) != null);
  }

  /**
   * Returns a connection to a member, which may still be opening.
   *
   * @throws IOException if this member stops, or the last connection failed a moment ago
   */
  public SharedConnection connection(PeerAddress address, Lane lane) throws IOException {
    Target target = new Target(address, lane);
    SharedConnection open = findOpen(target);
    if (open != null) {
      return open;
    }
    SharedConnection last = connections.get(target);
    if (last != null && !last.isEnded()) {
      return last;
    }
    boolean failed = last == null || !last.isClosedHere();
    if (failed && isFailedSince(address, lane, System.nanoTime() - PAUSE.toNanos())) {
      throw new IOException(
          address + " did not answer a moment ago", last == null ? null : last.failure());
    }
    try {
      return connections.compute(
          target, (key, now) -> now == null || now.isEnded() ? open(key) : now);
    } catch (IllegalStateException e) {
      throw new IOException("this member stops", e);
    }
  }

  /** A member whose URL was changed listens at the old one until it restarts. */
  private @Nullable SharedConnection findOpen(Target target) {
    SharedConnection exact = connections.get(target);
    if (exact != null && exact.isOpen()) {
      return exact;
    }
    long member = target.address().member();
    return connections.entrySet().stream()
        .filter(other -> member != 0 && other.getKey().address().member() == member)
        .filter(other -> other.getKey().lane() == target.lane() && other.getValue().isOpen())
        .map(Map.Entry::getValue)
        .findAny()
        .orElse(null);
  }

  private SharedConnection open(Target target) {
    return SharedConnection.open(
        target.address(),
        own,
        silenceMax,
        scope,
        timer,
        new SharedConnection.Observer(changes::release, wasOpen -> ended(target, wasOpen)));
  }

  private void ended(Target target, boolean wasOpen) {
    if (wasOpen && target.lane() == Lane.CONTROL) {
      disconnect(target.address().member(), Lane.ENTRIES::equals);
    }
    changes.release();
  }

  /** Waits until a connection has opened, failed or ended since the last call, or for a time. */
  public void awaitChange(Duration max) throws InterruptedException {
    var _ = changes.tryAcquire(max.toNanos(), TimeUnit.NANOSECONDS);
    changes.drainPermits();
  }

  /** Returns true if a request on a lane had no answer at some time since a moment. */
  public boolean isFailedSince(PeerAddress address, Lane lane, long nanos) {
    Long failed = failedNanos.get(new Target(address, lane));
    return failed != null && failed - nanos >= 0;
  }

  /**
   * Proves a new {@link PeerKey} on the open connections, so that they last when it is required.
   *
   * @return false if one of them has no proof yet
   */
  public boolean prove(Duration timeout) {
    return connections.values().stream().filter(open -> !open.prove(timeout)).toList().isEmpty();
  }

  /** Closes the connections to one member. The next request opens a new one. */
  public void disconnect(long member) {
    disconnect(member, lane -> true);
  }

  private void disconnect(long member, Predicate<Lane> lanes) {
    connections.forEach(
        (target, connection) -> {
          if (target.address().member() == member && lanes.test(target.lane())) {
            connection.close();
          }
        });
  }

  /** Closes all connections. The next request opens a new one. */
  public void disconnect() {
    connections.values().forEach(SharedConnection::close);
  }

  @Override
  public void close() {
    scope.cancel();
    disconnect();
    scope.close();
  }
}

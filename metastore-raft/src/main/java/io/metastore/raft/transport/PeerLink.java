package io.metastore.raft.transport;

import io.metastore.core.task.ScopeTimer;
import io.metastore.core.task.TaskScope;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests to other members over one connection for each address, which is made when it is first
 * needed and again after a failure.
 *
 * <p>Thread-safe; only {@link #awaitLoss} blocks. Closing twice is harmless.
 */
public final class PeerLink implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

  /** Pause after a failure before the next connection to the same address. */
  private static final Duration PAUSE = Duration.ofMillis(50);

  private final LocalPeer own;
  private final Duration connectTimeout;
  private final ScopeTimer timer;
  private final TaskScope scope;
  private final Map<PeerAddress, SharedConnection> connections = new ConcurrentHashMap<>();
  private final Semaphore losses = new Semaphore(0);
  // By address: when a request had no answer last.
  private final Map<PeerAddress, Long> failedNanos = new ConcurrentHashMap<>();

  /**
   * Creates a link without connections.
   *
   * @param name prefix of its threads' names
   */
  public PeerLink(String name, LocalPeer own, ScopeTimer timer, Duration connectTimeout) {
    this.own = own;
    this.connectTimeout = connectTimeout;
    this.timer = timer;
    this.scope = TaskScope.open(name);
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
    SharedConnection connection;
    try {
      connection = connection(address);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
    CompletableFuture<byte[]> answer = connection.ask(kind, body, timeout);
    CompletableFuture<byte[]> unused =
        answer.whenComplete(
            (done, failure) -> {
              if (failure != null && !(failure instanceof RequestFailedException)) {
                failedNanos.put(address, System.nanoTime());
              }
            });
    return answer;
  }

  /** Begins to connect to a member, unless there is a connection or this member stops. */
  public void connect(PeerAddress address) {
    try {
      var unused = connection(address);
    } catch (IOException e) {
      LOG.debug("no connection to {}", address, e);
      losses.release();
    }
  }

  private SharedConnection connection(PeerAddress address) throws IOException {
    SharedConnection open = connections.get(address);
    if (open != null && !open.isEnded()) {
      return open;
    }
    if (isFailedSince(address, System.nanoTime() - PAUSE.toNanos())) {
      throw new IOException(address + " did not answer a moment ago");
    }
    try {
      return connections.compute(
          address, (key, now) -> now == null || now.isEnded() ? open(address) : now);
    } catch (IllegalStateException e) {
      throw new IOException("this member stops", e);
    }
  }

  private SharedConnection open(PeerAddress address) {
    SharedConnection opened = SharedConnection.open(address, own, connectTimeout, scope, timer);
    opened.onEnd(losses::release);
    return opened;
  }

  /** Waits until a connection has failed or ended since the last call, or a time has passed. */
  public void awaitLoss(Duration max) throws InterruptedException {
    boolean unused = losses.tryAcquire(max.toNanos(), TimeUnit.NANOSECONDS);
    losses.drainPermits();
  }

  /** Returns true if a request to an address had no answer at some time since a moment. */
  public boolean isFailedSince(PeerAddress address, long nanos) {
    Long failed = failedNanos.get(address);
    return failed != null && failed - nanos >= 0;
  }

  /** Returns true if a request has no answer yet. */
  public boolean isWaiting() {
    return connections.values().stream().anyMatch(SharedConnection::isWaiting);
  }

  /** Fails the requests that have no answer yet, to some addresses. */
  public void abandon(Predicate<PeerAddress> address) {
    connections.forEach(
        (at, connection) -> {
          if (address.test(at) && connection.isWaiting()) {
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

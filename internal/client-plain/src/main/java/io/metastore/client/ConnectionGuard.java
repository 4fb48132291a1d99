package io.metastore.client;

import io.metastore.api.ConnectOptions;
import io.metastore.api.host.TaskErrors;
import io.metastore.core.task.TaskScope;
import io.metastore.core.task.Ticks;
import io.metastore.protocol.logging.LogLine;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a store's connection, and replaces it after an {@link Error} or a full heap (ADR 87).
 * Watches move to the new connection. Calls get some time to finish on the old one. Thread-safe.
 */
final class ConnectionGuard implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionGuard.class);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration DRAIN = Duration.ofSeconds(5);

  private final ConnectOptions options;
  private final CompletableFuture<Void> failure = new CompletableFuture<>();
  private final TaskScope scope = TaskScope.open("metastore", failure::completeExceptionally);
  private final Set<MovableWatch> watches = ConcurrentHashMap.newKeySet();
  // The task writes these two.
  private volatile ClusterConnection connection;
  private volatile @Nullable ClusterConnection retired;

  ConnectionGuard(ConnectOptions options) {
    this.options = options;
    connection = new ClusterConnection(options, null);
    scope.forkRetrying("connection-guard", this::run);
  }

  ClusterConnection connection() {
    return connection;
  }

  /** Returns the open watches. Each adds and removes itself. */
  Set<MovableWatch> watches() {
    return watches;
  }

  /** Returns a future that fails if the guard has ended. Absent servers are no such failure. */
  CompletableFuture<Void> failure() {
    return failure;
  }

  private void run() throws InterruptedException {
    try {
      while (true) {
        TaskScope.pause(Ticks.untilNext(CHECK_INTERVAL));
        TaskErrors.probeHeap();
        if (connection.loop().error() != null) {
          replace();
        }
      }
    } catch (Error e) {
      connection.loop().note(e);
      throw e;
    }
  }

  private void replace() throws InterruptedException {
    TaskErrors.awaitRoom();
    closeRetired();
    ClusterConnection old = connection;
    connection = new ClusterConnection(options, old);
    retired = old;
    watches.forEach(MovableWatch::attach);
    LogLine.warn(LOG)
        .addKeyValue("because", String.valueOf(old.loop().error()))
        .log("connection replaced after an error in this program");
    TaskScope.pause(DRAIN.toNanos());
    closeRetired();
  }

  private void closeRetired() {
    ClusterConnection old = retired;
    retired = null;
    if (old != null) {
      old.close();
    }
  }

  @Override
  public void close() {
    scope.close();
    try {
      closeRetired();
    } finally {
      connection.close();
    }
  }
}

package io.metastore.app.server;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.grpc.Currency;
import io.metastore.core.task.ScopeTimer;
import io.metastore.raft.Node;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Tells the gRPC services how current the store of a node is. Thread-safe.
 *
 * @param awaitsRoot true while the store lacks the authentication that the settings ask for
 */
record NodeCurrency(
    Node node, CompletableFuture<Void> ready, BooleanSupplier awaitsRoot, ScopeTimer timer)
    implements Currency {
  private static final Duration LOOK_INTERVAL = Duration.ofMillis(50);

  NodeCurrency(Node node, BooleanSupplier awaitsRoot, ScopeTimer timer) {
    this(node, node.ready(), awaitsRoot, timer);
  }

  @Override
  public boolean isStarting() {
    return !ready.isDone();
  }

  /** Returns what the start has yet to do before the member is healthy; empty if nothing. */
  Optional<String> unfinishedStart() {
    if (awaitsRoot.getAsBoolean()) {
      return Optional.of("authentication is not on yet");
    }
    // A new cluster has a leader before it has its version, and refuses newer features until then.
    return node.upgrades().isFounded()
        ? Optional.empty()
        : Optional.of("the cluster is being founded");
  }

  @Override
  public CompletableFuture<Void> await(Duration timeout) {
    if (!awaitsRoot.getAsBoolean()) {
      return node.whenCurrent(timeout);
    }
    if (!timeout.isPositive()) {
      ErrorCode code = node.consensus().hasLeader() ? ErrorCode.TIMEOUT : ErrorCode.NO_LEADER;
      return CompletableFuture.failedFuture(MetastoreException.of(code));
    }
    long began = System.nanoTime();
    return timer
        .delay(timeout.compareTo(LOOK_INTERVAL) < 0 ? timeout : LOOK_INTERVAL)
        .thenCompose(paused -> await(timeout.minusNanos(System.nanoTime() - began)));
  }

  @Override
  public CompletableFuture<Void> awaitForStatus(Duration timeout) {
    return awaitsRoot.getAsBoolean() ? await(timeout) : CompletableFuture.allOf();
  }

  @Override
  public boolean lags() {
    return node.isFarBehind() && node.consensus().hasLeader();
  }
}

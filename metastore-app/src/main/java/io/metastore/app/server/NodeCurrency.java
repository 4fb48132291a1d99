package io.metastore.app.server;

import io.metastore.app.grpc.Currency;
import io.metastore.raft.Node;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Tells the gRPC services how current the store of a node is. Thread-safe. */
record NodeCurrency(Node node, CompletableFuture<Void> ready) implements Currency {
  NodeCurrency(Node node) {
    this(node, node.ready());
  }

  @Override
  public boolean isStarting() {
    return !ready.isDone();
  }

  @Override
  public CompletableFuture<Void> await(Duration timeout) {
    return node.whenCurrent(timeout);
  }

  @Override
  public boolean lags() {
    return node.isFarBehind() && node.consensus().hasLeader();
  }
}

package io.metastore.app.grpc;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Wait for stores that are new enough to authorise clients. */
@FunctionalInterface
public interface Currency {
  /** Wait that is over at once. */
  Currency ALWAYS = timeout -> CompletableFuture.allOf();

  /** Starts to wait; must not block. Cancelling the future ends the wait. */
  CompletableFuture<Void> await(Duration timeout);

  /**
   * Starts the wait of {@code Status}, which needs no current store. It waits only while the member
   * is about to turn authentication on.
   */
  default CompletableFuture<Void> awaitForStatus(Duration timeout) {
    return CompletableFuture.allOf();
  }

  /** Returns true until the member has been ready for the first time since its start. */
  default boolean isStarting() {
    return false;
  }

  /** Returns true for a replica that hears its leader, but is far behind it. */
  default boolean lags() {
    return false;
  }
}

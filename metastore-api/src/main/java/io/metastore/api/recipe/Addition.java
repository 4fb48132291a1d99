package io.metastore.api.recipe;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.UnavailableException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * One call that adds to a counter. Its future is cancelled if the caller is interrupted.
 *
 * @param stage decides the race between a write and the call's timeout
 */
record Addition(long delta, CompletableFuture<Long> sum, AtomicReference<Stage> stage) {

  enum Stage {
    WAITING,
    IN_WRITE,
    WITHDRAWN
  }

  /** Moves a waiting call to a stage. Returns true if the call is in that stage afterwards. */
  boolean enter(Stage next) {
    return stage.compareAndSet(Stage.WAITING, next) || stage.get() == next;
  }

  /** Returns the failure of a withdrawn call. */
  static UnavailableException notSent() {
    return new UnavailableException(
        ErrorCode.TIMEOUT, ErrorCode.TIMEOUT.text() + ": the addition was not sent");
  }
}

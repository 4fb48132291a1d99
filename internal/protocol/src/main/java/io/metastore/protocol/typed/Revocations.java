package io.metastore.protocol.typed;

import io.metastore.api.Metastore;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Revokes the closed leases of a store. A lease that stays keeps its locks taken, so a revocation
 * that fails is repeated until the store answers it or is closed. The TTL is no limit for that: it
 * begins again when the store elects a leader.
 *
 * <p>One task repeats all revocations in turn, so many leases do not flood a store that is coming
 * back. The task starts with the first failure. Thread-safe.
 */
final class Revocations {
  private static final Logger LOG = LoggerFactory.getLogger(Revocations.class);

  /** Timeout of a repetition. That of the caller may be too short to succeed, or very long. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final Duration PAUSE = Duration.ofMillis(250);

  private final TaskScope scope;
  private final BlockingQueue<Long> pending = new LinkedBlockingQueue<>();
  private final AtomicBoolean started = new AtomicBoolean();
  // The lease that the task is revoking. It outlasts a failure of the task.
  private @Nullable Long taken;

  Revocations(TaskScope scope) {
    this.scope = scope;
  }

  /** Revokes a lease now. After a failure it returns, and the revocation is repeated. */
  void revoke(Metastore store, long id) {
    if (attempt(store, id)) {
      return;
    }
    LogLine.info(LOG)
        .addKeyValue("id", Long.toString(id, 16))
        .addKeyValue("because", "the store has not confirmed the revocation")
        .log("closed lease is revoked in the background");
    pending.add(id);
    if (started.compareAndSet(false, true)) {
      try {
        scope.forkRetrying("revocations", () -> repeat(store.withTimeout(TIMEOUT)));
      } catch (IllegalStateException closed) {
        // The leases of a closed store end by their TTL.
      } catch (OutOfMemoryError noThread) {
        started.set(false);
        throw noThread;
      }
    }
  }

  private void repeat(Metastore store) throws InterruptedException {
    while (true) {
      if (taken == null) {
        taken = pending.take();
      }
      if (!attempt(store, taken)) {
        pending.add(taken);
        TaskScope.pause(PAUSE.toNanos());
      }
      taken = null;
    }
  }

  /** Returns false if another attempt is needed. */
  private static boolean attempt(Metastore store, long id) {
    try {
      store.revokeLease(id);
      return true;
    } catch (RefusedException e) {
      if (e.code() != ErrorCode.STOPPED) {
        LogLine.warn(LOG)
            .addKeyValue("id", Long.toString(id, 16))
            .addKeyValue("because", "the revocation was refused: " + e.getMessage())
            .log("cannot revoke a lease; it ends when its TTL expires");
      }
      return true;
    } catch (MetastoreException e) {
      LogLine.debug(LOG)
          .addKeyValue("id", Long.toString(id, 16))
          .addKeyValue("because", e.getMessage())
          .log("lease not revoked");
      return false;
    }
  }
}

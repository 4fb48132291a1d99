package io.metastore.spring;

import io.metastore.api.host.RenewedLease;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;

/**
 * Leases of the leaders that resign while the application stops. Spring stops a leader without
 * regard to the scheduled jobs that have found it leading. Such a leader no longer counts as one,
 * but its key stays until the jobs have ended, so that no other instance begins beside them.
 * Thread-safe.
 */
final class Resignations {
  private final BooleanSupplier jobsRun;
  private final Queue<RenewedLease> kept = new ConcurrentLinkedQueue<>();
  // Written before the queue is emptied, and read after an addition.
  private volatile boolean waitIsOver;

  Resignations(BooleanSupplier jobsRun) {
    this.jobsRun = jobsRun;
  }

  /** Takes the lease of a leader that has stopped. */
  void resign(RenewedLease lease) {
    if (!jobsRun.getAsBoolean()) {
      lease.close();
      return;
    }
    kept.add(lease);
    if (waitIsOver) {
      endAll();
    }
  }

  /** Gives up all leases, because the application no longer waits for its jobs. */
  void finish() {
    waitIsOver = true;
    endAll();
  }

  private void endAll() {
    for (RenewedLease lease = kept.poll(); lease != null; lease = kept.poll()) {
      if (jobsRun.getAsBoolean()) {
        // A revocation would let the next leader begin at once.
        lease.stopRenewing();
      } else {
        lease.close();
      }
    }
  }
}

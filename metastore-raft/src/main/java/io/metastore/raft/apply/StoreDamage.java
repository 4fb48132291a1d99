package io.metastore.raft.apply;

import io.metastore.api.storage.StorageException;
import io.metastore.core.task.Signals;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * What a member knows about damaged files of its present store. Reads and verifications report
 * here, and the store's guard acts on it.
 *
 * <p>Thread-safe. Each of the two waits belongs to one task.
 */
public final class StoreDamage {
  private final AtomicReference<@Nullable StorageException> known = new AtomicReference<>();
  private final Semaphore findings = new Signals();
  private final Semaphore suspicions = new Signals();

  /** Records a failure, if it is the first one that proves damage. */
  void failed(StorageException failure) {
    if (failure.isDamage() && known.compareAndSet(null, failure)) {
      findings.release();
    }
  }

  /** Returns the damage; empty if none was found. */
  public Optional<StorageException> known() {
    return Optional.ofNullable(known.get());
  }

  /** Forgets damage that the files no longer have. */
  public void forget(StorageException gone) {
    known.compareAndSet(gone, null);
  }

  /** Has all files verified at once, for example because a checkpoint was found damaged. */
  public void suspect() {
    suspicions.release();
  }

  /** Waits until damage is found, or for a time. */
  public void awaitFinding(Duration max) throws InterruptedException {
    boolean unused = findings.tryAcquire(max.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Waits for a call of {@link #suspect}. Returns false if the time passes without one. */
  public boolean awaitSuspicion(long nanos) throws InterruptedException {
    boolean suspected = suspicions.tryAcquire(nanos, TimeUnit.NANOSECONDS);
    return suspicions.drainPermits() > 0 || suspected;
  }
}

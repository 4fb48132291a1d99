package io.metastore.raft.apply;

import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageView;
import io.metastore.core.task.Signals;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a member knows about damaged files of its present store. Reads and verifications report
 * here, and the store's guard acts on it. A disk may fail for a moment, so damage is confirmed only
 * if the same read fails again and again.
 *
 * <p>Thread-safe. Each of the two waits belongs to one task.
 */
public final class StoreDamage {
  /** Time for which a read must fail before the member acts. */
  private static final Duration CONFIRMED_AFTER = Duration.ofSeconds(10);

  /**
   * Read that has failed.
   *
   * @param lasting time from its first failure to its latest one
   */
  private record Finding(
      StorageException failure, Consumer<StorageView> read, long foundNanos, Duration lasting) {}

  private final AtomicReference<@Nullable Finding> known = new AtomicReference<>();
  private final Semaphore findings = new Signals();
  private final Semaphore suspicions = new Signals();

  // Set by the task that repeats reads, and cleared by the apply thread.
  private volatile boolean passed;

  /**
   * Records a failure, if it is the first one that shows damage.
   *
   * @param read repeats what has failed
   */
  void failed(StorageException failure, Consumer<StorageView> read) {
    if (failure.isDamage()
        && known.compareAndSet(
            null, new Finding(failure, read, System.nanoTime(), Duration.ZERO))) {
      findings.release();
      suspect();
    }
  }

  /** Returns the damage, confirmed or not; empty if none was found. */
  public Optional<StorageException> known() {
    return Optional.ofNullable(known.get()).map(Finding::failure);
  }

  /** Returns the time for which the damage is known to have lasted; zero without damage. */
  public Duration lasting() {
    return Optional.ofNullable(known.get()).map(Finding::lasting).orElse(Duration.ZERO);
  }

  /** Returns true if there is damage, and it has lasted long enough to act on it. */
  public boolean isConfirmed() {
    return lasting().compareTo(CONFIRMED_AFTER) >= 0;
  }

  /** Repeats the read that has failed. If it works, forgets the damage and returns true. */
  public boolean readAgain(StorageView view) {
    Finding found = known.get();
    if (found == null) {
      return false;
    }
    try {
      found.read().accept(view);
    } catch (StorageException e) {
      if (e.isDamage()) {
        Duration lasting = Duration.ofNanos(System.nanoTime() - found.foundNanos());
        known.compareAndSet(
            found, new Finding(found.failure(), found.read(), found.foundNanos(), lasting));
        findings.release();
      }
      return false;
    }
    boolean forgotten = known.compareAndSet(found, null);
    passed = forgotten;
    return forgotten;
  }

  /** Returns true if the last damage has passed by itself. */
  public boolean hasPassed() {
    return passed && known.get() == null;
  }

  /** Forgets the damage of a store that was replaced. */
  void storeReplaced() {
    passed = false;
    known.set(null);
  }

  /** Has all files verified at once, for example because a checkpoint was found damaged. */
  public void suspect() {
    suspicions.release();
  }

  /** Waits until damage is found or found again, or for a time. */
  public void awaitFinding(Duration max) throws InterruptedException {
    if (findings.tryAcquire(max.toNanos(), TimeUnit.NANOSECONDS)) {
      findings.drainPermits();
    }
  }

  /** Waits for a call of {@link #suspect}. Returns false if the time passes without one. */
  public boolean awaitSuspicion(long nanos) throws InterruptedException {
    boolean suspected = suspicions.tryAcquire(nanos, TimeUnit.NANOSECONDS);
    return suspicions.drainPermits() > 0 || suspected;
  }
}

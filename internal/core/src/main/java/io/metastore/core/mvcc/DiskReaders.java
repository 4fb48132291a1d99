package io.metastore.core.mvcc;

import io.metastore.api.storage.StorageView;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;

/**
 * Threads that wait for a slow disk in the place of those that serve many clients (ADR 71). Each
 * kind of work has its own, so that none queues behind another. Thread-safe.
 *
 * @param slow true while the engine has slow reads; the threads are used only then, except that
 *     {@code gets} always checks the permissions for renewals of leases, and helps a {@link
 *     ValueLoader}
 * @param gets for single records that clients and watchers need
 * @param scans for ranges and transactions that need little memory
 * @param shortScans for short scans whose usual threads are busy, on any disk
 * @param hashes for clients' hashes of the whole store, which may take minutes, on any disk
 * @param drains for records that the apply thread needs
 * @param parallelism number of threads of {@code gets}, and of {@code drains}
 */
public record DiskReaders(
    BooleanSupplier slow,
    Executor gets,
    Executor scans,
    Executor shortScans,
    Executor hashes,
    Executor drains,
    int parallelism) {
  /** Every thread reads for itself. */
  public static final DiskReaders NONE =
      new DiskReaders(
          () -> false,
          Runnable::run,
          Runnable::run,
          Runnable::run,
          Runnable::run,
          Runnable::run,
          1);

  /** Returns true while the engine has slow reads. */
  public boolean areNeeded() {
    return slow.getAsBoolean();
  }

  /** Returns true if the member closes, and so cannot wait for the end of a hash. */
  public boolean areClosing() {
    return hashes instanceof ExecutorService pool && pool.isShutdown();
  }

  /** Returns the same threads for the apply thread, whose reads do not queue behind clients. */
  DiskReaders ofDrain() {
    return new DiskReaders(slow, drains, scans, shortScans, hashes, drains, parallelism);
  }

  /** Begins a prefetch for a client or a watcher. */
  public Prefetch forReader(StorageView view) {
    return new Prefetch(view, gets, parallelism, key -> false);
  }

  /** Begins a prefetch for the apply thread, without the records of its cache. */
  Prefetch forDrain(StorageView view, RecordCache cache) {
    return new Prefetch(view, drains, parallelism, cache::contains);
  }
}

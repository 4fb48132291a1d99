package io.metastore.core.mvcc;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageView;
import io.metastore.core.message.KeyValue;
import io.metastore.core.task.Signals;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the separate values of some entries, in batches and on several threads. The caller takes
 * batches too, and waits only for those that another thread has begun. So busy threads delay
 * nothing. A slow disk gets many single reads at a time, and a fast one a batch for each processor.
 */
public final class ValueLoader {
  private static final Logger LOG = LoggerFactory.getLogger(ValueLoader.class);

  /** A batch ends with the entry that reaches this size. */
  private static final int BATCH_BYTES = 256 << 10;

  private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();

  private final StorageView view;
  private final Queue<List<LazyKeyValue>> batches = new ConcurrentLinkedQueue<>();
  private final Semaphore ended = new Signals();
  // Set by any thread whose batch fails, before that batch ends.
  private volatile @Nullable Throwable failure;

  private ValueLoader(StorageView view) {
    this.view = view;
  }

  /**
   * Returns the entries with their values, in the same order.
   *
   * @param state has the entries' records, and is held by the caller during the call
   */
  public static List<KeyValue> load(ReadState state, List<LazyKeyValue> entries) {
    for (LazyKeyValue entry : entries) {
      if (!entry.isComplete()) {
        new ValueLoader(state.view()).run(entries, state.diskReaders());
        break;
      }
    }
    List<KeyValue> loaded = new ArrayList<>(entries.size());
    entries.forEach(entry -> loaded.add(entry.get()));
    return loaded;
  }

  private void run(List<LazyKeyValue> entries, DiskReaders readers) {
    boolean slow = readers.areNeeded();
    int count = split(entries, slow ? 1 : BATCH_BYTES);
    int threads = Math.min(readers.parallelism(), slow ? count : Math.min(count, PROCESSORS));
    startHelpers(readers.gets(), threads - 1);
    takeBatches();
    // Not interruptible, because the caller may close the view afterwards.
    ended.acquireUninterruptibly(count);
    switch (failure) {
      case null -> {}
      case Error error -> throw error;
      case Throwable other -> throw (RuntimeException) other;
    }
  }

  /** Returns the number of batches. */
  private int split(List<LazyKeyValue> entries, int batchBytes) {
    List<LazyKeyValue> batch = new ArrayList<>();
    long bytes = 0;
    for (LazyKeyValue entry : entries) {
      if (!entry.isComplete()) {
        if (bytes >= batchBytes) {
          batches.add(batch);
          batch = new ArrayList<>();
          bytes = 0;
        }
        batch.add(entry);
        bytes += entry.bytes();
      }
    }
    batches.add(batch);
    return batches.size();
  }

  private void startHelpers(Executor threads, int count) {
    try {
      for (int i = 0; i < count; i++) {
        threads.execute(this::takeBatches);
      }
    } catch (RejectedExecutionException | OutOfMemoryError e) {
      LOG.debug("no thread for loading values; the caller loads them in turn", e);
    }
  }

  private void takeBatches() {
    for (List<LazyKeyValue> batch = batches.poll(); batch != null; batch = batches.poll()) {
      try {
        if (failure == null) {
          read(batch);
        }
      } catch (RuntimeException | Error e) {
        failure = e;
      } finally {
        ended.release();
      }
    }
  }

  private void read(List<LazyKeyValue> batch) {
    List<Optional<byte[]>> rows =
        batch.size() == 1
            ? List.of(view.get(Keyspace.VALUES, batch.getFirst().valueKey()))
            : view.getAll(Keyspace.VALUES, batch.stream().map(LazyKeyValue::valueKey).toList());
    for (int i = 0; i < batch.size(); i++) {
      batch.get(i).complete(view, rows.get(i).orElse(null));
    }
  }
}

package io.metastore.core;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageView;
import io.metastore.core.mvcc.DiskReaders;
import io.metastore.core.task.ThreadPool;
import io.metastore.support.ForwardingEngine;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Engine with slow reads. A record of a key or a lease is cached from its first get on. The engine
 * notes the misses of all threads other than its disk readers.
 */
public final class SlowDisk extends ForwardingEngine {
  private static final int THREADS = 4;
  private static final String POOL = "slow-disk";

  private final ThreadPool gets = new ThreadPool(POOL, THREADS, 100);
  private final ThreadPool scans = new ThreadPool("slow-scan", THREADS, 100);
  private final Set<String> cached = ConcurrentHashMap.newKeySet();
  private final Queue<String> stalls = new ConcurrentLinkedQueue<>();
  private volatile Runnable diskRead = () -> {};
  private volatile Consumer<String> beforeGet = key -> {};
  private volatile Runnable beforeValue = () -> {};
  private volatile boolean slow;

  /** Wraps an engine. Reads are fast at first. */
  public SlowDisk(StorageEngine engine) {
    super(engine);
  }

  /** Returns the threads that may wait for this disk. */
  public DiskReaders readers() {
    return new DiskReaders(() -> slow, gets, scans, scans, scans, gets, THREADS);
  }

  /** Waits for the scans that have started, and refuses further ones. */
  void awaitScans() {
    scans.close();
  }

  /** Waits for the gets that have started, and refuses further ones. */
  void awaitGets() {
    gets.close();
  }

  /** Empties the cache and makes reads slow. Each miss of a disk reader runs an action. */
  public void slowDown(Runnable atMiss) {
    cached.clear();
    stalls.clear();
    diskRead = atMiss;
    slow = true;
  }

  /** Runs an action before each read of a separate value, on whichever thread reads it. */
  void beforeEachValue(Runnable action) {
    beforeValue = action;
  }

  /** Makes the gets of some of the engine's keys fail. */
  public void damage(Predicate<String> keys) {
    beforeGet =
        key -> {
          if (keys.test(key)) {
            throw StorageException.damage("damaged", null);
          }
        };
  }

  /** Returns the rows for which another thread than a disk reader has waited. */
  public List<String> stalls() {
    return List.copyOf(stalls);
  }

  private static String row(Keyspace keyspace, byte[] key) {
    return keyspace + " " + Arrays.toString(key);
  }

  @Override
  public StorageView view() {
    StorageView view = super.view();
    return new StorageView() {
      @Override
      public Optional<byte[]> get(Keyspace keyspace, byte[] key) {
        beforeGet.accept(new String(key, StandardCharsets.ISO_8859_1));
        if (keyspace == Keyspace.VALUES) {
          beforeValue.run();
        }
        if (slow && !isCached(keyspace, key)) {
          if (Thread.currentThread().getName().startsWith(POOL)) {
            diskRead.run();
          } else {
            stalls.add(row(keyspace, key));
          }
          cached.add(row(keyspace, key));
        }
        return view.get(keyspace, key);
      }

      @Override
      public boolean isCached(Keyspace keyspace, byte[] key) {
        return !Set.of(Keyspace.CURRENT, Keyspace.VERSIONS, Keyspace.LEASE, Keyspace.VALUES)
                .contains(keyspace)
            || cached.contains(row(keyspace, key));
      }

      @Override
      public Cursor scan(Keyspace keyspace, KeyRange range, ScanDirection direction) {
        return view.scan(keyspace, range, direction);
      }

      @Override
      public void close() {
        view.close();
      }
    };
  }

  @Override
  public void close() {
    scans.close();
    gets.close();
    super.close();
  }
}

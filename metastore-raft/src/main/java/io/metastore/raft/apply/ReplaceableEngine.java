package io.metastore.raft.apply;

import io.metastore.api.blob.BlobFileEngine;
import io.metastore.api.blob.SpaceLimits;
import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageSizes;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.mvcc.DamageListener;
import io.metastore.raft.disk.WatchedDisk;
import io.metastore.raft.options.FileErrors;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Engine that can be replaced by another one while readers continue: open views keep the old engine
 * open. It also measures commits, announces all writes to the watch over the disk, and records the
 * damage that reads find.
 *
 * <p>Thread-safe like its engines. {@link #replace} and {@link #commit} belong to one thread.
 */
public final class ReplaceableEngine implements BlobFileEngine {
  /** Reference count of an engine. The current engine holds one reference to itself. */
  private final class Shared implements AutoCloseable {
    private final StorageEngine engine;
    private final AtomicInteger references = new AtomicInteger(1);
    private final CountDownLatch unused = new CountDownLatch(1);
    private final Set<StorageView> views = ConcurrentHashMap.newKeySet();

    Shared(StorageEngine engine) {
      this.engine = engine;
    }

    /** Adds a reference. Returns false if the engine is no longer in use. */
    boolean retain() {
      return references.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
    }

    /**
     * Records a failure, unless this engine was replaced. Returns the failure.
     *
     * @param read repeats what has failed, on a later view
     */
    StorageException failed(StorageException failure, Consumer<StorageView> read) {
      if (equals(current)) {
        damage.failed(failure, read);
      }
      return failure;
    }

    Runnable watched(Runnable verification) {
      return () -> {
        try {
          verification.run();
        } catch (StorageException e) {
          throw failed(e, later -> verification.run());
        }
      };
    }

    /** Drops a reference. */
    @Override
    public void close() {
      if (references.decrementAndGet() == 0) {
        unused.countDown();
      }
    }
  }

  private record View(StorageView view, Shared shared, AtomicBoolean closed)
      implements StorageView, DamageListener {
    @Override
    public void damaged(StorageException damage, Consumer<StorageView> read) {
      var _ = shared.failed(damage, read);
    }

    @Override
    public Optional<byte[]> get(Keyspace keyspace, byte[] key) {
      try {
        return view.get(keyspace, key);
      } catch (StorageException e) {
        throw shared.failed(e, later -> later.get(keyspace, key));
      }
    }

    @Override
    public List<Optional<byte[]>> getAll(Keyspace keyspace, List<byte[]> keys) {
      try {
        return view.getAll(keyspace, keys);
      } catch (StorageException e) {
        throw shared.failed(e, later -> later.getAll(keyspace, keys));
      }
    }

    @Override
    public Optional<byte[]> getPrefix(Keyspace keyspace, byte[] key, int length) {
      try {
        return view.getPrefix(keyspace, key, length);
      } catch (StorageException e) {
        throw shared.failed(e, later -> later.get(keyspace, key));
      }
    }

    @Override
    public boolean isCached(Keyspace keyspace, byte[] key) {
      return view.isCached(keyspace, key);
    }

    @Override
    public Cursor scan(Keyspace keyspace, KeyRange range, ScanDirection direction) {
      Consumer<StorageView> again =
          later -> {
            try (Cursor all = later.scan(keyspace, range, direction)) {
              while (!Thread.currentThread().isInterrupted() && all.next()) {
                var _ = all.value();
              }
            }
          };
      try {
        return new Scan(view.scan(keyspace, range, direction), shared, again);
      } catch (StorageException e) {
        throw shared.failed(e, again);
      }
    }

    @Override
    public void close() {
      if (closed.compareAndSet(false, true)) {
        view.close();
        shared.views.remove(this);
        shared.close();
      }
    }
  }

  private record Scan(Cursor cursor, Shared shared, Consumer<StorageView> again) implements Cursor {
    @Override
    public boolean next() {
      try {
        return cursor.next();
      } catch (StorageException e) {
        throw shared.failed(e, again);
      }
    }

    @Override
    public byte[] key() {
      return cursor.key();
    }

    @Override
    public byte[] value() {
      try {
        return cursor.value();
      } catch (StorageException e) {
        throw shared.failed(e, again);
      }
    }

    @Override
    public byte[] valuePrefix(int length) {
      try {
        return cursor.valuePrefix(length);
      } catch (StorageException e) {
        throw shared.failed(e, again);
      }
    }

    @Override
    public int valueLength() {
      return cursor.valueLength();
    }

    @Override
    public void close() {
      cursor.close();
    }
  }

  /** Engine that was replaced and is still open. */
  public final class Retired {
    private final Shared shared;

    private Retired(Shared shared) {
      this.shared = shared;
    }

    /** Waits until the engine's last view is closed, and closes the engine. */
    public void close() throws InterruptedException {
      shared.unused.await();
      closeRetired(shared);
    }
  }

  private final NodeMetrics metrics;
  private final WatchedDisk disk;
  private final StoreDamage damage = new StoreDamage();
  private volatile Shared current;
  // Replaced engines that are not closed yet.
  private final Set<Shared> retired = ConcurrentHashMap.newKeySet();

  /**
   * Creates an engine that uses another one, and owns it.
   *
   * @param disk disk to which the engines write
   */
  public ReplaceableEngine(StorageEngine engine, NodeMetrics metrics, WatchedDisk disk) {
    this.current = new Shared(engine);
    this.metrics = metrics;
    this.disk = disk;
  }

  /** Replaces the engine. Returns the old one, which the caller must close. */
  public Retired replace(StorageEngine next) {
    Shared before = current;
    retired.add(before);
    current = new Shared(next);
    damage.storeReplaced();
    before.close();
    return new Retired(before);
  }

  /** Returns the disk to which the engines write. */
  public WatchedDisk disk() {
    return disk;
  }

  /** Returns the record of damage to the current engine. */
  public StoreDamage damage() {
    return damage;
  }

  private void closeRetired(Shared shared) {
    if (retired.remove(shared)) {
      shared.engine.close();
    }
  }

  /** Returns the current engine with a reference, which the caller must close. */
  private Shared acquire() {
    Shared shared = current;
    while (!shared.retain()) {
      shared = current;
    }
    return shared;
  }

  @Override
  public void commit(WriteBatch batch) {
    long started = System.nanoTime();
    WatchedDisk.Call watched = disk.write();
    try {
      current.engine.commit(batch);
    } finally {
      watched.close();
    }
    metrics.engineCommitted(System.nanoTime() - started);
  }

  @Override
  public StorageView view() {
    Shared shared = acquire();
    try {
      View view = new View(shared.engine.view(), shared, new AtomicBoolean());
      shared.views.add(view);
      return view;
    } catch (RuntimeException e) {
      shared.close();
      throw e;
    }
  }

  /** Returns the views of the current engine that are open now. */
  public Set<StorageView> openViews() {
    return Set.copyOf(current.views);
  }

  @Override
  public void flush() {
    WatchedDisk.Call watched = disk.writeMuch();
    try (Shared shared = acquire()) {
      shared.engine.flush();
    } finally {
      watched.close();
    }
  }

  @Override
  public void checkpoint(Path directory) {
    WatchedDisk.Call watched = disk.writeMuch();
    try (Shared shared = acquire()) {
      shared.engine.checkpoint(directory);
    } catch (StorageException e) {
      if (!FileErrors.saysFull(FileErrors.describeRootCause(e))) {
        damage.suspect(); // a file of the store may be missing or unreadable
      }
      throw e;
    } finally {
      watched.close();
    }
  }

  @Override
  public boolean hasSlowReads() {
    return current.engine.hasSlowReads();
  }

  @Override
  public CompletableFuture<Boolean> erase() {
    try (Shared shared = acquire()) {
      return shared.engine instanceof BlobFileEngine blobs
          ? blobs.erase()
          : shared.engine.reclaimSpace().thenApply(_ -> false);
    }
  }

  @Override
  public List<Runnable> verifications() {
    try (Shared shared = acquire()) {
      return shared.engine.verifications().stream().map(shared::watched).toList();
    }
  }

  @Override
  public void allowBlobFiles() {
    try (Shared shared = acquire()) {
      if (shared.engine instanceof BlobFileEngine blobs) {
        blobs.allowBlobFiles();
      }
    }
  }

  @Override
  public void limitSpace(SpaceLimits limits) {
    if (current.engine instanceof BlobFileEngine blobs) {
      blobs.limitSpace(limits);
    }
  }

  @Override
  public long blobGarbageBytes() {
    try (Shared shared = acquire()) {
      return shared.engine instanceof BlobFileEngine blobs ? blobs.blobGarbageBytes() : 0;
    }
  }

  @Override
  public boolean lacksBlobs() {
    try (Shared shared = acquire()) {
      return shared.engine instanceof BlobFileEngine blobs && blobs.lacksBlobs();
    }
  }

  @Override
  public StorageSizes sizes() {
    try (Shared shared = acquire()) {
      return shared.engine.sizes();
    }
  }

  @Override
  public Map<String, Long> statistics() {
    try (Shared shared = acquire()) {
      return shared.engine.statistics();
    }
  }

  /** Closes the current engine and the replaced ones. All views must be closed before. */
  @Override
  public void close() {
    try {
      List.copyOf(retired).forEach(this::closeRetired);
    } finally {
      current.engine.close();
    }
  }
}

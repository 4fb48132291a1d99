package io.metastore.api.storage;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Open store of a storage engine: ordered keyspaces with atomic batches and point-in-time views.
 *
 * <p><b>Threads.</b> Only one thread at a time calls {@link #commit}. All other methods may be
 * called by any thread at any time, also during a commit. A call by an interrupted thread works
 * like any other, and the thread stays interrupted. An engine that uses interruptible channels of
 * the JDK must ensure that an interrupt does not close them.
 *
 * <p><b>Durability.</b> A commit may be lost in a crash until a later {@link #flush()} has
 * returned. After a crash the engine opens with a prefix of the sequence of commits that contains
 * everything before the last completed flush: never a part of a batch, and never a batch without
 * its predecessors.
 *
 * <p><b>Errors.</b> Every method throws a {@link StorageException} if the disk or the data fail,
 * and an {@link IllegalStateException} after {@link #close()}.
 */
public interface StorageEngine extends AutoCloseable {
  /**
   * Applies a batch to all keyspaces, either completely or not at all. Views that are opened
   * afterwards contain it.
   *
   * @param batch the changes. The engine may keep the arrays in it, but not the batch itself
   * @throws StorageException if the batch was not applied; the engine may then refuse every later
   *     commit
   */
  void commit(WriteBatch batch);

  /**
   * Opens a view of everything that has been committed. The cost does not depend on the amount of
   * data.
   *
   * @return a view that the caller closes before the engine
   */
  StorageView view();

  /**
   * Makes every commit that returned before this call durable: it survives a crash of the process
   * and of the machine. Commits and reads continue meanwhile.
   *
   * @throws StorageException if durability cannot be guaranteed
   */
  void flush();

  /**
   * Writes a complete copy of everything committed before this call into a new directory. {@link
   * StorageEngineProvider#restore} turns the copy into an engine's directory and detects damage to
   * it. Commits and reads continue meanwhile. The copy is durable when the call returns.
   *
   * @param directory must not exist; its parent must exist
   * @throws StorageException if the copy could not be written; it is then removed
   */
  void checkpoint(Path directory);

  /**
   * Starts to free the space of all that was deleted or overwritten before this call, except what
   * open views need. A member calls it at its quota, when no further commits may come, and for a
   * defragmentation, after which no file of the store should have a deleted value. It must not
   * block; commits and reads continue meanwhile. The default does nothing, which suits an engine
   * that frees space at once.
   *
   * @return completes when the engine has freed what it can, or is closed; fails with a {@link
   *     StorageException}
   */
  default CompletableFuture<Void> reclaimSpace() {
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Returns steps that together read the engine's present files, and check them against their
   * checksums. A member runs one step at a time in the background, and pauses between them, so a
   * step should be short. Commits and reads continue meanwhile. The default has no steps.
   *
   * <p>A step throws {@link StorageException#damage} if it finds damage, and another {@link
   * StorageException} if it cannot tell. It loses no data. It holds nothing before it runs, and may
   * run much later or never. It does nothing if the engine is closed or no longer uses the file.
   */
  default List<Runnable> verifications() {
    return List.of();
  }

  /** Returns the amount of data. Must be cheap enough for one call per second. */
  StorageSizes sizes();

  /**
   * Returns the figures that only this engine has, for monitoring: a server shows each as the
   * metric {@code metastore_storage{name="…"}} and uses none of them. A name is in lower case with
   * underscores and ends with its unit, for example {@code block_cache_bytes} or {@code
   * stall_micros}; a number of things has no unit. Must be cheap enough for one call per second.
   */
  Map<String, Long> statistics();

  /**
   * Returns true while reads that miss the engine's caches take a fifth of a millisecond or more. A
   * member then asks {@link StorageView#isCached} before a get, and reads the other keys on many
   * threads at a time. The answer is a hint, and changes no result.
   *
   * <p>Called by any thread for every request, so it must cost no more than reading a field. It
   * never throws, even after {@link #close}.
   */
  default boolean hasSlowReads() {
    return false;
  }

  /**
   * Frees all resources, including files and threads. Commits since the last flush may be lost.
   * Closing twice is harmless.
   *
   * @throws StorageException if the engine could not shut down cleanly; it is closed nevertheless
   */
  @Override
  void close();
}

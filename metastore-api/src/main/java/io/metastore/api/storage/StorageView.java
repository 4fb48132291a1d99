package io.metastore.api.storage;

import java.util.List;
import java.util.Optional;

/**
 * Point-in-time view of all keyspaces. It contains every batch that was committed before it was
 * opened, and no later one.
 *
 * <p>Thread-safe: several threads may read a view at the same time, while commits, flushes and
 * checkpoints continue. An open view may delay the release of disk space, but never stops a commit.
 */
public interface StorageView extends AutoCloseable {
  /**
   * Reads one key.
   *
   * @return the value, in an array that neither the engine nor the caller may change afterwards;
   *     empty if the key is absent
   * @throws StorageException if the engine cannot read
   * @throws IllegalStateException if the view is closed
   */
  Optional<byte[]> get(Keyspace keyspace, byte[] key);

  /**
   * Reads several keys, which may repeat and be in any order. An engine that can combine the reads
   * should override this method, which speeds up lists of large values. MetaStore compares each
   * value of {@link Keyspace#VALUES} with a checksum of its own, so an engine need not detect
   * damage in those.
   *
   * @return for each key, in the same order, what {@link #get} returns
   * @throws StorageException if the engine cannot read one of the keys
   * @throws IllegalStateException if the view is closed, and there are keys
   */
  default List<Optional<byte[]>> getAll(Keyspace keyspace, List<byte[]> keys) {
    return keys.stream().map(key -> get(keyspace, key)).toList();
  }

  /**
   * Reads the beginning of one key's value. An engine for which a copy of the whole value is costly
   * should override this method, which speeds up reads and conditions that need no value.
   *
   * @param length number of bytes that the caller needs; not negative
   * @return a prefix of the value that has at least this length, or the whole value, in an array
   *     that neither the engine nor the caller may change afterwards; empty if the key is absent
   * @throws StorageException if the engine cannot read
   * @throws IllegalStateException if the view is closed
   */
  default Optional<byte[]> getPrefix(Keyspace keyspace, byte[] key, int length) {
    return get(keyspace, key);
  }

  /**
   * Returns false if a {@link #get} of a key, present or absent, would read from a disk. This
   * method itself must not do so. The answer is a hint, and changes no result; see {@link
   * StorageEngine#hasSlowReads}. The view must be open.
   *
   * @throws StorageException if the engine cannot read
   */
  default boolean isCached(Keyspace keyspace, byte[] key) {
    return true;
  }

  /**
   * Opens a cursor over a range.
   *
   * @param direction {@link ScanDirection#FORWARD} to start with the smallest key, {@link
   *     ScanDirection#BACKWARD} to start with the largest
   * @return a cursor that the caller closes before the view
   * @throws StorageException if the engine cannot read
   * @throws IllegalStateException if the view is closed
   */
  Cursor scan(Keyspace keyspace, KeyRange range, ScanDirection direction);

  /** Frees the view. All its cursors must be closed before. Closing twice is harmless. */
  @Override
  void close();
}

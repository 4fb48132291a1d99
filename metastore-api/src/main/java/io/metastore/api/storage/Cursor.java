package io.metastore.api.storage;

/**
 * Iteration over the entries of a key range in one keyspace of a view. It starts before the first
 * entry.
 *
 * <p>Not thread-safe, but one thread may hand it to another. Must be closed before its view.
 */
public interface Cursor extends AutoCloseable {
  /**
   * Moves to the next entry.
   *
   * @return false if there is no further entry; all later calls return false too
   * @throws StorageException if the engine cannot read
   * @throws IllegalStateException if the cursor, its view or its engine is closed
   */
  boolean next();

  /**
   * Returns the key of the current entry.
   *
   * @return an array that neither the engine nor the caller may change afterwards
   * @throws IllegalStateException if the last {@link #next()} did not return true
   */
  byte[] key();

  /**
   * Returns the value of the current entry.
   *
   * @return an array that neither the engine nor the caller may change afterwards
   * @throws IllegalStateException if the last {@link #next()} did not return true
   * @throws StorageException if the engine cannot read
   */
  byte[] value();

  /**
   * Returns the beginning of the current entry's value. An engine for which a copy of the whole
   * value is costly should override this method, which speeds up lists of keys without values.
   *
   * @param length number of bytes that the caller needs; not negative
   * @return a prefix of the value that has at least this length, or the whole value; in an array
   *     that neither the engine nor the caller may change afterwards
   * @throws IllegalStateException if the last {@link #next()} did not return true
   * @throws StorageException if the engine cannot read
   */
  default byte[] valuePrefix(int length) {
    return value();
  }

  /**
   * Returns the length of the current entry's value, in bytes. An engine that overrides {@link
   * #valuePrefix} should override this method too.
   *
   * @throws IllegalStateException if the last {@link #next()} did not return true
   * @throws StorageException if the engine cannot read
   */
  default int valueLength() {
    return value().length;
  }

  /** Ends the iteration and frees its resources. Closing twice is harmless. */
  @Override
  void close();
}

package io.metastore.core.mvcc;

/**
 * Scan of the keys that were live at one revision, in ascending or descending order. It starts
 * before the first key.
 *
 * <p>Belongs to one thread. Must be closed before the view that it reads.
 */
public interface KeyScan extends AutoCloseable {
  /** Moves to the next live key. Returns false if there is none. */
  boolean next();

  /** Returns the current key. */
  byte[] key();

  /** Returns the key's record at the revision of the scan, as far as the scan reads it. */
  KeyRecord record();

  /** Returns the size of the stored records that the scan has passed for the current key. */
  long storedBytes();

  @Override
  void close();
}

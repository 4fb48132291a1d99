package io.metastore.app.rest;

import io.metastore.api.KeyValue;

/** Limit of what one request reads, so that it costs a large store little. Not thread-safe. */
final class ScanBudget {
  static final int KEYS_MAX = 50_000;
  static final long BYTES_MAX = 32L << 20;

  private int keys;
  private long bytes;

  /** Counts an entry that was read. */
  void spend(KeyValue entry) {
    keys++;
    bytes += entry.key().size() + entry.value().size();
  }

  /** Returns true if more may be read. */
  boolean hasRoom() {
    return keys < KEYS_MAX && bytes < BYTES_MAX;
  }

  /** Returns the size of the keys and values that were read. */
  long bytes() {
    return bytes;
  }

  /** Returns the number of entries that were read. */
  int keys() {
    return keys;
  }
}

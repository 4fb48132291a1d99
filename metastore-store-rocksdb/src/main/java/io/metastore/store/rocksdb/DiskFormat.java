package io.metastore.store.rocksdb;

import java.nio.charset.StandardCharsets;

/**
 * Formats of a store and of its checkpoints. A store moves to a later format only when it needs
 * that format, because earlier releases then refuse it.
 */
enum DiskFormat {
  /** All data is in tables. */
  TABLES(1, ""),
  /** Large records of CURRENT and VERSIONS may be in blob files. */
  BLOBS(2, "0.8.0"),
  /** The default column family may have rows, which earlier releases would overlook. */
  VALUES(3, "0.9.0");

  private final int number;
  private final String release;

  DiskFormat(int number, String release) {
    this.number = number;
    this.release = release;
  }

  boolean includes(DiskFormat other) {
    return number >= other.number;
  }

  /** Returns the content of the marker file, with the first release that reads this format. */
  byte[] marker() {
    return ("rocksdb " + number + "\n" + (this == TABLES ? "" : "release=" + release + "\n"))
        .getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Returns the first entry in the list of a checkpoint. Earlier releases take it for a missing
   * file, and print it in their refusal.
   */
  String checkpointEntry() {
    return "ENGINE format " + number + ", which needs MetaStore " + release + " or later";
  }
}

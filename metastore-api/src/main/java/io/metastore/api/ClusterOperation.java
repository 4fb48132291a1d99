package io.metastore.api;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * Operation that needs the role {@code root}, unless {@link AccessControl#allowOperation} has
 * allowed it to another role. Each one reaches beyond the keys that the role may read or write.
 */
public enum ClusterOperation {
  /**
   * Saving a snapshot. A snapshot has all keys and values, and the hashes of all passwords. It has
   * no token, no key for tokens and no peer key.
   */
  SNAPSHOT,
  /** Seeing the busiest clients: their users, their addresses and the names of their keys. */
  TOP,
  /** Discarding the history of all keys. */
  COMPACT,
  /** Rewriting the files of a member, which takes much of its disk's time. */
  DEFRAGMENT,
  /** Reading the checksums of a member's store, which can reveal short values of any key. */
  HASH;

  /** Returns the name in commands and in the REST API, such as {@code snapshot}. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the operation with a {@link #text}; empty if there is none. */
  public static Optional<ClusterOperation> ofText(String text) {
    return Arrays.stream(values()).filter(one -> one.text().equals(text)).findFirst();
  }
}

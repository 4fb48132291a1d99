package io.metastore.api;

import io.metastore.api.error.MetastoreException;

/** Reason why a watch ended. */
public sealed interface WatchOutcome {
  /** The watch or its store was closed. */
  record Closed() implements WatchOutcome {}

  /**
   * Changes that the watch had not delivered yet were compacted, or the store was restored or
   * replaced. Read the keys again, and watch from the next revision on.
   *
   * @param revision the oldest revision that a watch can still start from; after a restore, the
   *     store's revision, which may be lower than the watch's
   */
  record Compacted(long revision) implements WatchOutcome {}

  /**
   * The watch was refused, or the store failed.
   *
   * @param cause the failure
   */
  record Failed(MetastoreException cause) implements WatchOutcome {}
}

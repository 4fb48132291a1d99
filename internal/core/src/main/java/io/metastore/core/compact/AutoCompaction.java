package io.metastore.core.compact;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * Policy by which the leader compacts automatically. The caller passes the time in, from any
 * monotonic clock.
 *
 * <p>Belongs to one thread.
 */
public sealed interface AutoCompaction permits PeriodicCompaction, RevisionCompaction {
  /** Returns the time between two calls of {@link #tick}. The first call may come sooner. */
  Duration interval();

  /**
   * Checks whether a compaction is due. Called on every member, so that a new leader knows the past
   * revisions.
   *
   * @param revision the store's current revision
   * @param leader true if this member may compact now
   * @return the revision to compact at; empty if no compaction is due
   */
  OptionalLong tick(long revision, boolean leader, long nowNanos);

  /** Called when a compaction that {@link #tick} returned was done, by this or another member. */
  void compacted(long revision, long nowNanos);
}

package io.metastore.core.compact;

import io.metastore.core.mvcc.RevisionGaps;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Automatic compaction that keeps a number of revisions. Every five minutes it compacts at the
 * revision that lies this number behind the newest one. Those of a gap do not count.
 *
 * <p>Source: etcd {@code server/etcdserver/api/v3compactor/revision.go}.
 */
public final class RevisionCompaction implements AutoCompaction {
  private static final Duration INTERVAL = Duration.ofMinutes(5);

  private final long retention;
  private final Supplier<RevisionGaps> gaps;
  private long lastRevision;

  /**
   * Creates the policy.
   *
   * @param retention number of revisions to keep, more than 0
   */
  public RevisionCompaction(long retention, Supplier<RevisionGaps> gaps) {
    this.retention = retention;
    this.gaps = gaps;
  }

  @Override
  public Duration interval() {
    return INTERVAL;
  }

  @Override
  public OptionalLong tick(long revision, boolean leader, long nowNanos) {
    long candidate = gaps.get().back(revision, retention);
    return leader && candidate > 0 && candidate != lastRevision
        ? OptionalLong.of(candidate)
        : OptionalLong.empty();
  }

  @Override
  public void compacted(long revision, long nowNanos) {
    lastRevision = revision;
  }
}

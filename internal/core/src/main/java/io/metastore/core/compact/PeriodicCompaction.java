package io.metastore.core.compact;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Automatic compaction that keeps the history of a period.
 *
 * <p>It notes the current revision ten times per period, or ten times per hour if the period is
 * longer. After the first period, it compacts once per period, or once per hour if the period is
 * longer, at the revision that was current one period ago. A failed compaction is tried again with
 * the next note.
 *
 * <p>Until this member has run for a period, its notes are too young. It then asks the {@link
 * Past}, so that members which restart often compact too.
 *
 * <p>Source: etcd {@code server/etcdserver/api/v3compactor/periodic.go}.
 */
public final class PeriodicCompaction implements AutoCompaction {
  private static final Duration INTERVAL_MAX = Duration.ofHours(1);
  private static final int NOTES_PER_INTERVAL = 10;

  /** Source of the revisions from before this member's start. */
  @FunctionalInterface
  public interface Past {
    /** Returns a revision that is at least so many steps old; empty if none is known. */
    OptionalLong revisionBefore(int steps, Duration step);
  }

  private final Past past;
  private final long periodNanos;
  private final long startNanos;
  private final Duration noteInterval;
  private final Duration compactInterval;
  private final int notesMax;
  private final Deque<Long> notes = new ArrayDeque<>();
  private long lastSuccessNanos;
  private long lastRevision;

  /**
   * Creates the policy.
   *
   * @param period age up to which history is kept, more than 0
   * @param revision the store's current revision
   */
  public PeriodicCompaction(Duration period, long revision, long nowNanos, Past past) {
    this.past = past;
    compactInterval = period.compareTo(INTERVAL_MAX) > 0 ? INTERVAL_MAX : period;
    Duration tenth = compactInterval.dividedBy(NOTES_PER_INTERVAL);
    // A tenth of less than ten nanoseconds would be zero, and the interval must be positive.
    noteInterval = tenth.isZero() ? Duration.ofNanos(1) : tenth;
    // A period of centuries does not fit a long in nanoseconds.
    periodNanos = TimeUnit.NANOSECONDS.convert(period);
    notesMax = Math.toIntExact(periodNanos / noteInterval.toNanos() + 1);
    startNanos = nowNanos;
    lastSuccessNanos = nowNanos - compactInterval.toNanos();
    notes.addLast(revision);
  }

  @Override
  public Duration interval() {
    return noteInterval;
  }

  @Override
  public OptionalLong tick(long revision, boolean leader, long nowNanos) {
    long candidate = notes.getFirst();
    notes.addLast(revision);
    if (notes.size() > notesMax) {
      notes.removeFirst();
    }
    if (!leader || nowNanos - lastSuccessNanos < compactInterval.toNanos()) {
      return OptionalLong.empty();
    }
    if (nowNanos - startNanos < periodNanos) {
      // One step more than the period, which makes up for one jump of the wall clock.
      return past.revisionBefore(notesMax, noteInterval);
    }
    return candidate == lastRevision ? OptionalLong.empty() : OptionalLong.of(candidate);
  }

  @Override
  public void compacted(long revision, long nowNanos) {
    lastRevision = revision;
    lastSuccessNanos = nowNanos;
  }
}

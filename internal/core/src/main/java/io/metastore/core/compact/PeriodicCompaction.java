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
 * <p>Source: etcd {@code server/etcdserver/api/v3compactor/periodic.go}.
 */
public final class PeriodicCompaction implements AutoCompaction {
  private static final Duration INTERVAL_MAX = Duration.ofHours(1);
  private static final int NOTES_PER_INTERVAL = 10;

  private final Duration noteInterval;
  private final Duration compactInterval;
  private final int notesMax;
  private final Deque<Long> notes = new ArrayDeque<>();
  // The first compaction waits for a whole period, later ones for the interval.
  private Duration wait;
  private long lastSuccessNanos;
  private long lastRevision;

  /**
   * Creates the policy.
   *
   * @param period age up to which history is kept, more than 0
   * @param revision the store's current revision
   */
  public PeriodicCompaction(Duration period, long revision, long nowNanos) {
    compactInterval = period.compareTo(INTERVAL_MAX) > 0 ? INTERVAL_MAX : period;
    Duration tenth = compactInterval.dividedBy(NOTES_PER_INTERVAL);
    // A tenth of less than ten nanoseconds would be zero, and the interval must be positive.
    noteInterval = tenth.isZero() ? Duration.ofNanos(1) : tenth;
    // A period of centuries does not fit a long in nanoseconds.
    wait = Duration.ofNanos(TimeUnit.NANOSECONDS.convert(period));
    notesMax = Math.toIntExact(wait.dividedBy(noteInterval) + 1);
    lastSuccessNanos = nowNanos;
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
    boolean due = nowNanos - lastSuccessNanos >= wait.toNanos() && candidate != lastRevision;
    if (!leader || !due) {
      return OptionalLong.empty();
    }
    wait = compactInterval;
    return OptionalLong.of(candidate);
  }

  @Override
  public void compacted(long revision, long nowNanos) {
    lastRevision = revision;
    lastSuccessNanos = nowNanos;
  }
}

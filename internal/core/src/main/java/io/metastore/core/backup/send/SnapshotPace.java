package io.metastore.core.backup.send;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.task.Pace;
import io.metastore.core.task.TaskScope;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Pauses of a snapshot that is copied while clients write. Without them, the writes wait for a
 * processor that the copy has taken. Without writes there are no pauses.
 *
 * <p>Belongs to one thread.
 */
final class SnapshotPace {
  /** Time of work between two pauses. */
  private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /** Length of a pause, as a multiple of the work before it. */
  private static final int PAUSE_FACTOR = 3;

  /**
   * Sum of pauses after which each is only as long as the work before it. That shortens the copy of
   * a large store, whose view keeps old files on the disk.
   */
  private static final long LONG_PAUSES_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

  /** Time after a write in which further ones are expected. */
  private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Records between two looks at the clock. */
  private static final int RECORDS = 32;

  private final LongSupplier newestRevision;
  private final LongSupplier nanoTime;
  private final Pause pause;
  private final Pace pace = new Pace(1, Duration.ofNanos(STEP_NANOS));
  private long revision;
  private int records;
  private long stepStarted;
  private long lastWrite;
  private long pausedNanos;

  /** Pause of the copying thread. */
  @FunctionalInterface
  interface Pause {
    void take(long nanos) throws InterruptedException;
  }

  /**
   * Creates the pace of one copy.
   *
   * @param newestRevision returns the store's newest revision, which tells whether clients write
   */
  SnapshotPace(LongSupplier newestRevision) {
    this(newestRevision, System::nanoTime, TaskScope::pause);
  }

  /** Creates the pace of one copy with a clock of a test. */
  SnapshotPace(LongSupplier newestRevision, LongSupplier nanoTime, Pause pause) {
    this.newestRevision = newestRevision;
    this.nanoTime = nanoTime;
    this.pause = pause;
    this.revision = newestRevision.getAsLong();
    this.stepStarted = nanoTime.getAsLong();
    this.lastWrite = stepStarted - QUIET_NANOS;
  }

  /** Called after each record. Pauses from time to time. */
  void copied() {
    records++;
    if (records % RECORDS != 0) {
      return;
    }
    long now = nanoTime.getAsLong();
    long work = now - stepStarted;
    if (work < STEP_NANOS) {
      return;
    }
    long newest = newestRevision.getAsLong();
    if (newest != revision) {
      revision = newest;
      lastWrite = now;
    }
    if (now - lastWrite < QUIET_NANOS) {
      long nanos = pace.pauseNanos(work) * (pausedNanos < LONG_PAUSES_NANOS_MAX ? PAUSE_FACTOR : 1);
      pausedNanos += nanos;
      pause(nanos);
    }
    stepStarted = nanoTime.getAsLong();
  }

  private void pause(long nanos) {
    try {
      pause.take(nanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw MetastoreException.of(ErrorCode.STOPPED);
    }
  }
}

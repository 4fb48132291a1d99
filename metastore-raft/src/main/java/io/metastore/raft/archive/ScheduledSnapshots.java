package io.metastore.raft.archive;

import io.metastore.api.backup.BackupPlan;
import io.metastore.backup.location.Location;
import io.metastore.core.task.Pace;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.options.FileErrors;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Task that saves the snapshots of a plan when they are due, and retries after a failure. The
 * schedule continues after the newest snapshot in the target, so a restart changes nothing.
 *
 * <p>Old files are removed before a snapshot as well as after it, so that a full target recovers.
 *
 * <p>A second task reports a snapshot that is overdue, because a call of the target may hang.
 *
 * <p>A snapshot waits for a linearizable read. A member that is cut off, or has not caught up,
 * would otherwise displace good snapshots by old or empty ones.
 *
 * <p>Only the task writes the fields.
 */
public final class ScheduledSnapshots {
  private static final Duration TICK = Duration.ofMillis(250);
  private static final Duration RETRY_MAX = Duration.ofMinutes(1);

  /** Step back of the clock from which on the times that it showed before count as wrong. */
  private static final Duration SET_BACK_MIN = Duration.ofMinutes(1);

  /** Least pause after a failure, as a multiple of the time that the attempt has taken. */
  private static final int PAUSE_FACTOR = 3;

  /** A removal may read a whole snapshot, so the pause after its failures doubles up to this. */
  private static final Duration REMOVAL_PAUSE_MAX = Duration.ofHours(1);

  private final BackupPlan plan;
  private final SnapshotDeadline deadline;
  private final SnapshotLayout layout;
  private final Function<Duration, CompletableFuture<?>> linearizableRead;
  private final InstantSource clock;
  private final Duration retry;
  private final Pace retries = new Pace(PAUSE_FACTOR, Duration.ZERO);

  // The folder from which the schedule was read; null before the first time.
  private @Nullable Location known;
  private Instant next = Instant.MIN;
  private Instant nextRemoval = Instant.MIN;
  // The pause after the last removal if it has failed; otherwise zero.
  private Duration removalPause = Duration.ZERO;
  // False until the first removal since this member has become responsible.
  private boolean removalTried;
  // True if the last attempt to save has failed, which is reported already.
  private boolean saveFailed;
  // The latest time that the clock has shown since it was last set back.
  private Instant latest = Instant.MIN;
  // Beginning of a wait for a linearizable read that has not been reported; null without one.
  private @Nullable Instant waitingSince;

  private volatile boolean saving;

  /**
   * Creates the task without starting it.
   *
   * @param linearizableRead gets a timeout, and completes when the store is current
   */
  public ScheduledSnapshots(
      BackupPlan plan,
      SnapshotLayout layout,
      Function<Duration, CompletableFuture<?>> linearizableRead,
      InstantSource clock) {
    this.plan = plan;
    deadline = new SnapshotDeadline(plan);
    this.layout = layout;
    this.linearizableRead = linearizableRead;
    this.clock = clock;
    retry = plan.isArchive() ? Collections.min(List.of(plan.logInterval(), RETRY_MAX)) : RETRY_MAX;
  }

  /** Starts the task. */
  public void start(TaskScope scope) {
    scope.forkEvery("snapshot-deadline", SnapshotDeadline.CHECK_INTERVAL, this::reportIfOverdue);
    // A platform thread, because calls of the engine and the file system take long.
    scope.forkPlatformRetrying(
        plan.isArchive() ? "archive-snapshots" : "snapshots",
        () -> {
          while (true) {
            look();
            TaskScope.pause(TICK.toNanos());
          }
        });
  }

  private void reportIfOverdue() {
    Instant now = clock.instant();
    deadline
        .overdue(now, System.nanoTime())
        .ifPresent(
            late ->
                layout.failed(
                    new IOException("a snapshot has been due for " + late.toSeconds() + " s"),
                    now));
  }

  private void look() throws InterruptedException {
    Instant now = clock.instant();
    if (now.plus(SET_BACK_MIN).isBefore(latest)) {

      waitingSince = null;
      next = now;
      nextRemoval = now;
      latest = now;
    }
    latest = now.isAfter(latest) ? now : latest;
    Optional<Location> folder = layout.folder();
    deadline.setResponsible(folder.isPresent());
    if ((layout.needsRoom() || (folder.isPresent() && removalPause.isPositive()))
        && !now.isBefore(nextRemoval)) {
      removeOld(now);
    }
    if (folder.isPresent() && known != null && !folder.get().equals(known)) {
      next = now;
    }
    if (folder.isPresent() && (!now.isBefore(next) || layout.isLost())) {
      known = folder.get();
      saveIfDue(now);
    }
    removalTried &= folder.isPresent();
    if (folder.isPresent() && !removalTried && !saveFailed && now.isBefore(next)) {
      resumeRemoval(now);
    }
  }

  /** Finds the files that an earlier process or leader could not delete, and has reported. */
  private void resumeRemoval(Instant now) throws InterruptedException {
    try {
      var _ = linearizableRead.apply(retry).get();
      removeOld(now);
    } catch (ExecutionException notCurrent) {
      // A stale store must not decide what is old. The next look tries again.
    }
  }

  private void removeOld(Instant now) {
    removalTried = true;
    if (layout.removeOld(now)) {
      removalPause = Duration.ZERO;
    } else if (removalPause.isZero() || layout.needsRoom()) {
      removalPause = retry;
    } else {
      removalPause = Collections.min(List.of(removalPause.multipliedBy(2), REMOVAL_PAUSE_MAX));
    }
    nextRemoval = clock.instant().plus(removalPause.isZero() ? retry : removalPause);
  }

  private void nothingDue() {
    deadline.met(next, Duration.ZERO);
    layout.nothingDue();
  }

  private void saveIfDue(Instant now) throws InterruptedException {
    long started = System.nanoTime();
    saveFailed = false;
    try {
      if (waitingSince == null) {
        // Another member may have saved it.
        next = layout.newest(now).map(plan::snapshotAfter).orElse(now);
      }
      if (now.isBefore(next)) {
        nothingDue();
      } else if (isCurrent(now)) {
        // A store that was not current may not have known its history.
        next = layout.newest(now).map(plan::snapshotAfter).orElse(now);
        if (now.isBefore(next)) {
          nothingDue();
          return;
        }
        removeOld(now);
        Instant begun = clock.instant();
        save(begun);
        next = plan.snapshotAfter(begun);
        deadline.met(next, Duration.ofNanos(System.nanoTime() - started));
        removeOld(begun);
      }
    } catch (IOException | RuntimeException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException("closed while a snapshot was saved");
      }
      Duration pause =
          Duration.ofNanos(
              Math.max(retry.toNanos(), retries.pauseNanos(System.nanoTime() - started)));
      next = Collections.min(List.of(now.plus(pause), plan.snapshotAfter(now)));
      saveFailed = true;
      deadline.failureReported();
      layout.failed(e instanceof IOException io ? io : new IOException(e.getMessage(), e), next);
    }
  }

  private void save(Instant begun) throws IOException {
    saving = true;
    try {
      layout.save(begun);
    } finally {
      saving = false;
    }
  }

  /** Returns true while a snapshot is being saved. Thread-safe. */
  public boolean isSaving() {
    return saving;
  }

  /**
   * Returns true if the store has everything that was committed before the call. An election is no
   * failure, but each minute without success is one.
   */
  private boolean isCurrent(Instant begun) throws InterruptedException {
    Instant since = waitingSince == null ? begun : waitingSince;
    waitingSince = null;
    try {
      var _ = linearizableRead.apply(RETRY_MAX).get();
      return true;
    } catch (ExecutionException e) {
      Instant now = clock.instant();
      if (now.isBefore(since.plus(RETRY_MAX))) {
        waitingSince = since;
      } else {
        layout.failed(
            new IOException(
                "the store is not known to be current: " + FileErrors.describeRootCause(e)),
            now);
      }
      return false;
    }
  }
}

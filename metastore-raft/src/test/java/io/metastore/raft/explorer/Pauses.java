package io.metastore.raft.explorer;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Pauses of the threads and of the disk of one run of a member. Threads pass thousands of places
 * each second, so they pause only while the member is shaken, or while a later term can overtake
 * their request. Thread-safe.
 */
final class Pauses {
  /**
   * Monitors are few, and guard Ratis' term, vote and role. Other locks are left far more often.
   */
  private static final double MONITOR_RATE = 0.5;

  private static final double LOCK_RATE = 0.05;
  private static final double DISK_RATE = 0.02;
  private static final long PAUSE_MILLIS_MAX = 300;

  private final Stage stage;
  private final String member;
  private final AtomicLong suspensionMillis = new AtomicLong();
  private volatile long shakenUntilNanos = System.nanoTime();
  private volatile long stalledUntilNanos = System.nanoTime();
  private volatile long laggingUntilNanos = System.nanoTime();

  Pauses(Stage stage, String member) {
    this.stage = stage;
    this.member = member;
  }

  void shake(long millis) {
    shakenUntilNanos =
        Math.max(
            shakenUntilNanos,
            System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis * stage.tempo));
  }

  void stall(long millis) {
    stalledUntilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis * stage.tempo);
  }

  void lag(long millis) {
    laggingUntilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis * stage.tempo);
  }

  /** Makes the next append wait for a later term, for a limited time. */
  void suspend(long millis) {
    suspensionMillis.set(millis);
  }

  /** Called before the entries of the leader of a term are appended. */
  void appending(long term) {
    stage.moment(Moment.APPENDING, member);
    long millis = suspensionMillis.getAndSet(0);
    try {
      if (millis > 0) {
        stage.links.awaitTermAfter(member, term, millis);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Ends the shaking, the stall and the lag. */
  void end() {
    laggingUntilNanos = System.nanoTime();
    shakenUntilNanos = System.nanoTime();
    stalledUntilNanos = System.nanoTime();
  }

  /** Called by a thread that has left a monitor or another lock at a place in the code. */
  void lockLeft(String place, boolean monitor) {
    if (shakenUntilNanos - System.nanoTime() > 0) {
      pause(place, monitor ? MONITOR_RATE : LOCK_RATE, monitor ? 30 : 2, PAUSE_MILLIS_MAX);
    }
  }

  /**
   * Called by a thread with a request whose term is about to end. An early pause leaves nothing to
   * race for, so most come right before the change.
   *
   * @param changing true before a change of the log; false after a monitor
   */
  void overtaken(String place, boolean changing) {
    pause(place, changing ? 0.9 : 0.15, 100, PAUSE_MILLIS_MAX);
  }

  /** Called before a file is synced. */
  void syncing() {
    pause("disk", DISK_RATE, 2, PAUSE_MILLIS_MAX);
    while (stalledUntilNanos - System.nanoTime() > 0 && stage.choices.isOpen() && sleep(5)) {}
  }

  /** Called before the commit stage applies entries. */
  void applying() {
    pause("apply", stage.plan.lagRate(), 2, 40);
    while (laggingUntilNanos - System.nanoTime() > 0 && stage.choices.isOpen() && sleep(10)) {}
  }

  private void pause(String place, double rate, long millisMin, long millisMax) {
    Decision pause =
        stage.choices.at(
            member + " " + place,
            dice ->
                dice.chance(rate)
                    ? Decision.of("pause", dice.between(millisMin, millisMax))
                    : Decision.NONE);
    if (!pause.equals(Decision.NONE)) {
      var _ = sleep(pause.millis());
    }
  }

  /** Returns false if the thread is interrupted, which the member's code must still see. */
  private boolean sleep(long millis) {
    try {
      stage.sleep(millis);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}

package io.metastore.core.watch;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Timers of the hub's thread: periodic notices of progress, and checks for clients that take
 * nothing. Belongs to that thread.
 */
final class Timers {
  /**
   * Fraction of the interval that is added at random, so that clients that connected together do
   * not stay synchronized.
   */
  private static final int JITTER_PART = 10;

  /** Longest time that the hub's thread sleeps. */
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The number tells equal times apart. */
  private record Due(BufferedStream stream, long atNanos, long intervalNanos, long number) {}

  private final long intervalNanos;
  private final long stuckAfterNanos;
  private final NavigableSet<Due> notices =
      new TreeSet<>(
          Comparator.<Due>comparingLong(due -> due.atNanos() - originNanos())
              .thenComparingLong(Due::number));
  private final Map<BufferedStream, Due> nextNotices = new HashMap<>();
  private long lastNumber;
  private final Map<BufferedStream, Long> backlogged = new LinkedHashMap<>();
  private long nextLookNanos;
  private final long originNanos = System.nanoTime();

  Timers(WatchHubOptions options) {
    intervalNanos = options.progressInterval().toNanos();
    stuckAfterNanos = options.stuckAfter().toNanos();
    nextLookNanos = originNanos;
  }

  private long originNanos() {
    return originNanos;
  }

  /** Starts periodic notices of progress for a stream. */
  void startNotices(BufferedStream stream) {
    long interval =
        intervalNanos
            + ThreadLocalRandom.current().nextLong(Math.max(1, intervalNanos / JITTER_PART));
    plan(stream, System.nanoTime(), interval);
  }

  private void plan(BufferedStream stream, long now, long interval) {
    Due due = new Due(stream, now + interval, interval, ++lastNumber);
    notices.add(due);
    nextNotices.put(stream, due);
  }

  /** Ends the timers of a closed stream, which would keep it in memory. */
  void forget(BufferedStream stream) {
    Due due = nextNotices.remove(stream);
    if (due != null) {
      notices.remove(due);
    }
    backlogged.remove(stream);
  }

  /** Starts checks of a stream whose client does not take the waiting responses. */
  void checkIfStuck(BufferedStream stream, long sent) {
    if (backlogged.isEmpty()) {
      nextLookNanos = System.nanoTime() + stuckAfterNanos;
    }
    backlogged.put(stream, sent);
  }

  /** Returns the time until the next timer is due, in nanoseconds. */
  long untilNextNanos() {
    long now = System.nanoTime();
    long wait = IDLE_NANOS;
    if (!notices.isEmpty()) {
      wait = Math.min(wait, notices.first().atNanos() - now);
    }
    if (!backlogged.isEmpty()) {
      wait = Math.min(wait, nextLookNanos - now);
    }
    return Math.max(0, wait);
  }

  /**
   * Runs the timers that are due.
   *
   * @param position position of the hub
   * @param unsync receives watchers that are no longer synced
   */
  void run(long position, Consumer<Watcher> unsync) {
    if (notices.isEmpty() && backlogged.isEmpty()) {
      return;
    }
    long now = System.nanoTime();
    while (!notices.isEmpty() && notices.first().atNanos() - now <= 0) {
      Due due = notices.removeFirst();
      nextNotices.remove(due.stream());
      if (due.stream().reportProgressOfQuiet(position)) {
        plan(due.stream(), now, due.intervalNanos());
      }
    }
    if (!backlogged.isEmpty() && nextLookNanos - now <= 0) {
      nextLookNanos = now + stuckAfterNanos;
      checkStuck(unsync);
    }
  }

  private void checkStuck(Consumer<Watcher> unsync) {
    List<Watcher> unsynced = new ArrayList<>();
    Iterator<Map.Entry<BufferedStream, Long>> entries = backlogged.entrySet().iterator();
    while (entries.hasNext()) {
      Map.Entry<BufferedStream, Long> entry = entries.next();
      long sent = entry.getKey().checkStuck(entry.getValue(), unsynced);
      if (sent < 0) {
        entries.remove();
      } else {
        entry.setValue(sent);
      }
    }
    unsynced.forEach(unsync);
  }
}

package io.metastore.protocol.logging;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Recent events of one member, in memory (ADR 100). A line {@linkplain LogLine#asEvent() that is an
 * event} goes to the list of the thread that writes it. A member binds its list to the thread that
 * starts it, and each task scope passes the list on to its tasks. So the members in one JVM keep
 * their events apart.
 *
 * <p>A full list drops the oldest event with the most frequent text. So a night of elections does
 * not displace the one failed backup. Thread-safe.
 */
public final class EventLog {
  /** Number of events that a member keeps. */
  public static final int EVENTS_MAX = 500;

  static final int CHARS_MAX = 800;

  private static final ThreadLocal<@Nullable EventLog> BOUND = new ThreadLocal<>();

  /**
   * What has happened.
   *
   * @param details the keys and values of the line, in their order
   */
  public record Event(Instant time, Level level, String text, Map<String, String> details) {}

  private final Path directory;
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock, like the fields below. The oldest event comes first.
  private final Deque<Event> events = new ArrayDeque<>();
  private final Map<String, Integer> countByText = new HashMap<>();
  private long dropped;

  private EventLog(Path directory) {
    this.directory = directory;
  }

  /**
   * Returns the list for the member with a data directory. It is a new one, unless this thread
   * belongs to that member and starts it again.
   */
  public static EventLog of(Path directory) {
    EventLog bound = BOUND.get();
    return bound != null && bound.directory.equals(directory) ? bound : new EventLog(directory);
  }

  /** Returns the list of this thread; null if the thread belongs to no member. */
  public static @Nullable EventLog current() {
    return BOUND.get();
  }

  /** Makes a list that of this thread. Returns the former one, for the caller to bind again. */
  public static @Nullable EventLog bind(@Nullable EventLog events) {
    EventLog former = BOUND.get();
    if (events == null) {
      BOUND.remove();
    } else {
      BOUND.set(events);
    }
    return former;
  }

  /** Runs an action for a member on a thread that is not one of its tasks, such as Ratis'. */
  public static void runFor(@Nullable EventLog events, Runnable action) {
    EventLog former = bind(events);
    try {
      action.run();
    } finally {
      bind(former);
    }
  }

  void add(Level level, String text, Map<String, String> details) {
    Map<String, String> kept = new LinkedHashMap<>();
    details.forEach((key, value) -> kept.put(key, shortened(value)));
    lock.lock();
    try {
      var event =
          new Event(Instant.now(), level, shortened(text), Collections.unmodifiableMap(kept));
      events.add(event);
      countByText.merge(event.text(), 1, Integer::sum);
      if (events.size() > EVENTS_MAX) {
        dropOne();
      }
    } finally {
      lock.unlock();
    }
  }

  private void dropOne() {
    int most = Collections.max(countByText.values());
    for (Iterator<Event> oldest = events.iterator(); oldest.hasNext(); ) {
      String text = oldest.next().text();
      if (countByText.getOrDefault(text, 0) == most) {
        oldest.remove();
        countByText.compute(text, (same, count) -> most == 1 ? null : most - 1);
        dropped++;
        return;
      }
    }
  }

  private static String shortened(String text) {
    return text.codePointCount(0, text.length()) <= CHARS_MAX
        ? text
        : text.substring(0, text.offsetByCodePoints(0, CHARS_MAX)) + "...";
  }

  /** Returns so many of the newest events at most, the oldest first. */
  public List<Event> newest(int count) {
    lock.lock();
    try {
      return events.stream().skip(Math.max(0, events.size() - count)).toList();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the number of events for which the list had no room. */
  public long dropped() {
    lock.lock();
    try {
      return dropped;
    } finally {
      lock.unlock();
    }
  }
}

package io.metastore.raft.explorer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * What held messages wait for: the ends of cuts, and later terms. Every wait ends with {@link
 * #heal}, except that for a frozen member. Thread-safe.
 */
final class Links {
  /** Stands for a sender in a cut that holds only requests with entries, of any leader. */
  static final String ENTRIES = "entries";

  /** Stands for a sender in a cut that holds entries and notices of snapshots, of any leader. */
  static final String LOG = "log";

  private record Link(String from, String to) {}

  private final int tempo;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  // All guarded by the lock.
  private final Map<Link, Long> cutUntilNanos = new HashMap<>();
  private final Map<String, Long> terms = new HashMap<>();
  private final List<String> awaited = new ArrayList<>();
  private final Map<String, Long> lastFrames = new HashMap<>();
  private final List<String> frozen = new ArrayList<>();
  private final List<String> slow = new ArrayList<>();
  private long frames;
  private long setUpMillis;
  private long slowUntilNanos = System.nanoTime();
  private boolean healed;

  /**
   * Creates links that are all open.
   *
   * @param tempo factor for all times
   */
  Links(int tempo) {
    this.tempo = tempo;
  }

  void cut(String from, String to, long millis) {
    long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis * tempo);
    locked(() -> cutUntilNanos.merge(new Link(from, to), until, Math::max));
  }

  /** Ends the cuts from and to a member, except that of its entries. */
  void open(String member) {
    lock.lock();
    try {
      cutUntilNanos
          .keySet()
          .removeIf(
              link ->
                  !link.from().equals(ENTRIES)
                      && (link.from().equals(member) || link.to().equals(member)));
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Holds all messages from and to a member until {@link #thaw}. */
  void freeze(String member) {
    locked(() -> frozen.add(member));
  }

  /** Keeps a member from catching up until {@link #releaseLog}. It still answers heartbeats. */
  void holdLog(String member) {
    locked(() -> slow.add(member));
  }

  void releaseLog() {
    release(slow);
  }

  void thaw() {
    release(frozen);
  }

  private void release(List<String> members) {
    lock.lock();
    try {
      members.clear();
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Makes each connection that begins within {@code forMillis} wait for {@code millis}. */
  void slowSetUp(long millis, long forMillis) {
    lock.lock();
    try {
      setUpMillis = millis;
      slowUntilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(forMillis * tempo);
    } finally {
      lock.unlock();
    }
  }

  /** Waits for as long as a new connection takes now. */
  void setUp() throws InterruptedException {
    delay(locked(() -> slowUntilNanos - System.nanoTime() > 0 ? setUpMillis : 0));
  }

  boolean isCut(String from, String to) {
    return locked(() -> cutNanos(from, to) > 0);
  }

  private long cutNanos(String from, String to) {
    if (frozen.contains(from) || frozen.contains(to) || (from.equals(LOG) && slow.contains(to))) {
      return Long.MAX_VALUE;
    }
    Long until = cutUntilNanos.get(new Link(from, to));
    return healed || until == null ? 0 : until - System.nanoTime();
  }

  void awaitOpen(String from, String to) throws InterruptedException {
    lock.lock();
    try {
      for (long nanos = cutNanos(from, to); nanos > 0; nanos = cutNanos(from, to)) {
        var _ = changed.awaitNanos(nanos);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Notes a frame of a member, before it is passed on. */
  void sent(String member) {
    locked(() -> lastFrames.put(member, ++frames));
  }

  /** Returns the number of frames so far. */
  long frames() {
    return locked(() -> frames);
  }

  /** Returns the senders of the frames that have followed a number of frames. */
  List<String> sendersAfter(long count) {
    return locked(
        () ->
            lastFrames.entrySet().stream()
                .filter(last -> last.getValue() > count)
                .map(Map.Entry::getKey)
                .toList());
  }

  /** Returns the latest term in a request from or to a member. */
  long term(String member) {
    return locked(() -> terms.getOrDefault(member, 0L));
  }

  /** Notes a term of a member. Returns true if it is a later one, for which a message waits. */
  boolean reach(String member, long term) {
    return locked(
        () -> {
          if (term <= terms.getOrDefault(member, 0L)) {
            return false;
          }
          terms.put(member, term);
          changed.signalAll();
          return awaited.contains(member);
        });
  }

  /** Waits until a member reaches a later term than the given one, for a limited time. */
  void awaitTermAfter(String member, long term, long millisMax) throws InterruptedException {
    lock.lock();
    awaited.add(member);
    try {
      await(() -> terms.getOrDefault(member, 0L) > term, millisMax);
    } finally {
      awaited.remove(member);
      lock.unlock();
    }
  }

  /** Waits for a time. */
  void delay(long millis) throws InterruptedException {
    lock.lock();
    try {
      await(() -> false, millis);
    } finally {
      lock.unlock();
    }
  }

  private void await(BooleanSupplier condition, long millisMax) throws InterruptedException {
    long nanos = TimeUnit.MILLISECONDS.toNanos(millisMax * tempo);
    while (nanos > 0 && !healed && !condition.getAsBoolean()) {
      nanos = changed.awaitNanos(nanos);
    }
  }

  void heal() {
    lock.lock();
    try {
      healed = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private <T> T locked(Supplier<T> code) {
    lock.lock();
    try {
      return code.get();
    } finally {
      lock.unlock();
    }
  }
}

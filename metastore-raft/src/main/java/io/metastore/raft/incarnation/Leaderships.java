package io.metastore.raft.incarnation;

import io.metastore.core.message.LastEntry;
import io.metastore.core.message.LeaderHistory;
import io.metastore.core.message.Leadership;
import io.metastore.core.message.LogStanding;
import io.metastore.core.task.Signals;
import io.metastore.core.task.Ticks;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/**
 * The latest leaderships that this member knows, by which it refuses a leader with another {@link
 * LogHistory}. A leader adds its own, and the others learn them only from their leader.
 *
 * <p>Thread-safe. Only {@link HistoryCheck} writes them to the disk, so no election waits for that.
 */
public final class Leaderships {
  /** Another history is recognised if it has branched off within this many leaderships. */
  public static final int KNOWN_MAX = 256;

  private final Incarnation incarnation;
  private final LocalLog log;
  private final Semaphore changed = new Signals();
  private final ReentrantLock lock = new ReentrantLock();
  // Written under the lock. In the order of their terms.
  private volatile List<Leadership> known;
  // Written under the lock, after the list: the last term in which this run has led.
  private volatile long ledTerm;
  // The leader whose request was accepted last, and when. 0 if it may have restarted since.
  private final AtomicLong leader = new AtomicLong();
  private volatile long heardNanos;

  Leaderships(Incarnation incarnation, LocalLog log) {
    this.incarnation = incarnation;
    this.log = log;
    this.known = incarnation.storedLeaderships();
  }

  /** Returns the history of this member. If it has begun to lead, its leadership gets an id. */
  LogHistory own() throws IOException {
    LogStanding now = log.standing();
    if (now.getLeads() && now.getTerm() > ledTerm) {
      log.entryBeforeLeadership(now.getTerm()).ifPresent(previous -> lead(now.getTerm(), previous));
    }
    return new LogHistory(now, known);
  }

  private void lead(long term, LastEntry previous) {
    long id = ThreadLocalRandom.current().nextLong();
    lock.lock();
    try {
      if (term > ledTerm) {
        add(List.of(Leadership.newBuilder().setTerm(term).setId(id).setPrevious(previous).build()));
        ledTerm = term;
      }
    } finally {
      lock.unlock();
    }
  }

  private void add(List<Leadership> more) {
    lock.lock();
    try {
      Map<Long, Leadership> byTerm = new TreeMap<>();
      Stream.concat(known.stream(), more.stream()).forEach(one -> byTerm.put(one.getTerm(), one));
      List<Leadership> latest =
          byTerm.values().stream().skip(Math.max(0, byTerm.size() - KNOWN_MAX)).toList();
      if (!latest.equals(known)) {
        known = latest;
        changed.release();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Returns the bytes that a leader adds to its requests until the follower has accepted one. */
  public byte[] announcement() throws IOException {
    return LeaderHistory.newBuilder().addAllLeaderships(own().leaderships()).build().toByteArray();
  }

  /**
   * Checks the {@link #announcement} in the request of a leader.
   *
   * @throws IOException if the request must not be executed
   */
  public void checkLeader(long member, long term, byte[] announcement) throws IOException {
    LogStanding leads =
        LogStanding.newBuilder()
            .setTerm(term)
            .setLeads(true)
            .setLast(LastEntry.newBuilder().setTerm(term))
            .build();
    List<Leadership> theirs = LeaderHistory.parseFrom(announcement).getLeadershipsList();
    if (!accept(member, new LogHistory(leads, theirs))) {
      throw new OtherHistoryException(member, /* leader= */ true);
    }
  }

  /** Returns false if a member has another history. Otherwise learns from it, if it leads. */
  boolean accept(long member, LogHistory theirs) throws IOException {
    LogHistory own = own();
    boolean same = !own.contradicts(theirs);
    if (same && theirs.isLeaderFor(own)) {
      add(theirs.leaderships());
    } else {
      leader.compareAndSet(member, 0);
    }
    return same;
  }

  /** Records that a request of the present leader has passed the checks. */
  public void heard(long member) {
    heardNanos = System.nanoTime();
    leader.set(member);
  }

  /**
   * Returns true if the indexes that a member names are those of this member's log. Ratis remembers
   * its leader even if that has restarted on an older copy, and leads another history.
   */
  public boolean follows(long member) {
    return leader.get() == member;
  }

  boolean hasHeardLeaderWithin(Duration time) {
    return leader.get() != 0 && System.nanoTime() - heardNanos < time.toNanos();
  }

  /** Waits until there is something to save. Returns false after the time. */
  boolean awaitChange(Duration max) throws InterruptedException {
    return changed.tryAcquire(Ticks.untilNext(max), TimeUnit.NANOSECONDS);
  }

  /** Writes the leaderships to the disk, if they have changed. Blocks. */
  void save() throws IOException {
    incarnation.recordLeaderships(known);
  }
}

package io.metastore.raft.ratis.election;

import io.metastore.raft.disk.MemberDisks;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Candidacy;

/**
 * Lock that makes the check of a request's term and its execution one step, as Raft requires.
 *
 * <p>Ratis 3.3.1 checks the term of entries under its monitor, leaves it, and appends them later. A
 * vote for the next term can pass in between. It is given for a log without the entries, which are
 * then confirmed to the old leader, committed, and lost.
 *
 * <p>Requests of the present leader share the lock, so that its heartbeats do not wait for its
 * entries. Every request that can change the term, the vote or the leader holds it alone. The
 * member does not become a candidate while the lock is held.
 *
 * <p>Ratis writes a term, a vote and the end of a snapshot's installation under its monitor. So
 * while a disk stalls, requests that could wait for such a write are refused here (ADR 41).
 *
 * <p>Thread-safe.
 */
public final class TermLock {
  /** Execution of a request. */
  @FunctionalInterface
  public interface Step<T> {
    T run() throws IOException;
  }

  /** Term of a step that ends no candidacy. */
  public static final long NO_TERM = -1;

  /** Refusal of a request that would wait for a stalled disk. It has changed nothing. */
  public static final class StalledException extends ServerNotReadyException {
    private static final long serialVersionUID = 1L;

    StalledException() {
      super("a disk of this member stalls");
    }
  }

  /** Interval at which a waiting request looks for a stall. */
  private static final Duration STALL_INTERVAL = Duration.ofMillis(20);

  private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
  private final Duration waitMax;
  private final MemberDisks disks;

  /**
   * Creates the lock.
   *
   * @param waitMax time after which a request is refused, because its sender has given it up
   */
  public TermLock(Duration waitMax, MemberDisks disks) {
    this.waitMax = waitMax;
    this.disks = disks;
  }

  /** Refuses a request while the log stalls, or while the owner of the lock waits for the store. */
  void requireNoStall() throws StalledException {
    if (disks.log().isBlocked() || (disks.store().isBlocked() && lock.isWriteLocked())) {
      throw new StalledException();
    }
  }

  /** Returns true if no request is being executed. */
  public boolean isFree() {
    return !lock.isWriteLocked() && lock.getReadLockCount() == 0;
  }

  /** Executes entries or a heartbeat of the leader of a term. */
  public <T> T runAppend(RaftServer.Division division, long term, Step<T> step) throws IOException {
    acquire(lock.readLock());
    try {
      DivisionInfo info = division.getInfo();
      // Only the requests of the present leader never meet a write of the term.
      if (term != info.getCurrentTerm() || info.getLeaderId() == null) {
        requireNoStall();
      }
      if (changesNoLeader(division, term)) {
        return step.run();
      }
    } finally {
      lock.readLock().unlock();
    }
    return runExclusive(division, term, step);
  }

  private static boolean changesNoLeader(RaftServer.Division division, long term) {
    DivisionInfo info = division.getInfo();
    return term < info.getCurrentTerm()
        || (!Candidacy.isCandidate(division)
            && term == info.getCurrentTerm()
            && info.getLeaderId() != null);
  }

  /**
   * Executes a request while no other one is executed.
   *
   * @param term a candidacy in this term or an earlier one ends first
   */
  public <T> T runExclusive(RaftServer.Division division, long term, Step<T> step)
      throws IOException {
    requireNoStall();
    acquire(lock.writeLock());
    return runAndUnlock(division, term, step);
  }

  /** Does the same for a task of this member, which waits as long as the disk takes. */
  public <T> T runOwn(RaftServer.Division division, long term, Step<T> step) throws IOException {
    try {
      lock.writeLock().lockInterruptibly();
    } catch (InterruptedException e) {
      throw interrupted();
    }
    return runAndUnlock(division, term, step);
  }

  private <T> T runAndUnlock(RaftServer.Division division, long term, Step<T> step)
      throws IOException {
    try {
      if (term >= division.getInfo().getCurrentTerm()) {
        Candidacy.withdraw(division);
      }
      return step.run();
    } finally {
      lock.writeLock().unlock();
    }
  }

  private void acquire(Lock part) throws IOException {
    try {
      for (long waited = 0; !part.tryLock(STALL_INTERVAL.toNanos(), TimeUnit.NANOSECONDS); ) {
        requireNoStall();
        waited += STALL_INTERVAL.toNanos();
        if (waited >= waitMax.toNanos()) {
          throw new ServerNotReadyException("an earlier request is still being executed");
        }
      }
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  private static InterruptedIOException interrupted() {
    Thread.currentThread().interrupt();
    return new InterruptedIOException("this member stops");
  }
}

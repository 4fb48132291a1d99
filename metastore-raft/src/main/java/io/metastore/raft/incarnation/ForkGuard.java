package io.metastore.raft.incarnation;

import io.metastore.core.message.IncarnationState;
import io.metastore.core.message.Introduction;
import io.metastore.core.message.LogStanding;
import io.metastore.core.task.TaskScope;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Guard against a copy of a directory from a time when its member was the only voter (ADR 45). Such
 * a copy needs nobody's vote, and its first entry as a leader <i>forks</i> the log:
 *
 * <pre>
 *   the cluster   1:1 … 1:5   1:6 voters n1 n2   …   2:20 n2 leads
 *   n1's copy     1:1 … 1:5   2:6 n1 leads       …   2:20 a put
 * </pre>
 *
 * <p>Raft cannot repair that: both branches are committed, and may have different entries with the
 * same term and index. So an only voter listens for peers before it stands. A copy that is found by
 * then rejoins as a new incarnation. One that may have led stops for good.
 *
 * <p>The evidence is a peer that votes together with this member, and that this member has not
 * removed. Every change that adds a voter is on the leader's disk before any peer has it.
 *
 * <p>Thread-safe.
 */
public final class ForkGuard {
  /**
   * Time for which an only voter listens after its start. It has no address of the members that
   * were added later, but each of them calls every 100 ms.
   */
  static final Duration LISTENING = Duration.ofMillis(400);

  private static final Duration LOOK_INTERVAL = Duration.ofMillis(10);

  private final long self;
  private final Incarnation incarnation;
  private final LocalLog log;
  private final Removals removals;
  private final Runnable forked;
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock. True if this member may have been a candidate in this run.
  private boolean stood;
  // These two change once.
  private volatile boolean listening = true;
  private volatile boolean introduced;

  /**
   * Creates the guard of a member.
   *
   * @param forked called when a fork has been recorded
   */
  ForkGuard(long self, Incarnation incarnation, LocalLog log, Removals removals, Runnable forked) {
    this.self = self;
    this.incarnation = incarnation;
    this.log = log;
    this.removals = removals;
    this.forked = forked;
  }

  /**
   * Waits for the calls of peers, if this member is the only voter. To be called when its port is
   * open.
   *
   * @param called true while a connection is open. Its handshake may be slow, and is awaited
   * @param handshakeMax limit of that wait
   */
  public void listen(BooleanSupplier called, Duration handshakeMax)
      throws InterruptedException, IOException {
    if (incarnation.isAdmitted() && isOnlyVoter(log.standing())) {
      TaskScope.pause(LISTENING.toNanos());
      long end = System.nanoTime() + handshakeMax.toNanos();
      while (!introduced && called.getAsBoolean() && System.nanoTime() - end < 0) {
        TaskScope.pause(LOOK_INTERVAL.toNanos());
      }
    }
    listening = false;
  }

  /** Returns true, and remembers it, if this member may become a candidate. Does not block. */
  public boolean permitCandidacy() {
    if (listening || !lock.tryLock()) {
      return false;
    }
    try {
      boolean permitted = incarnation.isAdmitted();
      stood |= permitted;
      return permitted;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns true if a peer's configuration shows that this member's directory is an older copy.
   *
   * @throws IOException if that is not known yet; the peer calls again
   */
  boolean isOutgrown(long member, Introduction theirs) throws IOException {
    LogStanding other = theirs.getLog();
    // The first half of a change may still be overwritten.
    List<Long> voters =
        other.getPreviousVotersCount() > 0 ? other.getPreviousVotersList() : other.getVotersList();
    if (!incarnation.isAdmitted()
        || !theirs.getState().getAdmitted()
        || !voters.containsAll(List.of(self, member))) {
      return false;
    }
    LogStanding own = log.standing();
    if (isOnlyVoter(own)) {
      // The log of a removed member ends before the entry that has left this one alone.
      return States.LOG_ORDER.compare(other.getLast(), own.getLast()) > 0 || isUnremoved(member);
    }
    // Several copies may be the majority of an earlier configuration.
    return leadOneTerm(own, other) && !own.getVotersList().contains(member) && isUnremoved(member);
  }

  /**
   * Returns true if a voter with another history may show that this member is a copy from before
   * the cluster grew. Otherwise the majority decides between them; see {@link HistoryCheck}.
   */
  boolean mayBeOutgrown(LogStanding own, LogStanding other) {
    return isOnlyVoter(own)
        || (other.getLeads() && !own.getVotersList().containsAll(other.getVotersList()));
  }

  /** Records that a peer's introduction has been judged. */
  void introduced() {
    introduced = true;
  }

  /**
   * Checks the request of another leader to this one. A member of a release without introductions
   * gives no other evidence.
   *
   * @throws IOException if the request must not be executed
   */
  public void checkLeader(long member, long term) throws IOException {
    LogStanding own = log.standing();
    if (own.getLeads() && isOnlyVoter(own) && term >= own.getTerm() && isUnremoved(member)) {
      throw fork();
    }
  }

  /**
   * Ends the incarnation of a directory that is an older copy.
   *
   * @param knownRun last run of this member that the witness has met; 0 for none
   * @param witness log of the witness
   * @throws IOException if the copy may have forked the log
   */
  void renounce(IncarnationState own, long knownRun, LogStanding witness) throws IOException {
    lock.lock();
    try {
      LogStanding now = log.standing();
      // In each run an only voter leads. The present one must be the first that the peer has
      // missed.
      long missedRuns = own.getRunsList().stream().filter(run -> run > knownRun).count();
      boolean mayHaveLed = stood || now.getLeads() || missedRuns != 1 || goesBeyond(now, witness);
      boolean ownQuorum = isOnlyVoter(now) || leadOneTerm(now, witness);
      if (incarnation.isForked() || (incarnation.isAdmitted() && ownQuorum && mayHaveLed)) {
        throw fork();
      }
      incarnation.renounce(own.getIncarnation(), knownRun);
    } finally {
      lock.unlock();
    }
  }

  private IOException fork() throws IOException {
    try {
      incarnation.markForked();
    } finally {
      forked.run();
    }
    return new IOException("this member has an older copy of its directory");
  }

  /** Returns true if a log cannot be a prefix of another one. */
  private static boolean goesBeyond(LogStanding one, LogStanding other) {
    return one.getLast().getTerm() > other.getLast().getTerm()
        || one.getLast().getIndex() > other.getLast().getIndex();
  }

  private static boolean leadOneTerm(LogStanding one, LogStanding other) {
    return one.getLeads() && other.getLeads() && one.getTerm() == other.getTerm();
  }

  private boolean isOnlyVoter(LogStanding own) {
    // A member that rejoins passes through earlier configurations, in the terms that it has spent.
    return own.getVotersList().equals(List.of(self))
        && own.getPreviousVotersList().stream().allMatch(voter -> voter == self)
        && !incarnation.mayHaveVotedIn(own.getLast().getTerm());
  }

  private boolean isUnremoved(long member) throws IOException {
    OptionalLong before = log.settledConfiguration();
    boolean removed = removals.isRemoved(member);
    if (!removed && (before.isEmpty() || !before.equals(log.settledConfiguration()))) {
      introduced();
      throw new IOException("this member does not know yet which members were removed");
    }
    return !removed;
  }
}

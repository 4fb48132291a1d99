package io.metastore.raft.log;

import io.metastore.core.consensus.ConsensusStatus;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Replicated log as the proposer and the read barrier use it: the only interface between them and
 * Ratis. Thread-safe; only {@link #append} blocks.
 */
public interface RaftLog {
  /** Returns true while this member is the leader. */
  boolean leads();

  /**
   * Sends an entry to the leader, which is another member. An entry that is sent again may be in
   * the log twice; it is applied once.
   *
   * @return completes when the entry is applied by the leader. Fails with {@link
   *     RetryableException} if it should be sent again; any other failure leaves the outcome
   *     unknown
   */
  CompletableFuture<Void> forward(byte[] entry);

  /**
   * Appends a group of entries to this member's log, as one position. Only the propose stage calls
   * this. It may wait for Ratis' monitor, and throws nothing.
   */
  Appended append(byte[] group);

  /**
   * Returns a future that completes at the next change of term, leader, role or configuration, and
   * when this member becomes ready to lead. What has failed with a {@link RetryableException} may
   * succeed then.
   */
  default CompletableFuture<Void> leaderChange() {
    return new CompletableFuture<>();
  }

  /**
   * Waits until this member has applied everything that was committed on any member before the
   * call.
   *
   * @return fails with {@link RetryableException} if there is no leader to confirm that
   */
  CompletableFuture<Void> readIndex();

  /**
   * Returns true if an entry can be committed now, as far as this member knows: there is a leader,
   * and if it is this member, it has heard from a majority within an election timeout.
   */
  boolean hasQuorum();

  /**
   * Returns true if the connection to the leader has been good since a time. On the leader, the
   * connections to a majority.
   *
   * @param nanos time on the clock of {@link System#nanoTime()}
   */
  boolean isConnectedSince(long nanos);

  /** Records the state of the connections to other members. Called about every 100 ms. */
  void observeConnections();

  /** Returns this member's position in the consensus group. */
  ConsensusStatus status();

  /**
   * Group that was given to the log.
   *
   * @param written completes when it is on this member's disk
   * @param applied completes when it is applied here; fails with a {@link RetryableException} if
   *     this member does not lead
   */
  record Appended(CompletableFuture<?> written, CompletableFuture<Void> applied) {
    /** Returns the outcome of a group that the log has not taken. */
    public static Appended refused(Throwable reason) {
      CompletableFuture<Void> failed = CompletableFuture.failedFuture(reason);
      return new Appended(failed, failed);
    }

    /** Returns the outcome of a group that is given to the log later. */
    public static Appended of(CompletableFuture<Appended> later) {
      return new Appended(
          later.thenCompose(Appended::written), later.thenCompose(Appended::applied));
    }
  }

  /** Failure that may pass: there is no leader at the moment, or it is not ready yet. */
  final class RetryableException extends Exception {
    private static final long serialVersionUID = 1L;

    public RetryableException(String message, @Nullable Throwable cause) {
      super(message, cause, false, false);
    }
  }
}

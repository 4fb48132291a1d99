package io.metastore.raft.log;

import io.metastore.core.consensus.ConsensusStatus;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Replicated log as the proposer and the read barrier use it: the only interface between them and
 * Ratis. Thread-safe; only {@link #flush} blocks.
 */
public interface RaftLog {
  /**
   * Sends an entry to the leader. An entry that is submitted again may be in the log twice; it is
   * applied once.
   *
   * @return completes when the entry is applied by the leader. Fails with {@link
   *     RetryableException} if it should be submitted again; any other failure leaves the outcome
   *     unknown
   */
  CompletableFuture<Void> submit(byte[] entry);

  /**
   * On the leader, appends the entries that any member has submitted, as one position. Only the
   * propose stage calls this. It may wait for Ratis' monitor.
   */
  void flush();

  /** Returns the trigger of the propose stage, which the log pauses while the leader is busy. */
  Trigger trigger();

  /**
   * Returns a future that completes when the leader next changes, or becomes ready. What has failed
   * with a {@link RetryableException} may succeed then.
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

  /** Failure that may pass: there is no leader at the moment, or it is not ready yet. */
  final class RetryableException extends Exception {
    private static final long serialVersionUID = 1L;

    public RetryableException(String message, @Nullable Throwable cause) {
      super(message, cause, false, false);
    }
  }
}

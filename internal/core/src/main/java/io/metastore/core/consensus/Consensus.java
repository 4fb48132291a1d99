package io.metastore.core.consensus;

import io.metastore.core.fair.Ticket;
import io.metastore.core.message.Proposal;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Ports through which core uses consensus. Each is thread-safe, and no method blocks.
 *
 * <p>Every future completes, whatever happens to the node. It fails with a {@link
 * io.metastore.api.error.MetastoreException} only.
 *
 * @param statusSource returns the current {@link #status()}
 * @param clock gives the positions of the log their times
 */
public record Consensus(
    Log log, Barrier readBarrier, Supplier<ConsensusStatus> statusSource, InstantSource clock) {

  /** Port for writes. */
  public interface Log {
    /**
     * Appends a command to the log. Commands that are in flight together are applied in any order.
     *
     * @param timeout longest time to wait for the outcome
     * @return the outcome, as soon as the command is applied here and visible to readers here.
     *     Fails with {@code TOO_MANY_REQUESTS} if the queue is full, with {@code STOPPED} or {@code
     *     NO_LEADER} if the command was certainly not applied, with {@code TIMEOUT} if that is
     *     unknown
     */
    default CompletableFuture<Reply> propose(Proposal proposal, Duration timeout) {
      return propose(proposal, timeout, Ticket.MEMBER);
    }

    /** Appends a command of a caller. It may be dropped if that caller leaves while it waits. */
    CompletableFuture<Reply> propose(Proposal proposal, Duration timeout, Ticket ticket);
  }

  /** Port for linearizable reads. */
  public interface Barrier {
    /**
     * Waits until everything that any member acknowledged before this call is visible here.
     *
     * @return completes when a linearizable read may begin, also after a change of leader; fails
     *     with {@code TIMEOUT} after the member's request timeout, and with {@code STOPPED}
     */
    default CompletableFuture<Void> await() {
      return await(timeout());
    }

    /** Returns the timeout of {@link #await()}; etcd's default, unless a barrier overrides this. */
    default Duration timeout() {
      return Duration.ofSeconds(7);
    }

    /** Waits in the same way, with the timeout of a request. */
    CompletableFuture<Void> await(Duration timeout);
  }

  /** Returns this member's position in the consensus group. */
  public ConsensusStatus status() {
    return statusSource.get();
  }
}

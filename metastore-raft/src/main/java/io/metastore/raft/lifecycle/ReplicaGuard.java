package io.metastore.raft.lifecycle;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.consensus.Reply;
import io.metastore.core.fair.Ticket;
import io.metastore.core.message.Proposal;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Refuses a replica's writes and linearizable reads while it is cut off. Thread-safe. */
public record ReplicaGuard(Readiness readiness, Consensus.Log log, Consensus.Barrier barrier)
    implements Consensus.Log, Consensus.Barrier {
  @Override
  public CompletableFuture<Reply> propose(Proposal proposal, Duration timeout, Ticket ticket) {
    return readiness.state().isCutOff()
        ? Readiness.refused(ErrorCode.NO_LEADER)
        : log.propose(proposal, timeout, ticket);
  }

  @Override
  public CompletableFuture<Void> await(Duration timeout) {
    return readiness.state().isCutOff()
        ? Readiness.refused(ErrorCode.NO_LEADER)
        : barrier.await(timeout);
  }

  @Override
  public Duration timeout() {
    return barrier.timeout();
  }
}

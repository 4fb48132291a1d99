package io.metastore.raft.ratis;

import io.metastore.raft.log.RaftLog.RetryableException;
import io.metastore.raft.log.ReadIndex;
import io.metastore.raft.ratis.peer.RatisIds;
import io.metastore.raft.ratis.read.Confirmation;
import io.metastore.raft.transport.Lane;
import io.metastore.raft.transport.PeerAddress;
import io.metastore.raft.transport.RequestKind;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.protocol.RaftPeerId;

/** Requests of a member to its leader: entries, and questions for read indexes. Thread-safe. */
@SuppressWarnings("UndefinedEquals") // Futures are compared by identity.
final class LeaderLinks {
  private final RatisServer ratis;
  private final Duration timeout;
  // Requests without an outcome, each with the leader that was asked.
  private final Map<CompletableFuture<byte[]>, RaftPeerId> pending = new ConcurrentHashMap<>();

  LeaderLinks(RatisServer ratis, Duration timeout) {
    this.ratis = ratis;
    this.timeout = timeout;
  }

  /** Sends an entry. Every failure is a {@link RetryableException}. */
  CompletableFuture<byte[]> propose(RaftPeerId leader, byte[] entry) {
    return askLeader(leader, RequestKind.PROPOSAL, entry);
  }

  /** Asks for the read index. Every failure is a {@link RetryableException}. */
  CompletableFuture<ReadIndex> readIndex(RaftPeerId leader, Confirmation own) {
    return askLeader(leader, RequestKind.READ_INDEX, own.encoded())
        .thenCompose(
            answer ->
                ratis.peers().leaderships().follows(RatisIds.member(leader))
                    ? CompletableFuture.completedFuture(ReadIndex.parse(answer))
                    : CompletableFuture.failedFuture(
                        new RetryableException("the leader may have another history", null)));
  }

  /** Returns true if an entry to an address had no answer at some time since a moment. */
  boolean isFailedSince(PeerAddress address, long nanos) {
    return ratis.link().isFailedSince(address, Lane.ENTRIES, nanos);
  }

  private CompletableFuture<byte[]> askLeader(RaftPeerId leader, RequestKind kind, byte[] body) {
    Optional<PeerAddress> address = ratis.target(RatisIds.member(leader));
    if (address.isEmpty()) {
      return CompletableFuture.failedFuture(
          new RetryableException("the leader has no address", null));
    }
    CompletableFuture<byte[]> outcome =
        ratis
            .link()
            .ask(address.get(), kind, body, timeout)
            .exceptionallyCompose(
                failure ->
                    CompletableFuture.failedFuture(
                        new RetryableException("the leader did not answer", failure)));
    pending.put(outcome, leader);
    var unused = outcome.whenComplete((answer, failure) -> pending.remove(outcome));
    // The news of a change may have passed since the caller has chosen the leader.
    if (!leader.equals(ratis.division().getInfo().getLeaderId())) {
      abandonDeposed();
    }
    return outcome;
  }

  /** Fails the requests to every member but the present leader. Their connections stay open. */
  void abandonDeposed() {
    RaftPeerId leader = ratis.division().getInfo().getLeaderId();
    pending.forEach(
        (outcome, asked) -> {
          if (!asked.equals(leader)) {
            outcome.completeExceptionally(new RetryableException("the leader has changed", null));
          }
        });
  }
}

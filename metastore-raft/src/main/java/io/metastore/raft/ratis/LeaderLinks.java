package io.metastore.raft.ratis;

import io.metastore.raft.log.RaftLog.RetryableException;
import io.metastore.raft.log.ReadIndex;
import io.metastore.raft.ratis.peer.RatisIds;
import io.metastore.raft.ratis.read.Confirmation;
import io.metastore.raft.transport.Lane;
import io.metastore.raft.transport.PeerAddress;
import io.metastore.raft.transport.RequestKind;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftPeerId;

/** Requests of a member to its leader: entries, and questions for read indexes. Thread-safe. */
record LeaderLinks(RatisServer ratis, PublishedState state, Duration timeout) {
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
    // The connection to a deposed leader stays open.
    state.failUnless(now -> leader.equals(now.leader()), outcome);
    return outcome;
  }
}

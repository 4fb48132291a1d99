package io.metastore.raft.ratis;

import io.metastore.core.task.Signals;
import io.metastore.core.task.TaskScope;
import io.metastore.core.task.Ticks;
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
import java.util.concurrent.Semaphore;
import org.apache.ratis.protocol.RaftPeerId;

/** Requests of a member to its leader: entries, and questions for read indexes. Thread-safe. */
@SuppressWarnings("UndefinedEquals") // Futures are compared by identity.
final class LeaderLinks {
  private static final Duration DEPOSED_INTERVAL = Duration.ofMillis(100);

  private final RatisServer ratis;
  private final Duration timeout;
  // Requests without an outcome, each with the leader that was asked.
  private final Map<CompletableFuture<byte[]>, RaftPeerId> pending = new ConcurrentHashMap<>();
  private final Semaphore wake = new Signals();
  // True while the loop for deposed leaders sleeps, because no request is pending.
  private volatile boolean idle;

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
    watchLeader();
    return outcome;
  }

  /** Wakes the loop for deposed leaders, because a request to the leader is pending. */
  private void watchLeader() {
    if (idle) {
      idle = false;
      wake.release();
    }
  }

  /**
   * Fails requests to leaders that no longer lead, until interrupted. Ratis reports new leaders but
   * not the loss of one, so this loop polls while requests are pending.
   */
  void abandonDeposedLoop() throws InterruptedException {
    while (true) {
      idle = true;
      if (pending.isEmpty()) {
        wake.acquire();
      }
      idle = false;
      TaskScope.pause(Ticks.untilNext(DEPOSED_INTERVAL));
      wake.drainPermits();
      abandonDeposed();
    }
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

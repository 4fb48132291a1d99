package io.metastore.core.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.core.TestTimer;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.consensus.NodeMetrics;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests of a follower whose leader does not answer. */
final class LeaseForwardingTest implements LeasePeers {
  private static final long SELF = 1;
  private static final long FROZEN = 2;
  private static final long NEXT = 3;

  private volatile long leaderId = FROZEN;

  private static <R> CompletableFuture<R> answerOf(long leader, R answer) {
    return leader == FROZEN ? new CompletableFuture<>() : CompletableFuture.completedFuture(answer);
  }

  @Override
  public CompletableFuture<Long> renew(long leader, long id, Duration timeout) {
    return answerOf(leader, 5L);
  }

  @Override
  public CompletableFuture<OptionalLong> remainingSeconds(long leader, long id, Duration timeout) {
    return answerOf(leader, OptionalLong.of(4));
  }

  @Override
  public CompletableFuture<List<Long>> ids(long leader, Duration timeout) {
    return answerOf(leader, List.of(7L));
  }

  @Test
  void unansweredCallsGoToTheNextLeader() throws Exception {
    Consensus consensus =
        new Consensus(
            (proposal, timeout, ticket) -> new CompletableFuture<>(),
            timeout -> new CompletableFuture<>(),
            () -> new ConsensusStatus(1, SELF, leaderId, 1, 0, 0, false),
            InstantSource.system());
    LeaseExpirer expirer =
        new LeaseExpirer(
            consensus,
            () -> {
              throw new AssertionError("a follower reads no leases");
            },
            LeaseRig.ELECTION,
            Duration.ZERO,
            new HandClock(),
            NodeMetrics.NONE);
    LeaseRenewer renewer =
        new LeaseRenewer(consensus, expirer, this, TestTimer.SHARED, NodeMetrics.NONE);
    var renewed = renewer.renew(7, LeaseRig.TIMEOUT);
    var remaining = renewer.remainingSeconds(7, LeaseRig.TIMEOUT);
    var ids = renewer.ids(LeaseRig.TIMEOUT);

    leaderId = NEXT;

    assertEquals(5, LeaseRig.soon(renewed));
    assertEquals(OptionalLong.of(4), LeaseRig.soon(remaining));
    assertEquals(List.of(7L), LeaseRig.soon(ids));
  }
}

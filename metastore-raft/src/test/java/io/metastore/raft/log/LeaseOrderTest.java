package io.metastore.raft.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.core.fair.Ticket;
import io.metastore.core.message.LeaseCheckpointRequest;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.Proposal;
import io.metastore.raft.Nodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** Tests of the place that a decision about leases gets in the log. */
final class LeaseOrderTest {
  private final FakeRaftLog log = new FakeRaftLog();
  private final LeaseOrder order = new LeaseOrder();
  private final PendingProposal grant =
      pending(Proposal.newBuilder().setLeaseGrant(LeaseGrantRequest.getDefaultInstance()));
  private final PendingProposal checkpoint =
      pending(
          Proposal.newBuilder()
              .setOnlyInTerm(log.term)
              .setLeaseCheckpoint(LeaseCheckpointRequest.getDefaultInstance()));
  private final List<PendingProposal> batch = new ArrayList<>(List.of(grant, checkpoint));

  private static PendingProposal pending(Proposal.Builder proposal) {
    return PendingProposal.of(proposal.build(), Nodes.TIMEOUT, Ticket.MEMBER, 0);
  }

  private String retry() {
    StringBuilder fate = new StringBuilder();
    order.resubmit(batch, log, () -> fate.append("submitted"), () -> fate.append("given up"));
    return fate.toString();
  }

  @Test
  void decisionPrecedesTheGrantsOfItsBatch() {
    List<PendingProposal> submitted = new ArrayList<>();
    order.submit(batch, log, () -> submitted.addAll(batch));
    assertEquals(List.of(checkpoint, grant), submitted);
  }

  @Test
  void retryIsReviewedAgainWhileItsTermLasts() {
    assertEquals("submitted", retry());
    order.reviewWith((decision, before) -> Optional.empty());
    assertEquals("given up", retry());
    log.term = 4;
    assertEquals("submitted", retry());
  }

  @Test
  void checkpointThatHasTimedOutCannotOvertakeARenewal() {
    checkpoint.outcome().completeExceptionally(new TimeoutException());
    assertEquals("given up", retry());
  }
}

package io.metastore.raft.log;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.fair.Ticket;
import io.metastore.core.message.Proposal;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PendingProposalTest {
  private static PendingProposal pending(Duration timeout, long nowNanos) {
    return PendingProposal.of(Proposal.getDefaultInstance(), timeout, Ticket.MEMBER, nowNanos);
  }

  @Test
  void aWriteIsDroppedIfItHasWaitedAndItsClientHasLeft() {
    Ticket left = new RecordingTicket(Ticket.MEMBER.flow(), true, () -> {});
    var write = PendingProposal.of(Proposal.getDefaultInstance(), Duration.ZERO, left, 0);
    assertFalse(write.isAbandoned(1_000_000));
    assertTrue(write.isAbandoned(2_000_000_000));
    assertFalse(
        PendingProposal.of(write.proposal(), Duration.ZERO, Ticket.MEMBER, 0)
            .isAbandoned(2_000_000_000));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 5, Long.MAX_VALUE, Long.MIN_VALUE})
  void itExpiresAtItsDeadline(long now) {
    PendingProposal pending = pending(Duration.ofNanos(10), now);
    assertFalse(pending.isExpired(now + 9));
    assertTrue(pending.isExpired(now + 10));
  }

  /** The sweeper may have read the clock before the proposal was made. */
  @ParameterizedTest
  @ValueSource(longs = {0, 5, Long.MAX_VALUE, Long.MIN_VALUE})
  void theLongestTimeoutIsNotOverForAClockReadBefore(long now) {
    PendingProposal pending = pending(Duration.ofSeconds(Long.MAX_VALUE), now);
    assertFalse(pending.isExpired(now - 1_000_000));
    assertFalse(pending.isExpired(now + Duration.ofDays(365).toNanos()));
  }
}

package io.metastore.raft.autopilot;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.message.InstanceState;
import io.metastore.core.message.LastEntry;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the log advises when there is no leader. */
final class RecoveryOfferTest {
  private static String advice(long lastIndex, boolean newcomer) {
    return RecoveryOffer.advice(
        List.of(
            InstanceState.newBuilder()
                .setIssuedCode("r1")
                .setNewcomer(newcomer)
                .setLast(LastEntry.newBuilder().setIndex(lastIndex))
                .build()));
  }

  @Test
  void noRecoveryIsAdvisedFromAnInstanceWithoutTheData() {
    assertTrue(advice(7, false).contains("recovery code r1"));
    assertFalse(advice(0, false).contains("r1"));
    assertFalse(advice(7, true).contains("r1"));
  }
}

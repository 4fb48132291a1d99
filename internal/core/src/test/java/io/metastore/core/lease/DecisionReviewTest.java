package io.metastore.core.lease;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.apply.EntryCodec;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.Proposal;
import io.metastore.protocol.FixedTermGrants;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a leader's decision never reaches a later lease with the same id. */
final class DecisionReviewTest {
  private static final LeaseGrantRequest LONG =
      LeaseGrantRequest.newBuilder().setID(7).setTTL(600).build();
  private static final Proposal GRANT = Proposal.newBuilder().setLeaseGrant(LONG).build();
  private static final Proposal REVOKE =
      Proposal.newBuilder().setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(7)).build();

  private static boolean passes(LeaseRig rig, Proposal decision, Proposal... before) {
    UnappliedLeases unapplied = new UnappliedLeases();
    unapplied.add(
        UnappliedLeases.in(EntryCodec.encode(new EntryCodec.Header(1, 1), List.of(before))));
    return rig.review().safePart(decision, unapplied).equals(Optional.of(decision));
  }

  private static void grantFixedTerm(LeaseRig rig, long ttl) {
    var request = FixedTermGrants.mark(LONG.toBuilder().setTTL(ttl).build());
    LeaseRig.now(rig.store().leaseGrant(request, LeaseRig.TIMEOUT));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void decisionPassesUnlessItsIdGetsAnotherLease(boolean expiry, @TempDir Path directory)
      throws Exception {
    try (LeaseRig rig = new LeaseRig(directory)) {
      grantFixedTerm(rig, 10);
      rig.consensus.hold();
      rig.pass(ofSeconds(expiry ? 11 : 1));
      rig.consensus.letOvertake();
      Proposal decision = rig.consensus.proposed().getLast();
      assertEquals(expiry, decision.hasLeaseRevoke());
      assertTrue(passes(rig, decision));
      assertTrue(passes(rig, decision, GRANT), "this grant will fail");
      assertTrue(passes(rig, decision, REVOKE), "this revoke may be denied");
      assertFalse(passes(rig, decision, REVOKE, GRANT));
      LeaseRig.now(rig.revoke(7));
      assertFalse(passes(rig, decision, GRANT));
      grantFixedTerm(rig, 600);
      assertFalse(passes(rig, decision));
      LeaseRig.now(rig.revoke(7));
      rig.grant(7, 2);
      assertFalse(passes(rig, decision), "a renewal would not remove the checkpoint");
    }
  }
}

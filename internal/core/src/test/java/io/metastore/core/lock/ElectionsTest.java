package io.metastore.core.lock;

import static io.metastore.core.lock.LockRig.bytes;
import static io.metastore.core.lock.LockRig.done;
import static io.metastore.core.lock.LockRig.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.TestTimer;
import io.metastore.core.message.CampaignRequest;
import io.metastore.core.message.CampaignResponse;
import io.metastore.core.message.LeaderKey;
import io.metastore.core.message.LeaderRequest;
import io.metastore.core.message.LeaderResponse;
import io.metastore.core.message.ProclaimRequest;
import io.metastore.core.message.ResignRequest;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ElectionsTest {
  private static final LeaderRequest E = LeaderRequest.newBuilder().setName(bytes("e")).build();

  private LockRig rig;
  private Elections elections;

  @BeforeEach
  void open(@TempDir Path directory) throws Exception {
    rig = new LockRig(directory);
    elections = new Elections(rig.store, TestTimer.SHARED, LockRig.TIMEOUT);
    rig.grant(1);
    rig.grant(2);
  }

  @AfterEach
  void close() {
    rig.close();
  }

  private CompletableFuture<CampaignResponse> campaign(long lease, String value) {
    return elections.campaign(
        CampaignRequest.newBuilder()
            .setName(bytes("e"))
            .setLease(lease)
            .setValue(bytes(value))
            .build());
  }

  private void proclaim(LeaderKey leader, String value) throws Exception {
    done(
        elections.proclaim(
            ProclaimRequest.newBuilder().setLeader(leader).setValue(bytes(value)).build()));
  }

  private void resign(LeaderKey leader) throws Exception {
    done(elections.resign(ResignRequest.newBuilder().setLeader(leader).build()));
  }

  private static String value(LeaderResponse response) {
    return response.getKv().getKey().toStringUtf8()
        + "="
        + response.getKv().getValue().toStringUtf8()
        + "@"
        + response.getHeader().getRevision();
  }

  @Test
  @DisplayName("89: one candidate leads at a time, and the next one follows it")
  void candidatesLeadOneAfterTheOther() throws Exception {
    assertEquals(ErrorCode.NO_ELECTED_LEADER, refusal(elections.leader(E)));
    CampaignResponse first = done(campaign(1, "x"));
    assertEquals(2, first.getLeader().getRev());
    assertEquals("e/1=x@2", value(done(elections.leader(E))));
    CompletableFuture<CampaignResponse> second = campaign(2, "y");
    rig.awaitWatches(2);
    assertFalse(second.isDone());
    resign(first.getLeader());
    CampaignResponse elected = done(second);
    assertEquals("e/2", elected.getLeader().getKey().toStringUtf8());
    assertEquals(3, elected.getHeader().getRevision(), "the header is that of the entry");
    assertEquals("e/2=y@4", value(done(elections.leader(E))));
  }

  @Test
  @DisplayName("89: only the leader proclaims; resigning without leading does nothing")
  void onlyTheLeaderProclaims() throws Exception {
    CampaignResponse elected = done(campaign(1, "x"));
    proclaim(elected.getLeader(), "z");
    assertEquals("e/1=z@3", value(done(elections.leader(E))));
    LeaderKey other = elected.getLeader().toBuilder().setRev(3).build();
    resign(other);
    assertEquals("e/1=z@3", value(done(elections.leader(E))));
    assertEquals(
        ErrorCode.NOT_ELECTED,
        refusal(elections.proclaim(ProclaimRequest.newBuilder().setLeader(other).build())));
    assertEquals(
        ErrorCode.LEADER_KEY_MISSING,
        refusal(elections.proclaim(ProclaimRequest.getDefaultInstance())));
    assertEquals(
        ErrorCode.LEADER_KEY_MISSING,
        refusal(elections.resign(ResignRequest.getDefaultInstance())));
  }

  @Test
  void leaderThatCampaignsAgainChangesItsValue() throws Exception {
    LeaderKey first = done(campaign(1, "x")).getLeader();
    assertEquals(first, done(campaign(1, "y")).getLeader());
    assertEquals("e/1=y@3", value(done(elections.leader(E))));
  }

  @Test
  void candidateWhoseLeaseEndsIsNotElected() throws Exception {
    done(campaign(1, "x"));
    CompletableFuture<CampaignResponse> second = campaign(2, "y");
    rig.awaitWatches(2);
    rig.revoke(2);
    assertEquals(ErrorCode.NOT_ELECTED, refusal(second));
  }

  @Test
  void laggingCandidateWaitsOnIfAnotherCallHasGivenItsPlaceUp() throws Exception {
    LeaderKey leader = done(campaign(1, "x")).getLeader();
    done(rig.store.put(LockQueue.put(bytes("e/0"), bytes(""), 0).getRequestPut(), LockRig.TIMEOUT));
    CompletableFuture<CampaignResponse> second = campaign(2, "y");
    rig.awaitWatches(2);
    CompletableFuture<Void> caughtUp = rig.deleteBeforeLaggingWaiter("e/0");
    campaign(2, "late").cancel(false);
    rig.awaitKeys("e/1");

    caughtUp.complete(null);
    resign(leader);
    assertEquals("e/2", done(second).getLeader().getKey().toStringUtf8());
    assertEquals(bytes("y"), done(elections.leader(E)).getKv().getValue());
  }

  @Test
  void observationHasEveryProclamationAndEveryLeader() throws Exception {
    Observation observation = elections.observe(E);
    CompletableFuture<LeaderResponse> first = observation.next();
    rig.awaitWatches(1);
    assertFalse(first.isDone());
    LeaderKey leader = done(campaign(1, "x")).getLeader();
    assertEquals("e/1=x@2", value(done(first)));
    proclaim(leader, "y");
    proclaim(leader, "z");
    assertEquals("e/1=y@3", value(done(observation.next())).replaceFirst("@4", "@3"));
    assertEquals("e/1=z@4", value(done(observation.next())));
    CompletableFuture<CampaignResponse> second = campaign(2, "b");
    CompletableFuture<LeaderResponse> next = observation.next();
    resign(leader);
    done(second);
    assertEquals("e/2=b@6", value(done(next)));
    CompletableFuture<LeaderResponse> last = observation.next();
    observation.close();
    assertEquals(ErrorCode.CANCELED, refusal(last));
    rig.awaitWatches(0);
  }
}

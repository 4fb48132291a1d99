package io.metastore.defects;

import static io.metastore.defects.Messages.append;
import static io.metastore.defects.Messages.at;
import static io.metastore.defects.Messages.configuration;
import static io.metastore.defects.Messages.joint;
import static io.metastore.defects.Messages.learner;
import static io.metastore.defects.Messages.vote;
import static io.metastore.defects.Messages.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Defects in changes of the configuration. */
@Tag("nightly")
class MembershipDefectsIT {
  @AutoClose private final Group group = new Group();

  /** Both threads remain until the JVM ends. */
  @Test
  void aLearnerThatBecomesAVoterBlocksItsServer() throws Exception {
    group.setElectionTimeout(TimeDuration.valueOf(20, TimeUnit.MILLISECONDS));
    Server a = group.start("a", List.of(learner("a"), voters("b").getFirst()), new Store());
    Thread timer = a.threads("FollowerState").getFirst();
    CompletableFuture<Boolean> met = new CompletableFuture<>();
    Threads.Call<AppendResult> promotion =
        Threads.start(
            () -> {
              // The append takes this monitor anyway. Here the timeout falls into that time.
              synchronized (a.division) {
                met.complete(Threads.holdsSoon(() -> Threads.waitsForMonitor(timer, a.division)));
                return a.answer(append("b", 1, configuration(1, 0, "ab")));
              }
            });

    String workaround = "the completed future of FollowerState.stopRunning";
    Defect.shown(met.join(), workaround);
    Defect.shownSoon(
        () -> Threads.waitsIn(promotion.thread(), "updateConfiguration", "join"), workaround);
    assertTrue(Threads.waitsForMonitor(timer, a.division));
  }

  @Test
  void aMemberThatIsBeingRemovedStopsAlthoughItsVoteIsNeeded() throws Exception {
    group.setElectionTimeout(TimeDuration.valueOf(100, TimeUnit.MILLISECONDS));
    Server a = group.start("a", "ab");
    var _ = a.send(append("b", 1, joint(1, 0, "ab", "b")));

    Defect.shownSoon(() -> !a.info().isAlive(), "FollowerState's check of the configuration");
  }

  @Test
  void afterARestartAMemberThatIsBeingRemovedDoesNotVote() throws Exception {
    Server a = group.start("a", "ab");
    a.take(append("b", 1, joint(1, 0, "ab", "b")));
    a.close();

    Defect.shown(
        refuses(group.start("a", "ab"), vote("b", 2, at(1, 0))), "ConfigurationChanges.resume");
  }

  @Test
  void aLearnerThatHasMissedItsPromotionDoesNotVote() throws Exception {
    Server a = group.start("a", List.of(learner("a"), voters("b").getFirst()), new Store());

    Defect.shown(
        refuses(a, vote("b", 1, at(1, 1)).setPreVote(true)),
        "ConfigurationChanges.vote for learners");
  }

  @Test
  void aNewMemberThatHasMissedItsAdditionDoesNotVote() throws Exception {
    Server a = group.start("a", "");
    a.take(append("b", 1, configuration(1, 0, "b")).setInitializing(true));

    Defect.shown(refuses(a, vote("b", 2, at(1, 1))), "ConfigurationChanges.vote for new members");
  }

  /** If d has replaced b, and c is lost, then a and d are a majority without a leader. */
  @Test
  void aVoterRefusesACandidateWhoseAdditionItHasMissed() throws Exception {
    Server a = group.start("a", "abc");
    a.take(append("c", 1, configuration(1, 0, "abc")));

    Defect.shown(
        refuses(a, vote("d", 2, at(1, 4))), "ConfigurationChanges.vote for unknown candidates");
  }

  @Test
  void aMemberThatIsElectedDuringAPromotionAppendsNothing() throws Exception {
    Server a = group.start("a", "ac");
    Server b = group.start("b", "abc");
    Server c = group.start("c", "ac");
    LogEntryProto.Builder promotion = joint(1, 0, "ac", "abc").toBuilder();
    promotion.getConfigurationEntryBuilder().addOldListeners(learner("b").getRaftPeerProto());
    a.take(append("c", 1, promotion.build()));
    a.peers.votes.put("b", b.raft::requestVote);
    a.peers.votes.put("c", c.raft::requestVote);
    a.timeOut();
    a.await("it is elected", a.info()::isLeader);
    // Its election holds this monitor until the leader has started.
    synchronized (a.division) {
      Defect.shown(a.log().getNextIndex() == 1, "ConfigurationChanges.prepareToLead");
    }
  }

  private static boolean refuses(Server voter, RequestVoteRequestProto.Builder request)
      throws IOException {
    try {
      return !voter.grants(request);
    } catch (ServerNotReadyException e) {
      return true;
    }
  }

  /** The other member has the longer log, and must not be a candidate. So neither is elected. */
  @Test
  void theLeaderOfTwoThatCrashesBeforeItWritesARemovalIsNotElectedAgain() throws Exception {
    Server a = group.start("a", "ab");
    Server b = group.start("b", "ab");
    a.peers.votes.put("b", b.raft::requestVote);
    a.peers.appends.put("b", b.raft::appendEntries);
    a.timeOut();
    a.await("the leader is ready", a.info()::isLeaderReady);
    a.store.stallDisk();
    var _ = a.changeTo("a");
    Defect.shownSoon(
        () -> {
          a.beat();
          return b.log().getFlushIndex() == 1;
        },
        "SendLimit");

    // A crash would leave entry 0 to the leader.
    a.peers.appends.clear();
    assertEquals(0, a.log().getFlushIndex());
    assertEquals("a", b.voters());
    Defect.shown(refuses(b, vote("a", 2, at(1, 0))), "SendLimit");
  }

  @Test
  void aFailedChangeMakesTheLeaderDropALearner() throws Exception {
    // A member that has never answered counts as silent for an election timeout.
    RaftServerConfigKeys.setStagingTimeout(group.settings, TimeDuration.valueOf(1, TimeUnit.HOURS));
    Server a = group.start("a", "abc");
    a.leadWith("b");
    a.peers.appends.put("l", Peers::confirm);
    assertTrue(a.await(a.changeTo("abc", learner("l"))).isSuccess());

    CompletableFuture<RaftClientReply> addition = a.changeTo("abcd", learner("l"));
    Threads.await("the leader sends to the new member", () -> a.peers.appenders.containsKey("d"));
    LogAppender toNewMember = a.peers.appenders.get("d");
    // This makes the leader check the progress, as its timer would.
    toNewMember.getLeaderState().onFollowerSuccessAppendEntries(toNewMember.getFollower());
    a.await("the change has failed", addition::isCompletedExceptionally);

    Defect.shown(!a.peers.appenders.get("l").isRunning(), "ConfigurationChanges.skipCatchUp");
  }

  /** The members b and c can elect another leader, and d and e commit for this one. */
  @Test
  void aLeaderThatIsElectedWithinAChangeUsesTheNewConfigurationAlone() throws Exception {
    Server a = group.start("a", "abc");
    a.take(append("b", 1, joint(1, 0, "abc", "ade")));
    a.peers.votes.put("c", Peers::grant);
    a.peers.votes.put("d", Peers::grant);
    a.timeOut();
    Threads.await("the leader has its first entry", () -> a.log().getFlushIndex() == 1);

    assertEquals(-1, a.log().getLastCommittedIndex());
    Defect.shown(a.log().get(1).getConfigurationEntry().getOldPeersCount() == 0, Defect.ENTRY);
  }
}

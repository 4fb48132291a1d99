package io.metastore.raft.ratis.election;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.Nodes;
import io.metastore.raft.ratis.LoneFollower;
import io.metastore.raft.transport.RequestKind;
import io.metastore.testkit.Await;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.impl.Candidacy;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.function.CheckedConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member stands without a pre-vote of Ratis, and nobody answers. */
@Timeout(120)
class ForcedElectionTest {
  private static final TimeDuration ROUND = TimeDuration.valueOf(50, TimeUnit.MILLISECONDS);

  @TempDir private Path temp;

  private void assertOneTermAfter(CheckedConsumer<LoneFollower, Exception> stand) throws Exception {
    try (LoneFollower member = new LoneFollower(temp, ROUND, ROUND.multiply(2));
        ServerSocket silent = new ServerSocket()) {
      silent.setReuseAddress(true);
      silent.bind(member.others());
      member.electionGoesOn.complete(null);
      DivisionInfo info = member.division().getInfo();
      // Its own timeout may make it a candidate first.
      while (info.getCurrentTerm() == 0) {
        Candidacy.withdraw(member.division());
        stand.accept(member);
      }
      int before = member.rounds.get();
      Await.until("further rounds have begun", () -> member.rounds.get() > before + 3);

      assertEquals(1, info.getCurrentTerm());
      assertTrue(member.vote(LoneFollower.candidacy(3, 2)).getServerReply().getSuccess());
    }
  }

  @Test
  void anEarlyCandidateRaisesItsTermOnce() throws Exception {
    assertOneTermAfter(member -> Candidacy.stand(member.division(), 0));
  }

  @Test
  void anEarlyCandidateWritesItsTermAndItsVote() throws Exception {
    try (LoneFollower member = new LoneFollower(temp, false, true)) {
      assertTrue(Candidacy.stand(member.division(), 0));
      assertEquals(
          RaftStorageMetadata.valueOf(1, member.division().getId()),
          member.division().getRaftLog().loadMetadata());
    }
  }

  @Test
  void theSuccessorOfALeaderRaisesItsTermOnce() throws Exception {
    StartLeaderElectionRequestProto.Builder transfer =
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(LoneFollower.header(2))
            .setLeaderLastEntry(TermIndexProto.getDefaultInstance());
    assertOneTermAfter(member -> Nodes.get(member.handle(2, RequestKind.ELECTION, transfer)));
  }
}

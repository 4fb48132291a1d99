package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.MemberUpdateRequest;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The address of a voter that leads to another member of the same cluster. */
class WrongMemberIT {
  /** Time for several elections. On a slow machine the test may miss a fault, but does not fail. */
  private static final Duration ELECTIONS = TestCluster.ELECTION.multipliedBy(7);

  @TempDir private Path temp;

  @Test
  void aLearnerAtTheAddressOfAVoterCountsForNoWriteAndNoRead() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      cluster.awaitPublished();
      URI learner = cluster.reserve("n4");
      MemberAddRequest add =
          MemberAddRequest.newBuilder().addPeerURLs(learner.toString()).setIsLearner(true).build();
      get(cluster.node("n1").cluster().memberAdd(add, TIMEOUT));
      Nodes.get(cluster.join("n4").ready());
      String leads = cluster.leader();
      Node leader = cluster.node(leads);
      String moved = cluster.other(leads, "n4");
      MemberUpdateRequest update =
          MemberUpdateRequest.newBuilder()
              .setID(cluster.node(moved).consensus().memberId())
              .addPeerURLs("http://localhost:" + learner.getPort())
              .build();
      get(leader.cluster().memberUpdate(update, TIMEOUT));
      cluster.stop(moved);
      cluster.stop(cluster.other(leads, "n4"));
      // A member that stops hands over its leadership, and so may a busy machine.
      Node last = cluster.node(cluster.other("n4"));

      assertThrows(
          Exception.class,
          () -> Nodes.putAsync(last, "k", "v").get(ELECTIONS.toMillis(), TimeUnit.MILLISECONDS));
      assertFalse(last.awaitReady(ELECTIONS));
    }
  }
}

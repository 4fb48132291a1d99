package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.Nodes.keys;
import static io.metastore.raft.Nodes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.file.FileTrees;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.LeaseLeasesRequest;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.MemberPromoteRequest;
import io.metastore.core.message.MemberRemoveRequest;
import io.metastore.core.message.MirrorCommand;
import io.metastore.core.message.OriginsRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.RevisionAtRequest;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.reply.ReplyReader;
import io.metastore.raft.ratis.Callers;
import io.metastore.testkit.network.Link;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes of members and faults of connections that must leave a cluster with a quorum. */
class QuorumIT {
  @TempDir private Path temp;

  private static CompletableFuture<?> remove(Node through, long member) {
    return through
        .cluster()
        .memberRemove(MemberRemoveRequest.newBuilder().setID(member).build(), TIMEOUT);
  }

  private static long addLearner(TestCluster cluster, String name) throws Exception {
    MemberAddRequest request =
        MemberAddRequest.newBuilder()
            .addPeerURLs(cluster.reserve(name).toString())
            .setIsLearner(true)
            .build();
    long id = get(cluster.node("n1").cluster().memberAdd(request, TIMEOUT)).getMember().getID();
    get(cluster.join(name).ready());
    return id;
  }

  private static void assertRefused(ErrorCode code, CompletableFuture<?> change) {
    Throwable refusal = assertThrows(ExecutionException.class, change::get).getCause();
    assertEquals(code, assertInstanceOf(MetastoreException.class, refusal).code());
  }

  @Test
  void aVoterThatHasJustFallenSilentDoesNotCountAsHealthy() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      cluster.awaitPublished();
      String leads = cluster.leader();
      String down = cluster.other(leads);
      Node leader = cluster.node(leads);
      long healthy = cluster.node(cluster.other(leads, down)).consensus().memberId();
      cluster.isolate(cluster.node(down));

      assertRefused(ErrorCode.UNHEALTHY, remove(leader, healthy));
      get(remove(leader, cluster.node(down).consensus().memberId()));
      put(leader, "two left", "v");
    }
  }

  @Test
  void aLearnerThatHasJustStoppedIsNotPromoted() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 1)) {
      Node leader = cluster.node("n1");
      MemberPromoteRequest promotion =
          MemberPromoteRequest.newBuilder().setID(addLearner(cluster, "n2")).build();
      put(cluster.node("n2"), "caught up", "v");
      cluster.stop("n2");

      assertRefused(
          ErrorCode.LEARNER_NOT_READY, leader.cluster().memberPromote(promotion, TIMEOUT));
      put(leader, "still alone", "v");
    }
  }

  @Test
  void aRemovedMemberThatCannotStandStopsAlthoughItsPeersDidNotKnowAtFirst() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 2)) {
      cluster.awaitPublished();
      long learner = addLearner(cluster, "n3");
      put(cluster.node("n3"), "caught up", "v");
      cluster.stop("n3");
      get(remove(cluster.node("n1"), learner));
      cluster.awaitReady();
      // After a crash, a member knows of the removal only when a leader has committed an entry.
      for (String name : List.of("n1", "n2")) {
        DataCopies.copy(cluster.data(name), temp.resolve("crashed-" + name));
      }
      Set<Long> voters = Set.of(id(cluster, "n1"), id(cluster, "n2"));
      List.of("n1", "n2").forEach(cluster::stop);
      RaftNode removed = (RaftNode) cluster.join("n3");
      for (String name : List.of("n1", "n2")) {
        FileTrees.delete(cluster.data(name));
        Files.move(temp.resolve("crashed-" + name), cluster.data(name));
        RaftNode voter = (RaftNode) cluster.start(name);
        voter.ignore(voters);
        TestCluster.until(
            "it has called",
            () ->
                removed.terminated().isDone()
                    || Callers.of(voter.replication.ratis().division()).contains(learner));
      }
      cluster.heal();

      ClusterMembersIT.assertStopsAsRemoved(removed);
    }
  }

  private static long id(TestCluster cluster, String name) {
    return cluster.node(name).consensus().memberId();
  }

  @Test
  void followersServeWhenTheProxyBeforeTheLeaderStaysAway() throws Exception {
    List<String> names = List.of("n1", "n2", "n3");
    List<Link> proxies = new ArrayList<>();
    InetAddress host = InetAddress.getLoopbackAddress();
    try (TestCluster cluster = TestCluster.behindProxies(temp, names, Duration.ofMillis(150))) {
      for (String name : names) {
        proxies.add(
            Link.open(
                new InetSocketAddress(host, cluster.peerUrl(name).getPort()),
                new InetSocketAddress(host, cluster.listenPort(name))));
        cluster.start(name);
      }
      cluster.awaitReady();
      String leader = cluster.leader();
      String follower = cluster.other(leader);
      proxies.remove(names.indexOf(leader)).close();

      put(cluster.node(follower), "k", "v");
      assertEquals(List.of("k"), keys(cluster.node(cluster.other(leader, follower))));
    } finally {
      proxies.forEach(Link::close);
    }
  }

  @Test
  void withoutAQuorumEachCallEndsAfterItsOwnTimeout() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 2)) {
      Node node = cluster.node("n1");
      cluster.stop("n2");
      var store = node.store();
      ByteString key = ByteString.copyFromUtf8("key");
      RangeRequest get = RangeRequest.newBuilder().setKey(key).build();
      TxnRequest txn =
          TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestRange(get)).build();
      var delete = DeleteRangeRequest.newBuilder().setKey(key).setRangeEnd(key.concat(key));
      Duration brief = Duration.ofMillis(50);
      CompletableFuture<?> patient = store.range(get, Duration.ofHours(1));

      for (CompletableFuture<?> call :
          List.<CompletableFuture<?>>of(
              store.range(get, brief),
              store.openRange(get, brief, ReplyReader.LOCAL),
              store.txn(txn, brief),
              store.openTxn(txn, brief, ReplyReader.LOCAL),
              store.deleteRange(delete.setPrevKv(true).build(), brief),
              store.origins(OriginsRequest.getDefaultInstance(), brief),
              store.revisionAt(RevisionAtRequest.getDefaultInstance(), brief),
              store.mirror(MirrorCommand.getDefaultInstance(), brief),
              store.leaseKeepAlive(LeaseKeepAliveRequest.getDefaultInstance(), brief),
              store.leaseLeases(LeaseLeasesRequest.getDefaultInstance(), brief),
              node.cluster()
                  .memberList(
                      MemberListRequest.newBuilder().setLinearizable(true).build(), brief))) {
        assertThrows(ExecutionException.class, () -> Nodes.get(call));
      }
      assertFalse(patient.isDone(), "it began before the others, and has a longer timeout");
    }
  }
}

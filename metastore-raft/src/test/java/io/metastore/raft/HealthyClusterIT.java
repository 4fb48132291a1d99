package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.Nodes.keys;
import static io.metastore.raft.Nodes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.Member;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Requests to three members without faults. The tests share them, and only one writes keys. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HealthyClusterIT {
  private TestCluster cluster;

  @BeforeAll
  void start(@TempDir Path temp) throws Exception {
    cluster = TestCluster.startWithLastingLeader(temp, "memory", 3);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void whatOneMemberWritesEveryMemberReads() throws Exception {
    for (Node writer : cluster.nodes()) {
      String key = "by-" + Long.toHexString(writer.consensus().memberId());
      put(writer, key, "v");
      for (Node reader : cluster.nodes()) {
        assertTrue(keys(reader).contains(key));
      }
    }
    assertEquals(4, Nodes.all(cluster.node("n1")).getHeader().getRevision());
  }

  @Test
  void everyMemberIsKnownWithItsNameAndItsClientUrls() throws Exception {
    Node asked = cluster.node(cluster.follower());
    cluster.awaitPublished();
    List<Member> members = Nodes.members(asked);
    assertEquals(3, members.size());
    for (Member member : members) {
      assertEquals(
          List.of("http://client-of-" + member.getName() + ":2379"), member.getClientURLsList());
      assertEquals(List.of(cluster.peerUrl(member.getName()).toString()), member.getPeerURLsList());
      assertEquals(cluster.node(member.getName()).consensus().memberId(), member.getID());
    }
  }

  @Test
  void aLeaseIsRenewedThroughAnyMember() throws Exception {
    Node follower = cluster.node(cluster.follower());
    long id =
        get(follower.store().leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build(), TIMEOUT))
            .getID();
    for (Node node : cluster.nodes()) {
      assertEquals(
          60,
          get(node.store()
                  .leaseKeepAlive(LeaseKeepAliveRequest.newBuilder().setID(id).build(), TIMEOUT))
              .getTTL());
    }
  }
}

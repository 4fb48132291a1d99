package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.Nodes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.raft.ratis.Callers;
import io.metastore.raft.ratis.RatisServer;
import io.metastore.raft.ratis.peer.RatisIds;
import io.metastore.raft.ratis.rpc.PeerServer;
import io.metastore.raft.transport.Lane;
import io.metastore.raft.transport.RequestKind;
import io.metastore.raft.transport.SharedConnection;
import io.metastore.testkit.network.Link;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Candidacy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Five members, each behind a proxy, whose election timeout never passes. So each election after
 * the first one is caused by the test, or by what happens to connections.
 */
class FailoverIT {
  /** A turn is half of it, and outlasts the pauses of a busy machine. */
  private static final Duration HEARTBEAT = Duration.ofMinutes(1);

  @TempDir private Path temp;
  private final Map<String, Link> proxies = new HashMap<>();
  private TestCluster cluster;
  // The running members. The first one leads, and the others follow in the order of their ids.
  private final List<String> names = new ArrayList<>(List.of("n1", "n2", "n3", "n4", "n5"));

  @BeforeEach
  void start() throws Exception {
    cluster = TestCluster.behindProxies(temp, names, HEARTBEAT);
    for (String name : names) {
      openProxy(name);
      cluster.start(name);
    }
    names.sort(Comparator.comparingLong(this::id));
    TestCluster.until("all are admitted", () -> names.stream().allMatch(this::isAdmitted));
    awaitConnected();
    TestCluster.until("the first member stands", () -> Candidacy.stand(division(leader()), 0));
    cluster.awaitReady();
    cluster.awaitPublished();
  }

  @AfterEach
  void close() {
    cluster.close();
    proxies.values().forEach(Link::close);
  }

  private String leader() {
    return names.getFirst();
  }

  private long id(String name) {
    return cluster.node(name).consensus().memberId();
  }

  private RaftNode node(String name) {
    return (RaftNode) cluster.node(name);
  }

  private RaftServer.Division division(String name) {
    return node(name).replication.ratis().division();
  }

  private PeerServer peers(String name) {
    return (PeerServer) division(name).getRaftServer().getServerRpc();
  }

  private boolean isAdmitted(String name) {
    return node(name).replication.ratis().isIntact();
  }

  private void openProxy(String name) throws IOException {
    InetAddress host = InetAddress.getLoopbackAddress();
    proxies.put(
        name,
        Link.open(
            new InetSocketAddress(host, cluster.peerUrl(name).getPort()),
            new InetSocketAddress(host, cluster.listenPort(name))));
  }

  private void closeProxy(String name) throws InterruptedException {
    Objects.requireNonNull(proxies.remove(name)).close();
    TestCluster.until("no connections", () -> Callers.of(division(name)).isEmpty());
  }

  /** Waits until each member with a proxy has connections from all others. */
  private void awaitConnected() throws InterruptedException {
    TestCluster.until(
        "all are connected",
        () ->
            names.stream()
                .filter(proxies::containsKey)
                .allMatch(name -> Callers.of(division(name)).size() == names.size() - 1));
  }

  private boolean hasAllLanes(String name) {
    RatisServer ratis = node(name).replication.ratis();
    return names.stream()
        .filter(other -> !other.equals(name))
        .allMatch(other -> ratis.link().isConnected(ratis.target(id(other)).orElseThrow()));
  }

  /** Ends the leader without a transfer, and returns its successor. */
  private String kill(long nextTerm) throws Exception {
    String dead = names.removeFirst();
    node(dead).replication.ratis().close();
    cluster.stop(dead);
    String next = cluster.leader();
    names.remove(next);
    names.addFirst(next);
    put(node(names.getLast()), "after", dead);
    assertEquals(nextTerm, node(next).consensus().term(), "votes were split");
    return next;
  }

  @Test
  void aNewLeaderAndItsFollowersNeedNoNewConnection() throws Exception {
    TestCluster.until("all lanes are open", () -> names.stream().allMatch(this::hasAllLanes));
    proxies.values().forEach(proxy -> proxy.holdNewConnections(true));

    // The first leader comes back, and so uses its connections in three terms.
    for (String next : List.of(names.get(1), leader())) {
      long term = node(next).consensus().term();
      TestCluster.until("it stands", () -> Candidacy.stand(division(next), term));
      TestCluster.until(
          "all follow it",
          () -> names.stream().allMatch(name -> node(name).consensus().leaderId() == id(next)));
      RaftNode follower = node(names.getLast());
      put(follower, "led by " + next, "v");
      assertTrue(Nodes.keys(node(names.get(2))).contains("led by " + next));
      var grant = LeaseGrantRequest.newBuilder().setID(term).setTTL(3600).build();
      var renewal = LeaseKeepAliveRequest.newBuilder().setID(term).build();
      long ttl = get(follower.store().leaseGrant(grant, TIMEOUT)).getTTL();
      assertEquals(ttl, get(follower.store().leaseKeepAlive(renewal, TIMEOUT)).getTTL());
    }
  }

  @Test
  void aLeaderIntroducesItselfAgainToAFollowerOfAnotherLeaderOfItsTerm() throws Exception {
    String follower = names.get(1);
    String impostor = names.get(2);
    TestCluster.until("all lanes are open", () -> names.stream().allMatch(this::hasAllLanes));
    var followerId = RatisIds.peer(id(follower));
    SharedConnection control = peers(leader()).connection(followerId, Lane.CONTROL);
    var group = division(follower).getMemberId().getGroupId();
    byte[] heartbeat =
        AppendEntriesRequestProto.newBuilder()
            .setLeaderTerm(1)
            .setServerRequest(
                RaftRpcRequestProto.newBuilder()
                    .setRequestorId(RatisIds.peer(id(impostor)).toByteString())
                    .setReplyId(followerId.toByteString())
                    .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group.toByteString())))
            .build()
            .toByteArray();
    // A late request of the real leader may win the follower back.
    while (node(follower).consensus().leaderId() != id(impostor)) {
      Candidacy.follow(division(follower), 1);
      var greeting = peers(impostor).settings().own().greeting();
      get(peers(follower).requests().handle(greeting, RequestKind.HEARTBEAT, heartbeat));
    }
    peers(leader()).senders().to(followerId).orElseThrow().triggerHeartbeat();
    TestCluster.until("the connection ends", () -> !control.isOpen());
  }

  @Test
  void proxiesThatRestartDeposeNobodyAndTheLongestLogFollowsADeadLeader() throws Exception {
    List<String> followers = List.copyOf(names.subList(1, names.size()));
    for (String name : names.reversed()) {
      closeProxy(name);
    }
    for (String name : followers) {
      openProxy(name);
    }
    awaitConnected();
    put(node(leader()), "k", "while the leader's port refuses");
    openProxy(leader());
    awaitConnected();
    assertEquals(leader(), cluster.leader());
    assertEquals(1, node(leader()).consensus().term());

    // A member that does not answer a pre-vote would cost a turn.
    TestCluster.until("all lanes are open", () -> names.stream().allMatch(this::hasAllLanes));

    // The members with the lowest ids miss an entry. The dead leader's proxy accepts and closes.
    followers.subList(0, 2).forEach(name -> node(name).ignore(Set.of(id(leader()))));
    put(node(leader()), "k", "on three members");
    String second = kill(2);
    assertTrue(followers.subList(2, 4).contains(second), second);

    // Each of the last three members is needed. The dead leader's port refuses.
    awaitConnected();
    closeProxy(second);
    var _ = kill(3);
  }
}

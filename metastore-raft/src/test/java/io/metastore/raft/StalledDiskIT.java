package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.auth.Identity;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.LeaseKeepAliveResponse;
import io.metastore.core.message.Member;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.disk.WatchedDisk;
import io.metastore.raft.ratis.RatisMembership;
import io.metastore.testkit.network.Link;
import io.metastore.testkit.network.LinkFault;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.IntConsumer;
import org.apache.ratis.server.impl.PrivateAccess;
import org.apache.ratis.server.raftlog.segmented.LogWorkers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader whose disk stalls, while other voters are missing or stall too. */
@SuppressWarnings("NullAway.Init") // Each test calls start first.
@Tag("faults")
final class StalledDiskIT {
  private static final long LEASE_SECONDS = 600;

  @TempDir private Path temp;
  private TestCluster cluster;
  private RaftNode leader;
  private final List<String> followers = new ArrayList<>();
  private final List<WatchedDisk.Call> writes = new ArrayList<>();
  private final List<Link> proxies = new ArrayList<>();

  private void start(int voters) throws Exception {
    cluster = TestCluster.startWithLastingLeader(temp, "memory", voters);
    findLeader(voters);
  }

  private void findLeader(int voters) throws Exception {
    cluster.awaitPublished();
    String name = cluster.leader();
    leader = (RaftNode) cluster.node(name);
    Nodes.put(leader, "key", "value");
    for (int i = 1; i <= voters; i++) {
      followers.add("n" + i);
    }
    followers.remove(name);
  }

  @AfterEach
  void close() {
    writes.forEach(WatchedDisk.Call::close);
    cluster.close();
    proxies.forEach(Link::close);
  }

  private WatchedDisk.Call stall(WatchedDisk disk) throws InterruptedException {
    writes.add(disk.write());
    TestCluster.until("the disk stalls", disk::isStalled);
    return writes.getLast();
  }

  /** The followers have polled for many heartbeats, and nobody has begun a term. */
  private void assertLeaderStays() throws Exception {
    long term = leader.replication.log().status().term();
    awaitHeartbeatsForASecond();
    assertEquals(List.of("key"), Nodes.keys(cluster.node(followers.getLast())));
    assertEquals(
        term, ((RaftNode) cluster.node(followers.getLast())).replication.log().status().term());
  }

  private void awaitHeartbeatsForASecond() throws InterruptedException {
    long later = System.nanoTime() + Duration.ofSeconds(1).toNanos();
    RatisMembership log = new RatisMembership(leader.replication.ratis());
    TestCluster.until("its heartbeats go on", () -> !log.answeredSince(later).isEmpty());
  }

  private void assertLeaderIsReplaced() throws Exception {
    long stalled = leader.replication.log().status().memberId();
    RaftNode follower = (RaftNode) cluster.node(followers.getLast());
    TestCluster.until(
        "another one leads",
        () -> !List.of(0L, stalled).contains(follower.replication.log().status().leaderId()));
    Nodes.put(follower, "key", "later");
    assertEquals(List.of("key"), Nodes.keys(follower));
  }

  @Test
  void ofThreeVotersTheLeaderStaysUntilTheMissingOneIsBack() throws Exception {
    start(3);
    cluster.stop(followers.getFirst());
    stall(leader.disks.log());
    assertLeaderStays();
    cluster.start(followers.getFirst());
    assertLeaderIsReplaced();
  }

  @Test
  void ofFiveVotersTheLeaderStaysWhileOneIsMissingAndAnotherStalls() throws Exception {
    start(5);
    cluster.stop(followers.getFirst());
    WatchedDisk.Call other = stall(((RaftNode) cluster.node(followers.get(1))).disks.log());
    stall(leader.disks.log());
    assertLeaderStays();
    other.close();
    assertLeaderIsReplaced();
  }

  @Test
  void theLeaderIsReplacedAlthoughARoundTripTakesSeveralHeartbeats() throws Exception {
    List<String> names = List.of("n1", "n2", "n3");
    cluster =
        TestCluster.behindProxies(temp, names, TestCluster.HEARTBEAT, TestCluster.LONG_ELECTION);
    InetAddress host = InetAddress.getLoopbackAddress();
    for (String name : names) {
      proxies.add(
          Link.open(
              new InetSocketAddress(host, cluster.peerUrl(name).getPort()),
              new InetSocketAddress(host, cluster.listenPort(name))));
      cluster.start(name);
    }
    cluster.awaitReady();
    findLeader(names.size());
    proxies.forEach(
        proxy -> proxy.setFault(new LinkFault.Delay(TestCluster.HEARTBEAT.multipliedBy(3))));
    stall(leader.disks.log());
    assertLeaderIsReplaced();
  }

  /** Keeps the thread of the leader's log from writing until a future completes. */
  private void holdLogUntil(CompletableFuture<Void> released) throws Exception {
    LogWorkers workers =
        PrivateAccess.logWorkers(leader.replication.ratis().division().getRaftLog());
    Thread test = Thread.currentThread();
    CompletableFuture<Void> held = new CompletableFuture<>();
    Runnable hold =
        () -> {
          // It runs here if the log's thread has been quicker.
          if (!Thread.currentThread().equals(test)) {
            held.complete(null);
            released.join();
          }
        };
    while (!held.isDone()) {
      Nodes.get(CompletableFuture.anyOf(held, workers.drained().thenRun(hold)));
    }
  }

  @Test
  void aLeaderThatStallsWhileItChangesTheMembersIsReplaced() throws Exception {
    start(3);
    RatisMembership log = new RatisMembership(leader.replication.ratis());
    long leaving = cluster.node(followers.getFirst()).consensus().memberId();
    List<Member> staying = log.voters().stream().filter(one -> one.getID() != leaving).toList();
    CompletableFuture<Void> released = new CompletableFuture<>();
    try (TaskScope changes = TaskScope.open("changes")) {
      holdLogUntil(released);
      changes.fork(
          "removal",
          () -> {
            try {
              log.change(log.configuration(), staying);
            } catch (IOException replaced) {
              // The change ends with the leadership.
            }
          });
      TestCluster.until(
          "the change has begun",
          () -> !leader.replication.ratis().configuration().getPreviousPeers().isEmpty());
      stall(leader.disks.log());
      assertLeaderIsReplaced();
    } finally {
      released.complete(null);
    }
  }

  @Test
  void followersWhoseDisksHaveJustStalledBearAStallOfTheLeaderForAWhile() throws Exception {
    start(3);
    for (String name : followers) {
      stall(((RaftNode) cluster.node(name)).disks.log()).close();
    }
    for (String name : followers) {
      TestCluster.until("it works again", ((RaftNode) cluster.node(name)).disks::work);
    }
    long before = System.nanoTime();
    stall(leader.disks.log());
    assertLeaderIsReplaced();
    // One timeout until the stall is noticed, and three of patience.
    assertTrue(System.nanoTime() - before > TestCluster.LONG_ELECTION.multipliedBy(4).toNanos());
  }

  /** Restarts a follower with a store that commits only while the gate is open, and elects it. */
  private void electBehind(Semaphore gate, String name) throws Exception {
    cluster.stop(name);
    IntConsumer pass =
        commit -> {
          gate.acquireUninterruptibly();
          gate.release();
        };
    RaftNode next = (RaftNode) cluster.start(name, new HookedProvider("memory", pass, () -> {}));
    cluster.awaitReady();
    cluster.stop(followers.getFirst());
    gate.acquire();
    writes.add(next.disks.log().write());
    Nodes.put(leader, "key", "held");
    long id = next.replication.log().status().memberId();
    leader
        .replication
        .membership()
        .transferLeadership(Nodes.TIMEOUT, voter -> voter == id, "a test");
    TestCluster.until("it leads", () -> next.replication.log().status().isLeader());
    leader = next;
  }

  @Test
  void aLeaderThatStallsBeforeItServesIsReplacedOnlyIfTheOthersAreAQuorum() throws Exception {
    start(3);
    Semaphore gate = new Semaphore(1);
    try {
      electBehind(gate, followers.getLast());
      TestCluster.until("the disk stalls", leader.disks.log()::isStalled);
      assertFalse(new RatisMembership(leader.replication.ratis()).isLeaderReady());
      awaitHeartbeatsForASecond();
      cluster.start(followers.getFirst());
      long stalled = leader.replication.log().status().memberId();
      RaftNode back = (RaftNode) cluster.node(followers.getFirst());
      TestCluster.until(
          "another one leads",
          () -> !List.of(0L, stalled).contains(back.replication.log().status().leaderId()));
    } finally {
      gate.release();
    }
  }

  private long grant() throws Exception {
    LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build();
    return Nodes.get(leader.store().leaseGrant(grant, Nodes.TIMEOUT)).getID();
  }

  private CompletableFuture<LeaseKeepAliveResponse> renew(
      Identity caller, long lease, Duration timeout) {
    var renewal = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    return leader.store().as(caller).leaseKeepAlive(renewal, timeout);
  }

  @Test
  void aReplacedLeaderPassesRenewalsToItsSuccessor() throws Exception {
    start(3);
    long lease = grant();
    stall(leader.disks.log());
    assertLeaderIsReplaced();
    assertEquals(LEASE_SECONDS, Nodes.get(renew(Identity.TRUSTED, lease, Nodes.TIMEOUT)).getTTL());
    assertEquals(0, Nodes.get(renew(Identity.TRUSTED, lease + 1, Nodes.TIMEOUT)).getTTL());
  }

  @Test
  void theSuccessorChecksThePermissionOfAUserWhoRenews() throws Exception {
    start(3);
    long lease = grant();
    ClusterAuthIT.enable(leader);
    stall(leader.disks.log());
    assertLeaderIsReplaced();
    var stranger = renew(Identity.ANONYMOUS, lease, Duration.ofSeconds(3));
    assertEquals(
        LEASE_SECONDS, Nodes.get(renew(ClusterAuthIT.ROOT, lease, Nodes.TIMEOUT)).getTTL());
    assertEquals(ErrorCode.TIMEOUT, ClusterAuthIT.refusal(stranger));
  }

  @Test
  void aLeaderWhoseStoreAloneStallsVotesForItsSuccessor() throws Exception {
    start(3);
    cluster.stop(followers.getFirst());
    stall(leader.disks.store());
    assertLeaderIsReplaced();
  }
}

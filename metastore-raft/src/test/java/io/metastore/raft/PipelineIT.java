package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.log.Window;
import io.metastore.testkit.network.Direction;
import io.metastore.testkit.network.Link;
import io.metastore.testkit.network.LinkFault;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.impl.Candidacy;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members, of which the first leads, and whose answers to it the test can hold back. */
class PipelineIT {
  private static final List<String> NAMES = List.of("n1", "n2", "n3");

  @TempDir private Path temp;
  private final Map<String, Link> proxies = new HashMap<>();
  private final List<CompletableFuture<?>> puts = new ArrayList<>();
  private TestCluster cluster;

  @BeforeEach
  void start() throws Exception {
    // So rare that no heartbeat brings a commit or a confirmation, and no election comes.
    cluster = TestCluster.behindProxies(temp, NAMES, Duration.ofMinutes(5));
    InetAddress host = InetAddress.getLoopbackAddress();
    for (String name : NAMES) {
      proxies.put(
          name,
          Link.open(
              new InetSocketAddress(host, cluster.peerUrl(name).getPort()),
              new InetSocketAddress(host, cluster.listenPort(name))));
      cluster.start(name);
    }
    TestCluster.until(
        "all are admitted",
        () -> NAMES.stream().allMatch(name -> replication(name).ratis().isIntact()));
    TestCluster.until(
        "the first member leads",
        () ->
            replication("n1").ratis().division().getInfo().isLeader()
                || Candidacy.stand(replication("n1").ratis().division(), 0));
    cluster.awaitReady();
    cluster.awaitPublished();
    // The answer to it tells the leader that a follower takes a pipeline.
    Nodes.put(cluster.node("n1"), "first", "");
    for (String name : NAMES) {
      assertEquals(List.of("first"), Nodes.keys(cluster.node(name)));
    }
  }

  @AfterEach
  void close() {
    proxies.values().forEach(proxy -> proxy.setFault(new LinkFault.None()));
    cluster.close();
    proxies.values().forEach(Link::close);
  }

  private Replication replication(String name) {
    return ((RaftNode) cluster.node(name)).replication;
  }

  private long end(String name) {
    return replication(name).log().lastIndex();
  }

  private Link proxy(String name) {
    return Objects.requireNonNull(proxies.get(name));
  }

  private void holdAnswers(String name) {
    proxy(name).setFault(new LinkFault.OneWay(Direction.BACK));
  }

  /** Begins a put at the leader, and waits until a follower has it in its log. */
  private void putUntilAt(String follower) throws InterruptedException {
    long before = end("n1");
    puts.add(Nodes.putAsync(cluster.node("n1"), "k" + puts.size(), ""));
    TestCluster.until("the follower has the entry", () -> end(follower) > before);
  }

  @Test
  void entriesFollowEachOtherWithoutAnswersAndAreCommittedByThem() throws Exception {
    holdAnswers("n2");
    holdAnswers("n3");
    for (int i = 0; i < 5; i++) {
      putUntilAt("n2");
    }
    CompletableFuture<Void> read = replication("n1").consensus().readBarrier().await();
    assertTrue(puts.stream().noneMatch(CompletableFuture::isDone));
    assertFalse(read.isDone());

    proxy("n3").setFault(new LinkFault.None());
    Nodes.get(CompletableFuture.allOf(puts.toArray(CompletableFuture[]::new)));
    Nodes.put(cluster.node("n1"), "last", "");
    // The question for the term may have gone to the silent follower. Entries confirm as well.
    Nodes.get(read);
    assertEquals(7, Nodes.keys(cluster.node("n2")).size(), "commits need no answers");
  }

  @Test
  void anAnswerCommitsOnlyTheEntriesOfItsRequest() throws Exception {
    holdAnswers("n2");
    holdAnswers("n3");
    putUntilAt("n3");
    long answered = end("n1");
    TestCluster.until("both have the first entry", () -> end("n2") == answered);
    proxy("n3").setFault(new LinkFault.Silence());
    putUntilAt("n2");
    RaftLog log = replication("n1").ratis().division().getRaftLog();
    TestCluster.until("the leader has written the second", () -> log.getFlushIndex() > answered);

    proxy("n3").setFault(new LinkFault.OneWay(Direction.THERE));
    Nodes.get(puts.getFirst());
    assertEquals(end("n3"), log.getLastCommittedIndex());
  }

  @Test
  void aLeaderWithAStalledStoreForwardsProposalsWhenItFollows() throws Exception {
    // As if the store never finished a commit.
    replication("n1").proposer().appends().storeApplies(true);
    CompletableFuture<?> put = Nodes.putAsync(cluster.node("n1"), "k", "");
    replication("n1").membership().transferLeadership(Nodes.TIMEOUT, "a test");
    Nodes.get(put);
    assertEquals(List.of("first", "k"), Nodes.keys(cluster.node("n2")));
  }

  @Test
  void aReadAtTheLeaderDoesNotWaitForEntriesThatWait() throws Exception {
    replication("n1").proposer().appends().storeApplies(true);
    CompletableFuture<?> put = Nodes.putAsync(cluster.node("n1"), "k", "");
    Nodes.get(replication("n1").consensus().readBarrier().await());
    replication("n1").proposer().appends().storeApplies(false);
    Nodes.get(put);
    assertEquals(List.of("first", "k"), Nodes.keys(cluster.node("n1")));
  }

  @Test
  void aSilentFollowerGetsOneWindowAndTheRestWhenItAnswers() throws Exception {
    holdAnswers("n2");
    long before = end("n2");
    for (int i = 0; i < 2 * Window.BATCHES_MAX; i++) {
      Nodes.put(cluster.node("n1"), "k" + i, "");
    }
    assertTrue(end("n2") <= before + Window.BATCHES_MAX, "n2 is at " + end("n2"));

    proxy("n2").setFault(new LinkFault.None());
    assertEquals(1 + 2 * Window.BATCHES_MAX, Nodes.keys(cluster.node("n2")).size());
  }
}

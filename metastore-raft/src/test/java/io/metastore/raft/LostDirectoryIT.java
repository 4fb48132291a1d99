package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.Nodes.keys;
import static io.metastore.raft.Nodes.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.metastore.api.file.FileTrees;
import io.metastore.core.backup.store.StoreSource;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.raft.backup.MemberRestore;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.StartException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members that start with their old options, and with a directory that is new or an old copy. */
class LostDirectoryIT {
  /** Time for several elections. On a slow machine a test may miss a fault, but does not fail. */
  private static final Duration ELECTIONS = TestCluster.ELECTION.multipliedBy(7);

  /** Time for which a starting member waits when it asks whether it runs already. */
  private static final Duration ANSWER_MAX = Duration.ofMillis(500);

  private static final List<String> THREE = List.of("n1", "n2", "n3");

  @TempDir private Path temp;

  private TestCluster start(int members) throws Exception {
    TestCluster cluster = TestCluster.start(temp.resolve("cluster"), "memory", members);
    cluster.awaitPublished();
    for (Node node : cluster.nodes()) {
      get(node.ready());
    }
    return cluster;
  }

  private static void empty(TestCluster cluster, String name) throws Exception {
    cluster.stop(name);
    FileTrees.delete(cluster.data(name));
  }

  private void rollBack(TestCluster cluster, String name) throws Exception {
    empty(cluster, name);
    Files.move(temp.resolve("copy"), cluster.data(name));
  }

  private static void assertAllHave(TestCluster cluster, String... keys) throws Exception {
    cluster.awaitReady();
    for (Node node : cluster.nodes()) {
      assertEquals(List.of(keys), keys(node));
    }
  }

  /** Waits until two running members have met each other's present runs. */
  private static void awaitMet(TestCluster cluster, String one, String other) throws Exception {
    for (List<String> pair : List.of(List.of(one, other), List.of(other, one))) {
      RaftNode asker = (RaftNode) cluster.node(pair.getFirst());
      long asked = cluster.node(pair.getLast()).consensus().memberId();
      TestCluster.until(pair + " have met", () -> Nodes.answers(asker, asked));
    }
  }

  @Test
  void anEmptiedMemberDoesNotHelpToElectOneThatIsBehind() throws Exception {
    try (TestCluster cluster = start(3)) {
      // After a crash a member does not know what is committed, and counts the vote of any log.
      DataCopies.copy(cluster.data("n3"), temp.resolve("copy"));
      rollBack(cluster, "n3");
      put(cluster.node("n1"), "acknowledged", "v");
      cluster.stop("n1");
      empty(cluster, "n2");
      cluster.start("n2");
      assertFalse(cluster.start("n3").awaitReady(ELECTIONS));

      cluster.start("n1");
      assertAllHave(cluster, "acknowledged");
      // It has its vote again.
      cluster.stop("n1");
      put(cluster.node("n2"), "later", "v");
    }
  }

  @Test
  void oneOfTwoRejoinsWithoutALeader() throws Exception {
    try (TestCluster cluster = start(2)) {
      put(cluster.node("n1"), "a", "v");
      cluster.stop("n1");
      empty(cluster, "n2");
      cluster.start("n1");
      cluster.start("n2");
      assertAllHave(cluster, "a");
    }
  }

  @Test
  void oneOfFiveRejoinsWhileAnotherIsDown() throws Exception {
    try (TestCluster cluster = start(5)) {
      put(cluster.node("n1"), "a", "v");
      cluster.stop("n5");
      empty(cluster, "n2");
      cluster.start("n2");
      assertAllHave(cluster, "a");
    }
  }

  @Test
  void anEmptiedMajorityDoesNotGoOnByItself() throws Exception {
    try (TestCluster cluster = start(3)) {
      put(cluster.node("n1"), "a", "v");
      empty(cluster, "n2");
      empty(cluster, "n3");
      cluster.start("n2");
      awaitMet(cluster, "n1", "n2");
      assertFalse(cluster.start("n3").awaitReady(ELECTIONS));
      // As for --force-new-cluster.
      cluster.stop("n1");
      assertFalse(cluster.node("n3").awaitReady(ELECTIONS));
    }
  }

  @Test
  void theOnlyFounderOfAClusterThatHasGrownRejoinsIt() throws Exception {
    try (TestCluster cluster = start(1)) {
      Node founder = cluster.node("n1");
      put(founder, "a", "v");
      for (String name : List.of("n2", "n3")) {
        String url = cluster.reserve(name).toString();
        get(
            founder
                .cluster()
                .memberAdd(MemberAddRequest.newBuilder().addPeerURLs(url).build(), TIMEOUT));
        assertTrue(cluster.join(name).awaitReady(TIMEOUT));
        cluster.awaitPublished();
        TestCluster.until("all vote", () -> Nodes.voters(founder) == cluster.nodes().size());
      }
      put(founder, "b", "v");
      empty(cluster, "n1");
      put(cluster.node("n2"), "c", "v");
      cluster.startAsFounderOf("n1", Set.of("n1"));
      assertAllHave(cluster, "a", "b", "c");
    }
  }

  @Test
  void anOlderCopyOfADirectoryDoesNotHelpToElectOneThatIsBehind() throws Exception {
    try (TestCluster cluster = start(3)) {
      cluster.stop("n2");
      DataCopies.copy(cluster.data("n2"), temp.resolve("copy"));
      assertTrue(cluster.start("n2").awaitReady(TIMEOUT));
      awaitMet(cluster, "n2", "n3");
      cluster.stop("n3");
      put(cluster.node("n1"), "acknowledged", "v");
      cluster.stop("n1");
      rollBack(cluster, "n2");
      cluster.start("n2");
      assertFalse(cluster.start("n3").awaitReady(ELECTIONS));
      awaitMet(cluster, "n2", "n3");
      // Nor does it authorise clients against its old store.
      TestCluster.until("clients wait", () -> !cluster.node("n2").whenCurrent(TIMEOUT).isDone());

      cluster.start("n1");
      assertAllHave(cluster, "acknowledged");
    }
  }

  @Test
  void aCopyIsNotStartedBesideItsMember() throws Exception {
    try (TestCluster cluster = start(3)) {
      cluster.stop("n2");
      DataCopies.copy(cluster.data("n2"), temp.resolve("copy"));
      cluster.start("n2");
      assertCopyIsRefused(cluster, "n2", temp.resolve("copy"));
      put(cluster.node("n2"), "a", "v");
    }
  }

  /** Repeats a start only if it was so slow that it may have stopped waiting for an answer. */
  static void assertCopyIsRefused(TestCluster cluster, String name, Path copy) throws Exception {
    for (int attempt = 0; attempt < 10; attempt++) {
      Path unchanged = copy.resolveSibling("attempt-" + attempt);
      DataCopies.copy(copy, unchanged);
      long began = System.nanoTime();
      try {
        cluster.startCopy(name, unchanged).close();
      } catch (StartException refusal) {
        assertTrue(refusal.reason().contains("already runs at"), refusal::reason);
        return;
      }
      assertTrue(System.nanoTime() - began >= ANSWER_MAX.toNanos(), "the copy has started");
    }
    fail("the copy starts each time");
  }

  private static void restore(TestCluster cluster, Node source, List<String> names)
      throws Exception {
    try (PublishedView view = ((RaftNode) source).views.acquire()) {
      for (String name : names) {
        EngineOptions engine = new EngineOptions(Nodes.provider("memory"), Map.of());
        new MemberRestore(name, cluster.data(name), engine, cluster.founding())
            .run(new StoreSource(view, 1), 0);
      }
    }
    for (String name : names) {
      cluster.start(name);
    }
  }

  private Node source() throws Exception {
    Node source = Nodes.startReady(Nodes.options(temp.resolve("source"), "memory"));
    Nodes.awaitPublished(source);
    put(source, "backup", "v");
    return source;
  }

  private TestCluster restored(Node source) throws Exception {
    TestCluster cluster = new TestCluster(temp.resolve("cluster"), "memory");
    for (String name : THREE) {
      cluster.reserve(name);
    }
    restore(cluster, source, THREE);
    cluster.awaitReady();
    cluster.awaitPublished();
    return cluster;
  }

  @Test
  void aLeftoverOfOneRestoreStaysOutOfTheNext() throws Exception {
    try (Node source = source();
        TestCluster cluster = restored(source)) {
      put(cluster.node("n3"), "first", "v");
      cluster.stop("n3");
      empty(cluster, "n1");
      empty(cluster, "n2");
      restore(cluster, source, List.of("n1", "n2"));
      put(cluster.node("n1"), "second", "v");

      assertFalse(cluster.start("n3").awaitReady(ELECTIONS));
      assertEquals(List.of("backup", "second"), keys(cluster.node("n1")));

      // Emptied, it joins with the options of a founder.
      empty(cluster, "n3");
      cluster.start("n3");
      assertAllHave(cluster, "backup", "second");
    }
  }
}

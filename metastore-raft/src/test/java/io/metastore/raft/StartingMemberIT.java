package io.metastore.raft;

import static io.metastore.raft.TestCluster.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Bootstrap;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.PrefixCache;
import io.metastore.api.Range;
import io.metastore.api.Watch;
import io.metastore.api.WatchOptions;
import io.metastore.api.error.UnavailableException;
import io.metastore.protocol.StatusTexts;
import io.metastore.raft.embedded.NodeProvider;
import io.metastore.raft.testing.TestHooks;
import io.metastore.testkit.network.FreePorts;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The first calls of a program whose member is new, or starts after a crash. */
@Timeout(300)
final class StartingMemberIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final Keys KEYS = Keys.prefix("/");
  private static final Range LOCAL = Range.of(KEYS).serializable();
  private static final int OLD_KEYS = 20;

  private final URI founderUrl = URI.create("http://127.0.0.1:" + FreePorts.next());
  private final URI joinerUrl = URI.create("http://127.0.0.1:" + FreePorts.next());

  @TempDir private Path temp;

  private NodeProvider.Member open(EmbeddedSetup member, String folder, String engine) {
    return NodeProvider.openMember(
        member
            .withElections(TestCluster.HEARTBEAT, TestCluster.ELECTION)
            .withDirectory(temp.resolve(folder))
            .withStorage(engine)
            .withRequestTimeout(Duration.ofSeconds(2)));
  }

  private Metastore founder(String engine) {
    return patient(
        open(Metastore.inMemory().asMember("f", Map.of("f", founderUrl), "test"), "f", engine));
  }

  private EmbeddedSetup joiner(String role) {
    return Metastore.inMemory()
        .asMember("j", Map.of("j", joinerUrl), "test")
        .withBootstrap(
            new Bootstrap.Join(List.of(founderUrl), role.equals("voter"), role.equals("replica")));
  }

  private static Metastore patient(NodeProvider.Member member) {
    return member.store().withTimeout(PATIENCE);
  }

  @ParameterizedTest
  @CsvSource({"replica, rocksdb", "learner, memory", "voter, memory"})
  void aMemberBeginsAtThePresentAndKeepsItsKeysInACrash(String role, String engine)
      throws Exception {
    try (Metastore founder = founder(engine)) {
      for (int i = 0; i < OLD_KEYS; i++) {
        founder.put("/" + i, "old");
      }
      NodeProvider.Member member = open(joiner(role), "j", engine);
      try (Metastore joiner = patient(member)) {
        var first = joiner.async().range(LOCAL);
        try (Watch watch = joiner.watch(WatchOptions.of(KEYS))) {
          assertEquals(role.equals("learner"), member.node().staysLearner());
          assertEquals(OLD_KEYS, first.get().count());
          member.node().ready().get();
          until(
              "it has its role", () -> member.node().consensus().learner() != role.equals("voter"));
          long revision = joiner.put("/new", "").revision();
          assertEquals(revision, watch.poll(PATIENCE).orElseThrow().revision());
        }
        if (!role.equals("replica")) {
          long applied = ((RaftNode) member.node()).views.state().appliedIndex();
          until("the mark is written", () -> DataCopies.mark(temp.resolve("j")) >= applied);
        }
        DataCopies.copyChanging(temp.resolve("j"), temp.resolve("crashed"));
      }
    }
    try (Metastore alone = patient(open(joiner(role), "crashed", engine))) {
      assertEquals(OLD_KEYS + 1, alone.range(LOCAL).count());
      try (Watch watch = alone.watch(WatchOptions.of(KEYS))) {
        assertEquals(alone.status().revision(), watch.revision());
      }
    }
  }

  @Test
  void aMemberThatHearsItsLeaderButCannotReachItSaysSo() throws Exception {
    NodeProvider.Member leader =
        open(Metastore.inMemory().asMember("f", Map.of("f", founderUrl), "test"), "f", "memory");
    try (Metastore founder = patient(leader);
        Metastore learner = patient(open(joiner("learner"), "j", "memory"))) {
      learner.put("/key", "");
      ((TestHooks) leader.node()).ignore(Set.of(learner.status().member().id()));
      until("it reports", () -> learner.status().errors().contains(StatusTexts.LAGGING));
      until("the leader is well", () -> founder.status().errors().isEmpty());
      ((TestHooks) leader.node()).ignore(Set.of());
      until("it is well again", () -> learner.status().errors().isEmpty());
    }
  }

  @Test
  void aCopyWithoutItsVoterOpensCachesAndLetsOtherCallsWait() throws Exception {
    try (Metastore founder = founder("memory");
        Metastore copy = patient(open(joiner("replica"), "j", "memory"))) {
      founder.put("/old", "");
      assertTrue(copy.get("/old").isPresent());
    }
    NodeProvider.Member member = open(joiner("replica"), "j", "memory");
    try (Metastore copy = patient(member);
        PrefixCache cache = copy.namespace("/").cache("")) {
      assertTrue(cache.get("old").isPresent());
      assertFalse(cache.isInTouch());
      until("it is far behind", member.node()::isFarBehind);
      var read = copy.async().get("/old");
      Metastore hasty = copy.withTimeout(Duration.ofMillis(100));
      assertThrows(UnavailableException.class, () -> hasty.put("/late", ""));
      assertFalse(read.isDone());

      try (Metastore founder = founder("memory")) {
        assertTrue(read.get().isPresent());
        founder.put("/new", "");
        until("the cache follows", () -> cache.isInTouch() && cache.get("new").isPresent());
        assertTrue(copy.get("/late").isEmpty());
      }
    }
  }

  @Test
  void theFirstFounderWatchesWithoutWaitingForALeader() {
    EmbeddedSetup first =
        Metastore.inMemory()
            .asMember("f", Map.of("f", founderUrl, "j", joinerUrl), "test")
            .withElections(Duration.ofSeconds(1), Duration.ofSeconds(40));
    EmbeddedSetup options =
        first
            .withDirectory(temp)
            .withStorage("memory")
            .withRequestTimeout(PATIENCE.multipliedBy(2));
    try (Metastore store =
            NodeProvider.openMember(options).store().withTimeout(Duration.ofSeconds(20));
        Watch watch = store.watch(WatchOptions.of(KEYS))) {
      assertEquals(store.range(LOCAL).revision(), watch.revision());
    }
  }
}

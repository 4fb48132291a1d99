package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.AccessControl;
import io.metastore.api.AutoCluster;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Watch;
import io.metastore.api.WatchOptions;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.raft.options.PeerUrls;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clusters that look after their own members. */
@Tag("faults")
@Timeout(300)
final class AutoClusterIT {
  @TempDir private Path temp;
  private Instances all;

  @BeforeEach
  void create() {
    all = new Instances(temp);
  }

  @AfterEach
  void close() {
    all.close();
  }

  private void assertAllHave(String key) {
    for (String name : all.names()) {
      assertTrue(Await.answer(key, () -> all.store(name).get(key)).isPresent(), name);
    }
  }

  @Test
  void oneClusterIsFoundedAndOutlivesAllOfItsFounders() throws Exception {
    AutoCluster plain = all.settings;
    all.settings = plain.withMinVoters(1);
    all.start("a", "b", "c", "d", "e", "f");
    all.awaitMembers(3, 3);
    all.store("a").put("first", "v");
    AccessControl access = all.store("a").admin().access();
    access.addUserWithoutPassword("root");
    access.addRole("root");
    access.grantRole("root", "root");
    access.enable();
    all.stop(all.voters());
    all.awaitMembers(3, 0);
    all.stop(all.names().subList(0, 2));
    all.awaitMembers(1, 0);
    List<String> last = all.names();
    // A cluster that has shrunk can still replace its instance under the default.
    all.stop(last);
    all.settings = plain;
    all.start(last.getFirst());
    Await.until(
        "a report", () -> all.node(last.getFirst()).report().make().join().getVotersMissing() == 2);
    all.start("g");
    assertEquals(last, all.voters(), "a second voter must first prove itself");
    all.awaitMembers(2, 0);
    all.stop(last);
    all.start("h", "i");
    all.awaitMembers(3, 0);
    assertAllHave("first");
    Await.until("no report", () -> all.node("g").report().votersMissing() == 0);
  }

  @Test
  void aVoterThatStopsWithoutASuccessorReturnsToFormAMajority() throws Exception {
    all.start("a", "b", "c");
    all.awaitMembers(3, 0);
    long id = all.node("a").consensus().memberId();
    all.stop(List.of("a"));
    all.store("b").put("kept", "v");
    all.crash(List.of("b"));

    all.start("a");

    assertEquals(id, all.node("a").consensus().memberId());
    assertAllHave("kept");
  }

  @Test
  void theLastInstanceAcknowledgesNothingAndMayLoseItsDisk() throws Exception {
    assertRefused("min-voters", all.settings.withMinVoters(5));
    all.start("a", "b", "c");
    all.awaitMembers(3, 0);
    all.store("c").put("kept", "v");
    all.stop(List.of("a", "b"));

    Metastore last = all.store("c").withTimeout(Duration.ofSeconds(2));
    assertThrows(MetastoreException.class, () -> last.put("alone", "v"));

    all.crash(List.of("c"));
    all.start("a", "b");
    assertAllHave("kept");
  }

  @Test
  void twoThatStopWaitForSuccessorsThatStartLater() throws Exception {
    all.settings = all.settings.withStartTimeout(Duration.ofSeconds(30));
    all.start("a", "b", "c");
    all.awaitMembers(3, 0);
    all.store("c").put("kept", "v");
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      Future<?> stop =
          threads.submit(
              () -> {
                all.stop(List.of("a", "b"));
                return null;
              });
      assertThrows(TimeoutException.class, () -> stop.get(2, TimeUnit.SECONDS));
      all.start("d", "e");
      stop.get();
    }
    assertAllHave("kept");
  }

  @Test
  void aSilentVoterIsReplacedOnlyWhenThereIsASuccessor() throws Exception {
    all.settings = all.settings.withMinVoters(1);
    all.start("a", "b", "c");
    all.crash(List.of("a"));
    all.store("b").put("kept", "v");
    all.crash(List.of("b"));
    all.start("b"); // ready when the leader has given up on the first one
    all.awaitMembers(3, 0);
    all.start("d");
    all.awaitMembers(3, 0);
    all.crash(List.of("c"));
    all.stop(List.of("b"));
    all.awaitMembers(1, 0);
    all.start("a", "b");
    assertAllHave("kept");
  }

  @Test
  void aVoterWithAClosedPortIsReplacedBeforeItsSilenceCounts() throws Exception {
    all.settings = all.settings.withReplaceAfter(Duration.ofSeconds(30));
    all.start("a", "b", "c", "d");
    long began = System.nanoTime();

    all.crash(all.voters().subList(0, 1));

    all.awaitMembers(3, 0);
    assertTrue(System.nanoTime() - began < all.settings.replaceAfter().toNanos());
  }

  @Test
  void aVoteMovesToAnotherZoneWhenAVoterStops() throws Exception {
    all.settings = all.settings.withZone("east");
    all.start("a", "b", "c");
    all.store("a").put("kept", "v");

    all.start("e");
    all.open("d", all.settings.withZone("west"));
    all.stop(List.of("a"));

    Await.until("a vote in the west", () -> !all.node("d").consensus().learner());
    all.awaitMembers(3, 1);
    assertAllHave("kept");
  }

  @Test
  void anInstanceThatWasCutOffJoinsAgainAndItsWatchGoesOn() throws Exception {
    all.start("a", "b", "c");
    all.start("d");
    RaftNode cut = all.node("a");
    List<RaftNode> others = Stream.of("b", "c", "d").map(all::node).toList();
    long id = cut.consensus().memberId();
    try (Watch watch = all.store("a").watch(WatchOptions.of(Keys.prefix("k")));
        Watch quiet = all.store("a").watch(WatchOptions.of(Keys.one("k2")))) {
      all.store("a").put("other", "v");
      long before = all.store("a").put("k1", "v").revision();
      assertEquals(before, watch.next().revision());
      all.store("a").compact(before);
      cut.ignore(others.stream().map(n -> n.consensus().memberId()).collect(Collectors.toSet()));
      others.forEach(node -> node.ignore(Set.of(id)));
      long missed = all.store("b").put("k2", "v").revision();
      assertEquals(missed, watch.next().revision());
      assertEquals(missed, quiet.next().revision());
    }
    all.awaitMembers(3, 1);
    assertTrue(all.store("a").admin().members().stream().noneMatch(member -> member.id() == id));
  }

  @Test
  void allReturnAtNewAddressesInAnyOrder() throws Exception {
    all.start("a", "b", "c", "d");
    all.crash(all.names());
    all.settings = Instances.atNewAddresses().withMinVoters(1);
    all.start("a", "b", "c", "d");
    all.stop(List.of("a", "b", "c"));
    all.store("d").put("last", "v");
    all.stop(List.of("d"));

    all.settings = Instances.atNewAddresses();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<Metastore>> early =
          Stream.of("a", "b", "c")
              .map(name -> threads.submit(() -> all.open(name, all.settings)))
              .toList();
      assertThrows(TimeoutException.class, () -> early.getFirst().get(2, TimeUnit.SECONDS));
      all.start("d");
    }
    all.awaitMembers(3, 1);
    assertAllHave("last");
  }

  @Test
  void aNewInstanceBringsTheCodeThatRecoversALostMajority() throws Exception {
    all.start("a", "b", "c");
    long before = all.store("a").put("kept", "v").revision();
    all.crash(List.of("b", "c"));
    String code = all.awaitCode("a");
    AutoCluster impatient = all.settings.withFounders(1).withStartTimeout(Duration.ofSeconds(1));
    assertRefused(code, impatient.withRecoveryCode("r0123456789abcdef"));

    Metastore added = all.open("d", all.settings.withRecoveryCode(code));
    assertTrue(added.put("new", "v").revision() > before + 1_000_000);
    all.start("b", "c");
    all.awaitMembers(3, 1);
    assertAllHave("kept");
    assertAllHave("new");
    assertEquals("", all.code("a"));
    try (Stream<Path> former = Files.list(temp.resolve("b/set-aside"))) {
      assertEquals(1, former.filter(Node::hasData).count());
    }
  }

  @Test
  void noClusterIsFoundedByTooFewNorBesideAnythingThatMayBeOne() throws Exception {
    Duration brief = Duration.ofSeconds(1);
    assertRefused("1 of the 3 instances", all.settings.withStartTimeout(brief));
    AutoCluster eager = all.settings.withFounders(1).withStartTimeout(brief);
    assertRefused("join-only", eager.withJoinOnly(true));
    assertRefused(
        "may have data",
        AutoCluster.of("test", List.of("localhost:" + FreePorts.next()))
            .withPeerUrl(PeerUrls.url(eager.addresses().getFirst()))
            .withFounders(1)
            .withStartTimeout(brief));
    try (ServerSocket mute = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      List<String> addresses =
          List.of("127.0.0.1:" + FreePorts.next(), "127.0.0.1:" + mute.getLocalPort());
      assertRefused(
          "a cluster may run at",
          AutoCluster.of("test", addresses).withFounders(1).withStartTimeout(brief));
    }
    all.open("new", all.settings.withFounders(1)).close();
    all.open("a", all.settings.withFounders(1));
    assertRefused("two clusters have the same token", all.settings);
    assertRefused("another cluster token", AutoCluster.of("other", all.settings.addresses()));
  }

  @Test
  void aCopyOfTheDirectoryOfARunningInstanceIsRefused() throws Exception {
    all.open("a", all.settings.withFounders(1));
    all.stop(List.of("a"));
    DataCopies.copy(temp.resolve("a"), temp.resolve("new"));
    all.start("a");
    assertRefused("is a copy of the other", all.settings);
  }

  private void assertRefused(String reason, AutoCluster settings) {
    var refusal = assertThrows(RefusedException.class, () -> all.open("new", settings));
    assertTrue(refusal.toString().contains(reason), refusal::getMessage);
  }
}

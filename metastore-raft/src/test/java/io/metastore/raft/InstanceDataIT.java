package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.AutoCluster;
import io.metastore.api.Metastore;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.file.FileTrees;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.directory.SetAside;
import io.metastore.raft.lifecycle.Startup;
import io.metastore.raft.options.PeerUrls;
import io.metastore.raft.ratis.file.SealedFile;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Instances keep their data, and make one cluster of them, through losses and restores. */
@Tag("faults")
@Timeout(300)
final class InstanceDataIT {
  private final ExecutorService threads = Executors.newCachedThreadPool();
  @TempDir private Path temp;
  private Instances all;

  @BeforeEach
  void create() {
    all = new Instances(temp);
  }

  @AfterEach
  void close() {
    threads.shutdownNow();
    threads.close();
    all.close();
  }

  private Future<Metastore> begin(String name, AutoCluster settings) {
    return threads.submit(() -> all.open(name, settings));
  }

  private void write(String name, String value) {
    Await.answer("a put", () -> all.store(name).put("order", value));
  }

  private void assertAllRead(String value) {
    for (String name : all.names()) {
      assertEquals(
          value,
          Await.answer("a get", () -> all.store(name).get("order")).orElseThrow().valueText(),
          name);
    }
  }

  private String awaitCode(String name, String earlier) {
    Await.until("a code", () -> !List.of("", earlier).contains(all.code(name)));
    return all.code(name);
  }

  private String read(String file) {
    try {
      return SealedFile.readText(temp.resolve(file));
    } catch (IOException missing) {
      return "";
    }
  }

  private void leaveAsLearner(String name) throws Exception {
    all.open("voter", all.settings.withFounders(1));
    write("voter", "paid");
    all.start(name);
    all.stop(List.of(name));
  }

  @Test
  void anInstanceJoinsAgainWithItsDataAndSoOutlivesTheOnlyVoter() throws Exception {
    leaveAsLearner("a");
    String identity = read("a/identity");

    Future<Metastore> returning = begin("a", all.settings);
    Await.until("a new id", () -> !read("a/identity").equals(identity));
    all.crash(List.of("voter"));

    String code = awaitCode("a", "");
    assertEquals(List.of(), SetAside.folders(temp.resolve("a")));
    all.open("new", all.settings.withRecoveryCode(code));
    returning.get();
    assertAllRead("paid");
  }

  @Test
  void anInstanceThatHasJoinedAgainIsALearnerAndMissesItsLeader() throws Exception {
    all.open("voter", all.settings.withFounders(1).withReplaceAfter(Duration.ofMinutes(1)));
    all.start("a");
    all.stop(List.of("a"));
    all.start("a");
    assertEquals(List.of("voter"), all.voters());

    all.crash(List.of("voter"));

    awaitCode("a", "");
  }

  @Test
  void anInterruptedRecoveryIsUndone() throws Exception {
    all.start("a", "b", "c");
    long id = all.node("c").consensus().memberId();
    all.store("c").admin().saveSnapshot(temp.resolve("snapshot"));
    all.crash(List.of("c"));
    Path directory = temp.resolve("c");
    // Release 0.8.0 records the recovery in this file.
    SealedFile.writeText(directory.resolve("recovery-order"), MemberIds.hex(id));
    SetAside.move(directory, id);
    Metastore.embedded(directory).restoreSnapshot(temp.resolve("snapshot"));
    write("a", "paid");
    all.crash(List.of("a"));

    all.start("c");

    assertEquals(id, all.node("c").consensus().memberId());
    assertAllRead("paid");
  }

  @Test
  void dataThatWereSetAsideServeARecoveryUntilBetterOnesHaveCome() throws Exception {
    leaveAsLearner("a");
    Files.delete(temp.resolve("a").resolve(Startup.JOINED));

    Future<Metastore> returning = begin("a", all.settings);
    Await.until("the move", () -> Files.exists(temp.resolve("a/set-aside")));
    all.crash(List.of("voter"));

    all.open("new", all.settings.withRecoveryCode(awaitCode("a", "")));
    returning.get();
    assertAllRead("paid");
  }

  @Test
  void aRemovedInstanceWithADamagedLogGetsANewCopy() throws Exception {
    leaveAsLearner("a");
    FileTrees.deleteContents(temp.resolve("a/log"));

    assertThrows(RefusedException.class, () -> all.open("a", all.settings));
    all.awaitMembers(1, 0);
    all.start("a");

    assertAllRead("paid");
    Await.until(
        "no former data",
        () -> Arrays.equals(new String[0], temp.resolve("a/set-aside").toFile().list()));
  }

  @Test
  void aCodeThatItsIssuerHasSleptOnDropsNoWrite() throws Exception {
    all.start("a", "b", "c");
    all.crash(List.of("a", "b"));
    String code = awaitCode("c", "");
    all.crash(List.of("c"));
    all.start("a", "b");
    write("a", "paid");
    all.crash(List.of("a", "b"));

    all.settings = all.settings.withRecoveryCode(code);
    Future<Metastore> early = begin("c", all.settings);
    awaitCode("c", code);
    all.start("a", "b");

    early.get();
    assertAllRead("paid");
  }

  @Test
  void theLastInstanceBringsItsOwnCodeWhenTheLostOnesAreNotListed() throws Exception {
    all.start("a", "b", "c");
    write("c", "paid");
    all.crash(List.of("a", "b"));
    String code = awaitCode("c", "");
    all.crash(List.of("c"));

    all.open(
        "c",
        AutoCluster.of("test", all.settings.addresses().subList(0, 1))
            .withReplaceAfter(all.settings.replaceAfter())
            .withRecoveryCode(code));

    assertAllRead("paid");
  }

  @Test
  void instancesThatAllRestoreOneSnapshotFormOneCluster() throws Exception {
    all.open("lost", all.settings.withFounders(1));
    write("lost", "paid");
    all.store("lost").admin().saveSnapshot(temp.resolve("snapshot"));
    for (String name : List.of("a", "b", "c")) {
      Metastore.embedded(temp.resolve(name))
          .inCluster(all.settings)
          .withElections(Duration.ofMillis(200), Duration.ofSeconds(2))
          .restoreSnapshot(temp.resolve("snapshot"), 0);
    }
    var refusal = assertThrows(RefusedException.class, () -> all.open("a", all.settings));
    assertTrue(refusal.toString().contains("two clusters"), refusal::getMessage);
    all.stop(List.of("lost"));

    all.settings = AutoCluster.of("test", all.settings.addresses().subList(0, 4));
    all.start("a", "b", "c", "empty");

    all.awaitMembers(3, 1);
    assertAllRead("paid");
  }

  @Test
  void twoSingleStoresThatStartTogetherDoNotBothServe() {
    Stream.of("a", "b").forEach(name -> Metastore.embedded(temp.resolve(name)).open().close());

    List<Future<Metastore>> both = List.of(begin("a", all.settings), begin("b", all.settings));

    Await.until(
        "only one serves",
        () ->
            both.stream().allMatch(Future::isDone)
                && both.stream().filter(InstanceDataIT::serves).count() == 1);
  }

  private static boolean serves(Future<Metastore> opened) {
    try {
      return opened.state() == Future.State.SUCCESS && opened.resultNow().get("none").isEmpty();
    } catch (MetastoreException stopped) {
      return false;
    }
  }

  @Test
  void aFixedListChangesToAutomaticMembershipAndBack() throws Exception {
    List<String> names = List.of("a", "b", "c");
    Map<String, URI> list = new TreeMap<>();
    names.forEach(name -> list.put(name, PeerUrls.url(all.settings.addresses().get(list.size()))));
    names.forEach(name -> all.openListed(name, list));
    write("a", "paid");
    for (String name : names) {
      all.stop(List.of(name));
      all.open(name, all.settings.withPeerUrl(Objects.requireNonNull(list.get(name))));
    }

    for (String name : names) {
      assertFalse(read("a/automatic-member").isEmpty(), "an instance may still remove a");
      all.stop(List.of(name));
      all.openListed(name, list);
      all.node(name).ready().get();
    }
    Await.until("the end of the way back", () -> read("a/automatic-member").isEmpty());

    all.stop(List.of("a"));
    all.awaitMembers(3, 0);
    all.openListed("a", list);
    assertAllRead("paid");
  }

  @Test
  void instancesThatHaveAllStoppedReturnWithAFixedList() throws Exception {
    all.settings = all.settings.withMinVoters(1);
    all.start("a", "b", "c");
    write("a", "paid");
    Map<String, URI> list = new TreeMap<>();
    for (String name : all.names()) {
      list.put(name, PeerUrls.url(all.settings.addresses().get(list.size())));
      all.stop(List.of(name));
    }

    list.keySet().forEach(name -> all.openListed(name, list));

    all.awaitMembers(3, 0);
    assertAllRead("paid");
  }
}

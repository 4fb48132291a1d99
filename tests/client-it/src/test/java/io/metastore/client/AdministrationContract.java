package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Administration;
import io.metastore.api.Alarm;
import io.metastore.api.ClusterMember;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.LeaderChange;
import io.metastore.api.Metastore;
import io.metastore.api.StatusReport;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.AlarmType;
import io.metastore.protocol.Call;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Contract of {@link Administration}, on a cluster that has one member until the last test. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class AdministrationContract extends AccessControlContract {
  /** Starts a learner that was added to the first member's cluster. Returns what stops it. */
  abstract Runnable startLearner(URI peerUrl, ClusterMember first) throws IOException;

  /** Returns true if the first member is the store's own. */
  boolean isEmbedded() {
    return false;
  }

  final URI freeUrl() {
    return URI.create(
        anonymous().options().endpoints().getFirst().getScheme()
            + "://127.0.0.1:"
            + FreePorts.next());
  }

  private Administration admin() {
    return store().admin();
  }

  private long firstId() {
    return store().status().member().id();
  }

  private ClusterMember member(long id) {
    return admin().members().stream().filter(one -> one.id() == id).findAny().orElseThrow();
  }

  @Test
  void learnerIsAddedMovedAndRemoved() {
    ClusterMember first = member(firstId());
    assertEquals(anonymous().options().endpoints(), first.clientUrls());
    List<URI> urls = List.of(freeUrl());
    ClusterMember added = admin().addLearner(urls);
    long id = added.id();
    try {
      assertEquals(new ClusterMember(id, "", urls, List.of(), true, false), added);
      assertEquals(added, member(id));
      assertFails(ErrorCode.LEARNER_NOT_READY, () -> admin().promoteMember(id));
      assertFails(ErrorCode.BAD_LEADER_TRANSFEREE, () -> admin().moveLeader(id));
      assertFails(ErrorCode.TOO_MANY_LEARNERS, () -> admin().addLearner(List.of(freeUrl())));
      assertFails(ErrorCode.PEER_URL_EXIST, () -> admin().updateMember(id, first.peerUrls()));
      List<URI> moved = List.of(freeUrl());
      admin().updateMember(id, moved);
      assertEquals(moved, member(id).peerUrls());
    } finally {
      admin().removeMember(id);
    }
    assertEquals(List.of(first), admin().members());
    assertFails(ErrorCode.MEMBER_NOT_FOUND, () -> admin().removeMember(id));
    assertFails(ErrorCode.PEER_URL_EXIST, () -> admin().addMember(first.peerUrls()));
  }

  @Test
  void badPeerUrlsAreNamed() {
    assertNames("peerUrls", () -> admin().addMember(List.of()));
    for (String url : List.of("localhost:2380", "http://a", "http://a:1/b", "http://a:65536")) {
      assertNames(url, () -> admin().addLearner(List.of(URI.create(url))));
      assertNames(url, () -> admin().updateMember(1, List.of(URI.create(url))));
    }
  }

  @Test
  void alarmRefusesPutsUntilItIsDisarmed() throws IOException {
    Alarm alarm = new Alarm(firstId(), Alarm.Kind.NO_SPACE);
    try (RemoteMember raiser =
        RemoteMember.open(root().options().endpoints().getFirst(), root().options())) {
      raiser.logIn();
      var _ =
          raiser.call(
              Call.ALARM,
              AlarmRequest.newBuilder()
                  .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                  .setMemberID(alarm.memberId())
                  .setAlarm(AlarmType.NOSPACE)
                  .build(),
              root().options().requestTimeout());
    }
    assertEquals(List.of(alarm), admin().alarms());
    assertFails(ErrorCode.NO_SPACE, () -> store().put("/alarm", "raised"));
    assertFalse(admin().disarm(new Alarm(alarm.memberId(), Alarm.Kind.CORRUPT)));
    assertTrue(admin().disarm(alarm));
    assertEquals(List.of(), admin().alarms());
    store().put("/alarm", "disarmed");
  }

  @Test
  void snapshotIsRestoredUnlessItIsDamagedAndReplacesNothing(@TempDir Path folder)
      throws IOException {
    long revision = store().put("/saved", "v").revision();
    Path file = folder.resolve("snapshot");
    admin().saveSnapshot(file);
    assertThrows(FileAlreadyExistsException.class, () -> admin().saveSnapshot(file));
    Path absent = folder.resolve("absent");
    assertEquals(
        absent.toString(),
        assertThrows(NoSuchFileException.class, () -> admin().saveSnapshot(absent.resolve("s")))
            .getFile());
    try (Stream<Path> files = Files.list(folder)) {
      assertEquals(List.of(file), files.toList());
    }

    EmbeddedSetup copy = Patient.inMemory().withDirectory(folder.resolve("copy"));
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    Path damaged = Files.write(folder.resolve("damaged"), bytes);
    assertThrows(RefusedException.class, () -> copy.restoreSnapshot(damaged));
    assertThrows(RefusedException.class, () -> copy.restoreSnapshot(absent));
    assertNames("directory", () -> Patient.inMemory().restoreSnapshot(file));
    assertNames("revisionBump", () -> copy.restoreSnapshot(file, -1));

    copy.restoreSnapshot(file, 1000);
    assertThrows(RefusedException.class, () -> copy.restoreSnapshot(file));
    try (Metastore restored = copy.open()) {
      assertEquals("v", restored.get("/saved").orElseThrow().valueText());
      assertEquals(revision + 1000, restored.status().revision());
      assertTrue(restored.admin().access().isEnabled());
    }
  }

  @Test
  void listenerGetsThePresentLeaderAndIsInterruptedByItsClose() {
    CompletableFuture<LeaderChange> told = new CompletableFuture<>();
    CompletableFuture<Void> ended = new CompletableFuture<>();
    Administration.Listening listening =
        admin()
            .onLeaderChange(
                change -> {
                  told.complete(change);
                  assertThrows(InterruptedException.class, new CompletableFuture<>()::get);
                  ended.complete(null);
                });
    assertEquals(
        new LeaderChange(firstId(), store().status().raft().term(), isEmbedded()), told.join());
    listening.close();
    assertTrue(ended.isDone());
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void leadershipMovesToAPromotedMemberAndBackAndIsLostWithTheQuorum() throws IOException {
    long first = firstId();
    URI url = freeUrl();
    ClusterMember founder = member(first);
    long second = admin().addLearner(List.of(url)).id();
    List<LeaderChange> told = new CopyOnWriteArrayList<>();
    Administration.Listening listening =
        admin()
            .onLeaderChange(
                change -> {
                  told.add(change);
                  // Neither an interrupt that a listener leaves nor its failure ends the calls.
                  Thread.currentThread().interrupt();
                  if (told.size() == 1) {
                    throw new NoClassDefFoundError("a failure of this test's listener");
                  }
                });
    Runnable stop = startLearner(url, founder);
    try {
      Await.answer("the learner is promoted", () -> promote(second));
      // The second transfer is requested from a follower.
      for (long id : new long[] {second, first}) {
        Await.until("the listener is told of " + id, () -> moveLeader(id, told));
      }
      assertEquals(
          List.of(true, true),
          admin().memberStatuses().entrySet().stream()
              .map(
                  report ->
                      report.getValue() instanceof StatusReport.Answered answered
                          && answered.status().member().id() == report.getKey().id())
              .toList());
    } finally {
      stop.run();
    }
    Await.until("the listener is told of no leader", () -> !told.getLast().hasLeader());
    listening.close();
    told.forEach(one -> assertEquals(isEmbedded() && one.leaderId() == first, one.local()));
    admin()
        .memberStatuses()
        .forEach(
            (member, report) ->
                assertEquals(
                    member.id() == first,
                    report instanceof StatusReport.Answered,
                    report::toString));
    assertInstanceOf(
        StatusReport.Answered.class, admin().endpointStatuses().firstEntry().getValue());
  }

  private ClusterMember promote(long id) {
    if (member(id).learner()) {
      admin().promoteMember(id);
    }
    assertFalse(member(id).learner());
    return member(id);
  }

  /** Returns true if the listener was last told of the member. Another may be elected again. */
  private boolean moveLeader(long id, List<LeaderChange> told) {
    return Await.answer(
        "the leadership moves",
        () -> {
          admin().moveLeader(id);
          return !told.isEmpty() && told.getLast().leaderId() == id;
        });
  }
}

package io.metastore.raft.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.Nodes;
import io.metastore.raft.log.RaftLog.RetryableException;
import io.metastore.raft.ratis.PublishedState.State;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PublishedStateTest {
  @Test
  void listenersHearOfALeaderThatAnElectionHasEnded(@TempDir Path folder) throws Exception {
    try (LoneFollower follower = new LoneFollower(folder, false, true)) {
      Nodes.get(follower.append(LoneFollower.entries(2, 1)));
      RaftServer.Division division = follower.division();
      PublishedState published = new PublishedState(() -> division, Runnable::run);
      State led = published.get();
      List<String> heard = new CopyOnWriteArrayList<>();
      published.onChange(
          () -> heard.add(published.get().leaderId() + " in " + published.get().term()));
      follower.election = published::get;
      assertEquals(2, led.leaderId());
      assertSame(led, published.get());
      assertFalse(led.replaced().isDone());

      // Only its own leader may depose itself while the follower hears from it.
      follower.vote(LoneFollower.candidacy(2, 2));
      assertEquals(List.of("0 in 2"), heard);
      assertTrue(led.replaced().isDone());

      follower.vote(LoneFollower.candidacy(3, 3));
      assertEquals(List.of("0 in 2", "0 in 3"), heard);

      // No event is connected, so a reader finds these changes.
      Nodes.get(follower.append(LoneFollower.entries(3, 3)));
      assertEquals(3, published.get().leaderId());
      Nodes.get(follower.append(LoneFollower.entries(3, 3, follower.configuration(3, 0, 1, 3))));
      assertEquals(2, published.get().configuration().getAllPeers().size());
      assertEquals(List.of("0 in 2", "0 in 3", "3 in 3", "3 in 3"), heard);
    }
  }

  @Test
  void listenersHearOfTheMembersOwnCandidacy(@TempDir Path folder) throws Exception {
    try (LoneFollower follower = new LoneFollower(folder, true, true)) {
      RaftServer.Division division = follower.division();
      PublishedState published = new PublishedState(() -> division, Runnable::run);
      CompletableFuture<RaftPeerRole> heard = new CompletableFuture<>();
      published.onChange(() -> heard.complete(published.get().role()));
      follower.election = published::get;
      follower.electionGoesOn.complete(null);
      assertEquals(RaftPeerRole.CANDIDATE, Nodes.get(heard));
    }
  }

  @Test
  void aNewRoleAndTheReadinessOfALeaderEachReplaceTheState() {
    Map<String, Object> ratis = new HashMap<>();
    ratis.put("getInfo", answering(DivisionInfo.class, ratis));
    ratis.put("getCurrentTerm", 1L);
    ratis.put("getCurrentRole", RaftPeerRole.CANDIDATE);
    ratis.put("isLeaderReady", false);
    RaftServer.Division division = answering(RaftServer.Division.class, ratis);
    PublishedState published = new PublishedState(() -> division, Runnable::run);
    assertEquals(RaftPeerRole.CANDIDATE, published.get().role());

    ratis.put("getCurrentRole", RaftPeerRole.LEADER);
    State elected = published.get();
    assertEquals(RaftPeerRole.LEADER, elected.role());

    ratis.put("isLeaderReady", true);
    assertTrue(published.get().ready());
    assertTrue(elected.replaced().isDone());
  }

  @Test
  void aRequestFailsOnceTheStateIsNotValidForIt(@TempDir Path folder) throws Exception {
    try (LoneFollower follower = new LoneFollower(folder, false, true)) {
      Nodes.get(follower.append(LoneFollower.entries(2, 1)));
      RaftServer.Division division = follower.division();
      PublishedState published = new PublishedState(() -> division, Runnable::run);
      follower.election = published::get;
      CompletableFuture<Void> early = new CompletableFuture<>();
      published.failUnless(now -> now.leaderId() == 2, early);
      assertFalse(early.isDone());

      follower.vote(LoneFollower.candidacy(2, 2));
      assertEquals(RetryableException.class, early.exceptionNow().getClass());

      CompletableFuture<Void> late = new CompletableFuture<>();
      published.failUnless(now -> now.leaderId() == 2, late);
      assertEquals(RetryableException.class, late.exceptionNow().getClass());
    }
  }

  /** Returns an object whose methods return what a map has for their names. */
  private static <T> T answering(Class<T> type, Map<String, Object> answers) {
    InvocationHandler handler = (proxy, method, arguments) -> answers.get(method.getName());
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}

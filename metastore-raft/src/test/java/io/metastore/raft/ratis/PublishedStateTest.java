package io.metastore.raft.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.Nodes;
import io.metastore.raft.ratis.PublishedState.State;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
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

      // No event is connected, so a reader finds this change.
      Nodes.get(follower.append(LoneFollower.entries(3, 3, follower.configuration(3, 0, 1, 3))));
      assertEquals(2, published.get().configuration().getAllPeers().size());
      assertEquals(List.of("0 in 2", "3 in 3"), heard);
    }
  }
}

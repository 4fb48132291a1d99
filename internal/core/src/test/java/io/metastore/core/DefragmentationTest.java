package io.metastore.core;

import static io.metastore.core.StoreRig.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.CompactionRequest;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test of what a defragmentation waits for. */
final class DefragmentationTest {
  @TempDir Path folder;

  private final CompletableFuture<Void> impatience = new CompletableFuture<>();

  @Test
  void aFullMemberWaitsForItsEngineInAnyCaseAndNeedsNoLeader() throws Exception {
    try (StoreRig rig = new StoreRig(folder)) {
      impatience.complete(null);
      CompletableFuture<Void> done = rig.withoutSpace().defragment(TIMEOUT, impatience);
      rig.consensus
          .barriers
          .remove()
          .completeExceptionally(MetastoreException.of(ErrorCode.TIMEOUT));
      assertFalse(done.isDone());
      rig.reclaimed.complete(null);
      assertEquals(Future.State.SUCCESS, done.state());
    }
  }

  @Test
  void aMemberWithRoomAnswersWhenAllIsErased() throws Exception {
    try (StoreRig rig = new StoreRig(folder)) {
      CompletableFuture<Void> done = rig.store.defragment(TIMEOUT, impatience);
      rig.consensus.barriers.remove().complete(null);
      assertFalse(done.isDone());
      rig.reclaimed.complete(null);
      assertEquals(Future.State.SUCCESS, done.state());
    }
  }

  @Test
  void aMemberWithRoomGoesOnAfterItHasAnsweredAnImpatientCaller() throws Exception {
    try (StoreRig rig = new StoreRig(folder)) {
      CompletableFuture<Void> done = rig.store.defragment(TIMEOUT, impatience);
      impatience.complete(null);
      assertEquals(Future.State.SUCCESS, done.state());
      rig.consensus.barriers.remove().complete(null);
      assertEquals(1, rig.reclaims);
    }
  }

  @Test
  void aMemberThatLagsWaitsForThePurgeOfTheLatestCompaction() throws Exception {
    try (StoreRig rig = new StoreRig(folder)) {
      rig.reclaimed.complete(null);
      rig.put("a");
      CompletableFuture<Void> done = rig.withoutSpace().defragment(TIMEOUT, impatience);
      rig.store.compact(CompactionRequest.newBuilder().setRevision(2).build(), TIMEOUT).get();
      rig.consensus.barriers.remove().complete(null);
      assertFalse(done.isDone(), "the rig never purges");
    }
  }
}

package io.metastore.core;

import static io.metastore.core.StoreRig.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.StorageSizes;
import io.metastore.core.message.CompactionRequest;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test of what a defragmentation waits for. */
final class DefragmentationTest {
  @TempDir Path folder;

  @Test
  void onlyAFullMemberWaitsForItsEngineAndItNeedsNoLeader() throws Exception {
    try (StoreRig rig = new StoreRig(folder)) {
      assertEquals(Future.State.SUCCESS, rig.store.defragment(TIMEOUT).state());

      CompletableFuture<Void> done = rig.withoutSpace().defragment(TIMEOUT);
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
  void aMemberWithRoomFreesOnlyMuchUnusedSpace() throws Exception {
    try (StoreRig rig = new StoreRig(folder)) {
      rig.sizes = new StorageSizes(500, 490);
      rig.store.defragment(TIMEOUT).get();
      assertEquals(0, rig.reclaims);
      rig.sizes = new StorageSizes(500, 400);
      assertEquals(Future.State.SUCCESS, rig.store.defragment(TIMEOUT).state());
      assertEquals(1, rig.reclaims);
    }
  }

  @Test
  void aMemberThatLagsWaitsForThePurgeOfTheLatestCompaction() throws Exception {
    try (StoreRig rig = new StoreRig(folder)) {
      rig.reclaimed.complete(null);
      rig.put("a");
      CompletableFuture<Void> done = rig.withoutSpace().defragment(TIMEOUT);
      rig.store.compact(CompactionRequest.newBuilder().setRevision(2).build(), TIMEOUT).get();
      rig.consensus.barriers.remove().complete(null);
      assertFalse(done.isDone(), "the rig never purges");
    }
  }
}

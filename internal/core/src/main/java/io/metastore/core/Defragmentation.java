package io.metastore.core;

import io.metastore.api.storage.StorageSizes;
import io.metastore.core.quota.Quota;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Answer to etcd's {@code Defragment}. Operators disarm NOSPACE right after it, so a member at its
 * quota answers only when the space of compacted data is free. Another member answers at once, and
 * frees its unused space afterwards. Stateless; does not block.
 */
final class Defragmentation {
  /** For a smaller share of unused space, rewriting the store is not worth its cost. */
  private static final int UNUSED_SHARE_MIN = 16;

  private Defragmentation() {}

  static CompletableFuture<Void> start(ReplicatedStore.Parts parts, Duration timeout) {
    Quota quota = parts.maintenance().quota();
    if (quota.hasRoomAgain() && !quota.awaitsSpace(parts.views().state())) {
      StorageSizes sizes = parts.maintenance().sizes().get();
      if (sizes.totalBytes() - sizes.inUseBytes() > sizes.totalBytes() / UNUSED_SHARE_MIN) {
        // A failure of the engine's merges also fails its next commit.
        var unused = quota.reclaimSpace();
      }
      return CompletableFuture.completedFuture(null);
    }
    // Another member may have answered the compaction. Without a leader, the local mark has to do.
    return parts
        .consensus()
        .readBarrier()
        .await(timeout.dividedBy(2))
        .handle((passed, failure) -> parts.views().state().compactedRevision())
        .thenCompose(parts.maintenance().compactor()::whenPurged)
        .thenCompose(purged -> quota.reclaimSpace());
  }
}

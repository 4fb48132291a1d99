package io.metastore.core;

import io.metastore.core.quota.Quota;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Answer to etcd's {@code Defragment}. Operators disarm NOSPACE right after it, so a member at its
 * quota answers only when the space of compacted data is free. Stateless; does not block.
 */
final class Defragmentation {
  private Defragmentation() {}

  static CompletableFuture<Void> start(ReplicatedStore.Parts parts, Duration timeout) {
    Quota quota = parts.maintenance().quota();
    if (quota.hasRoomAgain() && !quota.awaitsSpace(parts.views().state())) {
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

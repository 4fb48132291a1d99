package io.metastore.core;

import io.metastore.core.quota.Quota;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Answer to etcd's {@code Defragment}: the engine erases all compacted data from its files.
 * Stateless; does not block.
 */
final class Defragmentation {
  private Defragmentation() {}

  static CompletableFuture<Void> start(
      ReplicatedStore.Parts parts, Duration timeout, CompletableFuture<Void> impatience) {
    Quota quota = parts.maintenance().quota();
    // Operators disarm NOSPACE right after the answer.
    boolean full = !quota.hasRoomAgain() || quota.awaitsSpace(parts.views().state());
    // Another member may have answered the compaction. Without a leader, the local mark has to do.
    CompletableFuture<Void> erased =
        parts
            .consensus()
            .readBarrier()
            .await(timeout.dividedBy(2))
            .handle((passed, failure) -> parts.views().state().compactedRevision())
            .thenCompose(parts.maintenance().compactor()::whenPurged)
            .thenCompose(purged -> quota.reclaimSpace());
    // A failure of the engine's merges after the answer also fails its next commit.
    return full ? erased : erased.applyToEither(impatience, done -> null);
  }
}

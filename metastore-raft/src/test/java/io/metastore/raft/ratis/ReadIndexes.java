package io.metastore.raft.ratis;

import io.metastore.raft.log.ReadIndex;
import io.metastore.raft.ratis.read.Confirmation;
import java.util.concurrent.CompletableFuture;

/** Access to read indexes for tests of whole nodes. */
public final class ReadIndexes {
  private ReadIndexes() {}

  /**
   * Asks a leader for the read index, as another member does.
   *
   * @param asker id of the other member
   * @param term latest term that the other member knows
   */
  public static CompletableFuture<ReadIndex> ask(RatisServer leader, long asker, long term) {
    return leader.peers().reads().next(leader.division(), new Confirmation(asker, term));
  }
}

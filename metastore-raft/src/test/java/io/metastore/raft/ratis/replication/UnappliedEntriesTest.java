package io.metastore.raft.ratis.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.consensus.Backlog;
import io.metastore.raft.apply.Flusher;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Requests of one entry each, to a member with room for three. */
class UnappliedEntriesTest {
  private static final long REQUEST_BYTES = 100 + Flusher.ENTRY_BYTES;

  private final List<Long> awaited = new ArrayList<>();
  private final UnappliedEntries entries =
      new UnappliedEntries(3 * REQUEST_BYTES, this::awaitApplied);

  private CompletableFuture<Void> awaitApplied(long index) {
    awaited.add(index);
    return new CompletableFuture<>();
  }

  private CompletableFuture<Void> add(long index, long applied, long committed) {
    return entries.add(index, 1, 100, applied, committed);
  }

  private long count(long applied) {
    Backlog backlog = entries.backlog(applied);
    return backlog.bytes() / REQUEST_BYTES;
  }

  @Test
  void theLeaderWaitsUntilThereIsRoom() {
    for (long index = 1; index <= 3; index++) {
      assertTrue(add(index, 0, index).isDone());
    }
    assertTrue(!add(4, 0, 4).isDone());
    assertTrue(!add(5, 0, 5).isDone());
    assertEquals(List.of(1L, 2L), awaited);
    assertTrue(add(6, 4, 6).isDone());
    assertEquals(2, count(4));
    assertEquals(0, count(6));
  }

  @Test
  void entriesThatAreNotCommittedAreNotAwaited() {
    for (long index = 1; index <= 9; index++) {
      var _ = add(index, 0, 2);
    }
    assertEquals(List.of(1L, 2L, 2L, 2L, 2L, 2L), awaited);
    assertTrue(add(10, 2, 2).isDone());
    assertEquals(
        6, awaited.size(), "the rest is applied when the leader says that it is committed");
  }

  @Test
  void entriesThatComeAgainCountOnce() {
    for (int time = 0; time < 5; time++) {
      assertTrue(add(1, 0, 1).isDone());
      assertTrue(add(2, 0, 2).isDone());
    }
    assertEquals(2, count(0));
  }
}

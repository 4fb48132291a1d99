package io.metastore.raft.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageOptions;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.message.VersionRecord;
import io.metastore.core.mvcc.StoreState;
import io.metastore.raft.Nodes;
import io.metastore.raft.apply.ApplyLoop;
import io.metastore.raft.apply.Flusher;
import io.metastore.raft.log.FakeRaftLog;
import io.metastore.raft.log.LogListener;
import io.metastore.raft.log.Proposer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Answers to Ratis when a snapshot cannot be installed. */
class RatisStateMachineTest {
  @TempDir private Path temp;

  /** Listener without a snapshot. */
  private static final class NoSnapshot implements LogListener {
    @Override
    public void committed(long index) {}

    @Override
    public void configurationWritten(long index) {}

    @Override
    public void leaderChanged(long leader) {}

    @Override
    public void leadershipChanged() {}

    @Override
    public void logFailed(Throwable cause) {}

    @Override
    public void fileNotWritten(Path file, IOException cause) {}

    @Override
    public void threadEnded(Thread thread, Throwable cause) {}

    @Override
    public void logEnded(boolean rejected) {}

    @Override
    public CompletableFuture<byte[]> answer(byte[] request) {
      return CompletableFuture.completedFuture(request);
    }

    @Override
    public VersionRecord version() {
      return VersionRecord.getDefaultInstance();
    }

    @Override
    public void outdated(String because) {}

    @Override
    public void snapshotDropped() {}

    @Override
    public boolean isRemoved(long member) {
      return false;
    }

    @Override
    public CompletableFuture<StoreState> fetchSnapshot(long leader, String address) {
      return new CompletableFuture<>();
    }

    @Override
    public void makeSnapshotCurrent() {}

    @Override
    public Optional<StoreState> installSnapshot() {
      return Optional.empty();
    }
  }

  @Test
  void withoutASnapshotNothingIsLeftToApplyAndReadsFail() throws Exception {
    try (StorageEngine engine = Nodes.provider("memory").open(new StorageOptions(temp, Map.of()))) {
      StateMachine store =
          StateMachine.open(
              engine,
              new Proposer(
                  new FakeRaftLog(),
                  1L,
                  1,
                  Long.MAX_VALUE,
                  Duration.ZERO,
                  Duration.ZERO,
                  NodeMetrics.NONE));
      Flusher flusher = new Flusher(engine, store);
      RatisStateMachine adapter =
          new RatisStateMachine(
              new ApplyLoop(store, flusher, NodeMetrics.NONE),
              store.state(),
              flusher::flushed,
              new NoSnapshot(),
              new RatisStateMachine.Observer() {});
      adapter.getLifeCycle().startAndTransition(() -> {});
      adapter.applied().await(0).get();
      adapter.pause();
      adapter.reinitialize();
      assertEquals(
          Long.MAX_VALUE,
          Optional.ofNullable(adapter.getLatestSnapshot()).orElseThrow().getIndex());
      assertTrue(adapter.applied().await(0).isCompletedExceptionally());
      store.close();
    }
  }
}

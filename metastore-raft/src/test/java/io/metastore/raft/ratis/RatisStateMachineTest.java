package io.metastore.raft.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageOptions;
import io.metastore.core.apply.EntryCodec;
import io.metastore.core.apply.EntryGroup;
import io.metastore.core.apply.LocalProposals;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.PutRequest;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.HookedProvider;
import io.metastore.raft.Nodes;
import io.metastore.raft.apply.ApplyLoop;
import io.metastore.raft.apply.Flusher;
import io.metastore.raft.log.LogListener;
import io.metastore.raft.log.StageQueue;
import io.metastore.support.TestThread;
import io.metastore.testkit.Await;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The adapter on a real store, with the test as an updater that has a thread of its own. */
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class RatisStateMachineTest {
  private static final RatisStateMachine.Observer NO_OBSERVER =
      new RatisStateMachine.Observer(() -> {}, applies -> {});
  private static final int ALL = Integer.MAX_VALUE / 4;

  // Each commit of the engine takes a permit.
  private final Semaphore commits = new Semaphore(0);
  private final TaskScope scope = TaskScope.open("test", failure -> {});
  private final List<String> installations = new CopyOnWriteArrayList<>();
  private final StorageEngine engine;
  private final StateMachine store;
  private final ApplyLoop loop;
  private final RatisStateMachine adapter;
  private volatile boolean broken;

  RatisStateMachineTest(@TempDir Path directory) {
    engine =
        new HookedProvider("memory", n -> beforeCommit(), () -> {})
            .open(StorageOptions.of(directory));
    store = StateMachine.open(engine, LocalProposals.NONE);
    loop = new ApplyLoop(store, new Flusher(engine, store), NodeMetrics.NONE);
    var listener =
        (LogListener)
            Proxy.newProxyInstance(
                LogListener.class.getClassLoader(),
                new Class<?>[] {LogListener.class},
                (proxy, method, arguments) -> event(method.getName()));
    adapter =
        new RatisStateMachine(loop, store.state(), store::state, listener, NO_OBSERVER, false);
    adapter.follow(null);
    scope.fork("commit", loop::run);
  }

  private @Nullable Object event(String name) {
    if (!name.equals("installSnapshot")) {
      return null;
    }
    installations.add(Thread.currentThread().getName() + " at " + store.state().appliedIndex());
    return store.state();
  }

  private void beforeCommit() {
    commits.acquireUninterruptibly();
    if (broken) {
      throw new StorageException("the disk of this test is full");
    }
  }

  @AfterEach
  void close() {
    commits.release(ALL);
    scope.close();
    store.close();
    engine.close();
  }

  private CompletableFuture<Message> apply(long index, int valueBytes) {
    var put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k" + index))
            .setValue(ByteString.copyFrom(new byte[valueBytes]));
    byte[] command =
        EntryCodec.encode(
            new EntryCodec.Header(1, index), List.of(Proposal.newBuilder().setPut(put).build()));
    LogEntryProto entry =
        LogEntryProto.newBuilder()
            .setTerm(1)
            .setIndex(index)
            .setStateMachineLogEntry(
                StateMachineLogEntryProto.newBuilder()
                    .setLogData(UnsafeByteOperations.unsafeWrap(EntryGroup.join(List.of(command)))))
            .build();
    return adapter.applyTransaction(adapter.startTransaction(entry, RaftPeerRole.FOLLOWER));
  }

  /** Returns a call of the updater that waits in the adapter. */
  private static <T> FutureTask<T> waiting(Callable<T> call) {
    FutureTask<T> task = new FutureTask<>(call);
    Thread updater = TestThread.start(task);
    Await.until(
        "the updater waits", () -> task.isDone() || updater.getState() == Thread.State.WAITING);
    assertFalse(task.isDone());
    return task;
  }

  @Test
  void aFutureCompletesWhenTheStoreHasItsEntryAndWaitingEntriesShareABatch() throws Exception {
    CompletableFuture<Message> first = apply(1, 1);
    Await.until("the engine is asked", commits::hasQueuedThreads);
    var later = List.of(apply(2, 1), apply(3, 1));
    assertFalse(first.isDone());
    commits.release();
    Nodes.get(first);
    assertEquals(1, store.state().keys());
    assertFalse(later.getFirst().isDone());
    commits.release();
    Nodes.get(later.getLast());
    assertEquals(3, store.state().keys());
    assertEquals(3, adapter.getLastAppliedTermIndex().getIndex());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, (int) StageQueue.BYTES_MAX / 4})
  void aSlowStoreHoldsTheUpdaterBack(int valueBytes) throws Exception {
    long batch = Math.min(StageQueue.COUNT_MAX, StageQueue.BYTES_MAX / valueBytes);
    for (long index = 1; index <= batch; index++) {
      var _ = apply(index, valueBytes);
    }
    var refused = waiting(() -> apply(batch + 1, valueBytes).isCompletedExceptionally());
    commits.release(ALL);
    assertFalse(refused.get());
    Await.until("the last entry", () -> store.state().keys() == batch + 1);
  }

  @Test
  void aConfigurationDoesNotOvertakeACommand() throws Exception {
    var _ = apply(1, 1);
    var configuration =
        waiting(
            () -> {
              adapter.notifyConfigurationChanged(2, 2, RaftConfigurationProto.getDefaultInstance());
              return store.state().keys();
            });
    commits.release();
    assertEquals(1, configuration.get());
  }

  @Test
  void aSnapshotIsInstalledByTheCommitStageAfterTheEarlierCommands() throws Exception {
    var _ = apply(1, 1);
    var reload =
        waiting(
            () -> {
              adapter.reinitialize();
              return true;
            });
    commits.release();
    assertTrue(reload.get());
    assertEquals(List.of("test/commit at 1"), installations);
  }

  @Test
  void aFailureEndsAllFuturesAndNoLaterEntryCountsAsApplied() throws Exception {
    broken = true;
    var open = List.of(apply(1, 1), apply(2, 1));
    long before = adapter.getLastAppliedTermIndex().getIndex();
    var own =
        waiting(
            () -> {
              adapter.notifyTermIndexUpdated(1, 3);
              return adapter.getLastAppliedTermIndex().getIndex();
            });
    commits.release();
    open.forEach(future -> assertThrows(CompletionException.class, future::join));
    assertEquals(before, own.get());
    assertTrue(apply(4, 1).isCompletedExceptionally());
  }

  @Test
  void aDamagedStoreIsRefusedBecauseThisUpdaterCannotBeHeld() {
    var damaged =
        new RatisStateMachine(
            loop, store.state(), store::state, adapter.listener(), NO_OBSERVER, true);
    assertThrows(IllegalStateException.class, () -> damaged.follow(null));
    assertTrue(damaged.applied().await(1).isCompletedExceptionally());
  }

  @Test
  void aCloseEndsLaterFutures() throws Exception {
    commits.release();
    Nodes.get(apply(1, 1));
    loop.close();
    scope.join();
    assertTrue(apply(2, 1).isCompletedExceptionally());
    assertEquals(1, store.state().keys());
  }
}

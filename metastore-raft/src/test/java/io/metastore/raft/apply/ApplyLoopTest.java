package io.metastore.raft.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageOptions;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.apply.Commit;
import io.metastore.core.apply.EntryCodec;
import io.metastore.core.apply.LocalProposals;
import io.metastore.core.apply.StateMachine;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.PutRequest;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.HookedProvider;
import io.metastore.raft.log.Batcher;
import io.metastore.testkit.storage.TestThreads;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ApplyLoopTest {
  @TempDir Path directory;
  // Each commit of the engine takes a permit.
  private final Semaphore commits = new Semaphore(0);
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final List<Integer> applied = new CopyOnWriteArrayList<>();
  private final TaskScope scope = TaskScope.open("test", failures::add);
  private final NodeMetrics metrics =
      new NodeMetrics() {
        @Override
        public void applied(int proposals, long durationNanos) {
          applied.add(proposals);
        }
      };
  private volatile boolean broken;
  private StorageEngine engine;
  private StateMachine machine;
  private ApplyLoop loop;

  @BeforeEach
  void start() {
    engine =
        new HookedProvider("memory", n -> beforeCommit(), () -> {})
            .open(StorageOptions.of(directory));
    machine = StateMachine.open(engine, LocalProposals.NONE);
    loop = new ApplyLoop(machine, new Flusher(engine, machine), metrics);
    scope.fork("commit", loop::run);
  }

  private void beforeCommit() {
    commits.acquireUninterruptibly();
    if (broken) {
      throw new StorageException("the disk of this test is full");
    }
  }

  @AfterEach
  void close() {
    commits.release(Integer.MAX_VALUE / 2);
    scope.close();
    machine.close();
    engine.close();
  }

  private static Commit commit(int index) {
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k" + index)).build();
    return new Commit(
        index,
        1,
        List.of(
            ByteBuffer.wrap(
                EntryCodec.encode(
                    new EntryCodec.Header(1, index),
                    List.of(Proposal.newBuilder().setPut(put).build())))));
  }

  private CompletableFuture<Boolean> handOver(int index) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    loop.commit(commit(index), done);
    return done;
  }

  private boolean apply(int index) {
    return handOver(index).join();
  }

  /** Hands over a commit, and waits until the engine is asked to write it. */
  private CompletableFuture<Boolean> begin(int index) {
    CompletableFuture<Boolean> done = handOver(index);
    TestThreads.await("the engine is asked", () -> commits.hasQueuedThreads());
    return done;
  }

  private CompletableFuture<Boolean> maintain(BooleanSupplier wanted) {
    WriteBatch batch = new WriteBatch();
    batch.put(Keyspace.META, new byte[1], new byte[1]);
    return loop.applyMaintenance(batch, wanted);
  }

  @Test
  void commitsThatComeTogetherShareABatch() throws Exception {
    var all = List.of(begin(1), handOver(2), handOver(3), handOver(4));
    commits.release(2);
    all.forEach(done -> assertTrue(done.join()));
    assertEquals(List.of(1, 3), applied);
    assertEquals(4, machine.state().appliedIndex());
    assertEquals(4, machine.state().keys());
  }

  @Test
  void aFullQueueHoldsTheLogBack() throws Exception {
    var unused = begin(1);
    List<CompletableFuture<Boolean>> queued = new CopyOnWriteArrayList<>();
    Thread log =
        Thread.ofPlatform()
            .start(
                () ->
                    IntStream.rangeClosed(2, Batcher.COUNT_MAX + 2)
                        .forEach(index -> queued.add(handOver(index))));
    TestThreads.await("the log waits", () -> log.getState() == Thread.State.WAITING);
    assertEquals(Batcher.COUNT_MAX, queued.size());
    commits.release(3);
    log.join();
    assertTrue(queued.getLast().get());
    assertEquals(List.of(1, Batcher.COUNT_MAX, 1), applied);
  }

  @Test
  void aCommitIsDoneWhenReadersSeeIt() throws Exception {
    CompletableFuture<Boolean> done = begin(1);
    assertFalse(done.isDone());
    assertEquals(0, machine.state().keys());
    assertEquals(commit(1).bytes(), loop.backlog().bytes());
    commits.release();
    assertTrue(done.get());
    assertEquals(1, machine.state().keys());
    assertEquals(0, loop.backlog().bytes());
  }

  @Test
  void maintenanceWaitsForItsTurn() throws Exception {
    CompletableFuture<Boolean> done = begin(1);
    List<Long> seen = new CopyOnWriteArrayList<>();
    CompletableFuture<Boolean> maintained =
        maintain(() -> seen.add(machine.state().appliedIndex()));
    commits.release(2);
    assertTrue(done.get());
    assertTrue(maintained.get());
    assertEquals(List.of(1L), seen);
  }

  @Test
  void commitsContinueAfterThoseOfANewEngine() throws Exception {
    commits.release(2);
    loop.swapEngine(() -> machine.apply(List.of(commit(1), commit(2)))).get();
    assertTrue(apply(3));
    assertEquals(List.of(1), applied);
    assertEquals(3, machine.state().appliedIndex());
  }

  @Test
  void aFailureOfTheEngineReachesTheScopeAndNothingFollows() throws Exception {
    broken = true;
    commits.release(2);
    // True would mean that readers see the commit, and a read barrier would pass.
    assertFalse(apply(1));
    ExecutionException thrown = assertThrows(ExecutionException.class, scope::join);
    assertInstanceOf(StorageException.class, thrown.getCause());
    assertSame(thrown.getCause(), failures.getFirst());
    broken = false;
    assertFalse(apply(2));
    assertEquals(0, machine.state().appliedIndex());
  }

  @Test
  void maintenanceThatWaitsForAFailingCommitIsNotApplied() throws Exception {
    broken = true;
    CompletableFuture<Boolean> done = begin(1);
    CompletableFuture<Boolean> maintained = maintain(() -> false);
    commits.release();
    assertFalse(done.get());
    assertFalse(maintained.get());
  }

  @Test
  void closeLetsABatchEndAndAppliesNoFurtherOne() throws Exception {
    CompletableFuture<Boolean> done = begin(1);
    loop.close();
    loop.close();
    commits.release(2);
    assertTrue(done.get());
    assertFalse(apply(2));
    scope.join();
    assertEquals(1, machine.state().appliedIndex());
  }

  @Test
  void aRefusedCommitDoesNotOvertakeThoseInTheQueue() throws Exception {
    var unused = begin(1);
    CompletableFuture<Boolean> queued = handOver(2);
    loop.close();
    CompletableFuture<Boolean> refused = new CompletableFuture<>();
    CompletableFuture<Boolean> inOrder = refused.thenApply(visible -> queued.isDone());
    Thread log = Thread.ofPlatform().start(() -> loop.commit(commit(3), refused));
    TestThreads.await(
        "the log waits", () -> refused.isDone() || log.getState() == Thread.State.WAITING);
    commits.release(2);
    assertTrue(inOrder.get());
    assertFalse(refused.get());
    assertEquals(2, machine.state().appliedIndex());
  }

  @Test
  void anInterruptOfMaintenanceDoesNotEndTheStage() {
    Thread.currentThread().interrupt();
    assertFalse(maintain(() -> false).join());
    assertTrue(Thread.interrupted());
    commits.release();
    assertTrue(apply(1));
  }

  @Test
  void anInterruptOfTheLogIsAFailureAndLeavesNoGap() {
    Thread.currentThread().interrupt();
    assertThrows(IllegalStateException.class, () -> apply(1));
    commits.release();
    assertFalse(apply(2));
  }

  @Test
  void theEndOfTheScopeLeavesNothingOpen() throws Exception {
    assertTrue(maintain(() -> false).get());
    scope.close();
    commits.release();
    assertFalse(apply(1));
    assertFalse(maintain(() -> false).get());
    assertEquals(List.of(), failures);
  }
}

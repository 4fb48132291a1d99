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
import io.metastore.testkit.storage.TestThreads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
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
  private final Log log = new Log();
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
    loop.follow(log);
    scope.fork("commit", loop::run);
  }

  /** Log whose commits each have a future: true when it is applied, false if it never is. */
  private static final class Log implements CommittedLog {
    private final BlockingQueue<Commit> committed = new LinkedBlockingQueue<>();
    private final Map<Long, CompletableFuture<Boolean>> done = new ConcurrentHashMap<>();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private volatile boolean unreadable;

    @Override
    public boolean isDue() {
      return !committed.isEmpty();
    }

    @Override
    public List<Commit> next() throws IOException {
      if (unreadable) {
        throw new IOException("of this test");
      }
      List<Commit> drain = new ArrayList<>();
      committed.drainTo(drain);
      return drain;
    }

    @Override
    public void applied(Commit last) {
      done.forEach(
          (index, outcome) -> {
            if (index <= last.index()) {
              outcome.complete(true);
            }
          });
    }

    @Override
    public void end() {
      ended.complete(false);
    }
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
    log.done.put((long) index, done);
    var _ = log.ended.thenAccept(done::complete);
    log.committed.add(commit(index));
    loop.wake();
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
  void maintenanceDoesNotWaitForAllCommits() throws Exception {
    var _ = begin(1);
    CompletableFuture<Boolean> later = handOver(2);
    List<Long> seen = new CopyOnWriteArrayList<>();
    CompletableFuture<Boolean> maintained =
        maintain(() -> !seen.add(machine.state().appliedIndex()));
    commits.release(2);
    assertTrue(later.get());
    assertTrue(maintained.get());
    assertEquals(List.of(1L), seen);
  }

  @Test
  void aFailureOfTheLogReachesTheScope() {
    log.unreadable = true;
    assertFalse(apply(1));
    ExecutionException thrown = assertThrows(ExecutionException.class, scope::join);
    assertInstanceOf(IOException.class, thrown.getCause());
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
  void closeAppliesOneMoreDrainAndNoFurtherOne() throws Exception {
    var _ = begin(1);
    CompletableFuture<Boolean> committed = handOver(2);
    loop.close();
    loop.close();
    commits.release(3);
    scope.join();
    assertTrue(committed.get());
    assertFalse(apply(3));
    assertFalse(maintain(() -> false).get());
    assertEquals(2, machine.state().appliedIndex());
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

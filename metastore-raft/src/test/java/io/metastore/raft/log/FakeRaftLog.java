package io.metastore.raft.log;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.apply.EntryCodec;
import io.metastore.core.apply.EntryGroup;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.Nodes;
import io.metastore.raft.TestTimer;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Log whose answers come from the test. Thread-safe. */
public final class FakeRaftLog implements RaftLog {
  /** Submitted entry and its answer. */
  record Submission(ByteBuffer entry, CompletableFuture<Void> answer) {
    /** Returns the number of the entry, which is the same when it is submitted again. */
    long batch() {
      return EntryCodec.header(entry).batch();
    }
  }

  private final BlockingQueue<Submission> submissions = new LinkedBlockingQueue<>();
  private final BlockingQueue<CompletableFuture<Void>> rounds = new LinkedBlockingQueue<>();
  volatile Consumer<CompletableFuture<Void>> onRound = rounds::add;
  volatile boolean leads;
  volatile Function<byte[], Appended> appends = this::submitOwn;
  volatile long leader = 2;
  volatile @Nullable Thread submitter;
  volatile CompletableFuture<Void> leaderChange = new CompletableFuture<>();
  volatile long term = 3;
  volatile boolean quorum = true;

  // Closed while the proposer's search for expired proposals is held up.
  private volatile CountDownLatch deadlines = new CountDownLatch(0);

  /** Start of the present connection; empty if there is none. */
  volatile OptionalLong connectedNanos = OptionalLong.of(System.nanoTime());

  /** Exception that the next submission throws. */
  final AtomicReference<Optional<RuntimeException>> submitFails =
      new AtomicReference<>(Optional.empty());

  /** True if requests for a read index throw. */
  final AtomicBoolean readFails = new AtomicBoolean();

  @Override
  public CompletableFuture<Void> leaderChange() {
    return leaderChange;
  }

  @Override
  public Appended append(byte[] group) {
    return appends.apply(group);
  }

  /** Returns a proposer for this log, with room for a number of proposals. */
  public Proposer proposer(int queueMax, long origin, Duration drainMax, NodeMetrics metrics) {
    var limits =
        new Proposer.Limits(
            queueMax, Long.MAX_VALUE, Long.MAX_VALUE, drainMax, Duration.ofMinutes(5));
    return new Proposer(this, limits, origin, TestTimer.SHARED, () -> 0, metrics);
  }

  @Override
  public boolean leads() {
    return leads;
  }

  /** Takes a leader's group of one entry as a submission, on a disk that is never busy. */
  private Appended submitOwn(byte[] group) {
    ByteBuffer entry = EntryGroup.split(ByteBuffer.wrap(group)).getFirst();
    return new Appended(CompletableFuture.completedFuture(null), submit(entry));
  }

  /** Forks the tasks of a proposer. */
  public static void start(Proposer proposer, TaskScope scope) {
    scope.fork("proposal-sweeper", proposer.sweeper());
    scope.fork("propose", proposer::run);
  }

  @Override
  public CompletableFuture<Void> forward(byte[] entry) {
    return submit(ByteBuffer.wrap(entry));
  }

  private CompletableFuture<Void> submit(ByteBuffer entry) {
    submitter = Thread.currentThread();
    Optional<RuntimeException> failure = submitFails.getAndSet(Optional.empty());
    if (failure.isPresent()) {
      throw failure.get();
    }
    Submission submission = new Submission(entry, new CompletableFuture<>());
    submissions.add(submission);
    return submission.answer();
  }

  @Override
  public CompletableFuture<Void> readIndex() {
    if (readFails.get()) {
      throw new IllegalStateException("of this test");
    }
    CompletableFuture<Void> round = new CompletableFuture<>();
    onRound.accept(round);
    return round;
  }

  @Override
  public boolean hasQuorum() {
    return quorum;
  }

  @Override
  public boolean isConnectedSince(long nanos) {
    OptionalLong since = connectedNanos;
    return since.isPresent() && since.getAsLong() - nanos <= 0;
  }

  /** The proposer's sweeper calls this each time before it ends expired proposals. */
  @Override
  public void observeConnections() {
    try {
      deadlines.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public ConsensusStatus status() {
    return new ConsensusStatus(1, 2, leader, term, 4, 5, false);
  }

  /** Waits for the next submission and returns it. */
  public Submission submitted() throws InterruptedException {
    return next(submissions);
  }

  /** Waits for the next round and returns it. */
  public CompletableFuture<Void> round() throws InterruptedException {
    return next(rounds);
  }

  /** Lets no proposal that is made from now on time out before {@link #letDeadlinesPass}. */
  void holdDeadlines() {
    deadlines = new CountDownLatch(1);
  }

  void letDeadlinesPass() {
    deadlines.countDown();
  }

  int submissionsLeft() {
    return submissions.size();
  }

  int roundsLeft() {
    return rounds.size();
  }

  static RetryableException retryable() {
    return new RetryableException("no leader", new IllegalStateException("of this test"));
  }

  private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
    T next = queue.poll(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    assertTrue(next != null, "nothing came within " + Nodes.TIMEOUT);
    return next;
  }
}

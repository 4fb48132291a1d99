package io.metastore.raft.lifecycle;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.task.ScopeTimer;
import io.metastore.core.task.Signals;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.lifecycle.ReadinessState.Need;
import io.metastore.raft.log.RaftLog;
import io.metastore.raft.log.ReadBarrier;
import io.metastore.raft.options.NodeOptions;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes a member's {@link ReadinessState}, and holds back each call until that state meets its
 * need. One task passes read barriers and releases the calls. It leaves all files to {@link
 * Startup}, so that a member whose disk hangs still notices that it lags.
 *
 * <p>Thread-safe; of the public methods only {@link #run} blocks.
 */
public final class Readiness implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Readiness.class);

  /** Largest number of clients' calls that wait. */
  private static final int WAITING_MAX = 1 << 14;

  private static final Duration LOOK_INTERVAL = Duration.ofMillis(20);
  private static final CompletableFuture<Void> AT_ONCE = CompletableFuture.completedFuture(null);

  private final String name;
  private final PublishedViews views;
  private final ReadBarrier ownBarrier;
  private final ReadBarrier reads;
  private final AtomicReference<ReadinessState> state;
  // Only the constructor writes it.
  private final Map<Need, WaitingCalls> waiting = new EnumMap<>(Need.class);
  private final Semaphore wake = new Signals();
  private final Semaphore stageChanged = new Signals();
  // Only the task uses it.
  private boolean loggedFarBehind;

  /**
   * Creates the readiness of a member that starts.
   *
   * @param reads the barrier of clients' reads, which fail when a replica is cut off
   */
  public Readiness(
      NodeOptions options,
      RaftLog log,
      PublishedViews views,
      ReadBarrier reads,
      ScopeTimer timer,
      boolean replica) {
    this.name = options.member().name();
    this.views = views;
    this.reads = reads;
    ownBarrier = new ReadBarrier(log, timer, 1, options.tuning().peerTimeout(), NodeMetrics.NONE);
    BooleanSupplier led = () -> log.status().hasLeader();
    var member = new ReadinessState.Member(replica, options.tuning(), led, System::nanoTime);
    state = new AtomicReference<>(ReadinessState.starting(member));
    for (Need need : Need.values()) {
      waiting.put(need, new WaitingCalls(timer));
    }
  }

  /** Returns the present state. */
  public ReadinessState state() {
    return state.get();
  }

  /** Returns true if a call may run now. None may while the store is damaged or has diverged. */
  public boolean allows(Need need) {
    return !views.isDistrusted() && state().meets(need);
  }

  /** Waits for the task's next look that allows a call. Cancelling the future ends the wait. */
  public CompletableFuture<Void> await(Need need, Duration timeout) {
    CompletableFuture<Void> call =
        waitingFor(need)
            .add(timeout, () -> state().hasLeader() ? ErrorCode.TIMEOUT : ErrorCode.NO_LEADER);
    wake.release();
    return call;
  }

  /** See {@code Node.whenCurrent}. A client can try another member, so it may be refused. */
  public CompletableFuture<Void> admitClient(Duration timeout) {
    if (allows(Need.AUTHORISATION)) {
      return AT_ONCE;
    } else if (views.isDistrusted()) {
      return refused(ErrorCode.CORRUPT);
    } else if (state().isCutOff()) {
      return refused(ErrorCode.NO_LEADER);
    } else if (waitingFor(Need.AUTHORISATION).size() >= WAITING_MAX) {
      return refused(ErrorCode.REQUEST_TOO_MANY_REQUESTS);
    }
    return await(Need.AUTHORISATION, timeout);
  }

  private WaitingCalls waitingFor(Need need) {
    return Objects.requireNonNull(waiting.get(need));
  }

  static <T> CompletableFuture<T> refused(ErrorCode code) {
    return CompletableFuture.failedFuture(MetastoreException.of(code));
  }

  /** Records that a read barrier has passed that began at this time. */
  public void barrierPassed(long beganNanos) {
    update(before -> before.barrierPassed(beganNanos));
  }

  /** Records that the member needs a snapshot, so that its store is no longer current. */
  public void fellBehind() {
    update(ReadinessState::fellBehind);
    wake.release();
  }

  void update(UnaryOperator<ReadinessState> event) {
    ReadinessState before;
    ReadinessState after;
    do {
      before = state();
      after = event.apply(before);
    } while (!state.compareAndSet(before, after));
    if (after.stage() != before.stage()) {
      stageChanged.release();
    }
  }

  /** Blocks until the stage has changed since the last such call. For one thread. */
  void awaitNextStage() throws InterruptedException {
    stageChanged.acquire();
  }

  /** Passes barriers until interrupted: at their interval if all is well, and otherwise at once. */
  public void run() throws InterruptedException {
    while (true) {
      wake.drainPermits();
      long began = System.nanoTime();
      boolean passed = !views.isDistrusted() && passBarrier(began);
      look();
      TaskScope.pause(LOOK_INTERVAL.toNanos());
      if (passed && state().isInStep() && waiting.values().stream().allMatch(w -> w.size() == 0)) {
        long rest = began + state().intervalNanos() - System.nanoTime();
        var _ = wake.tryAcquire(rest, TimeUnit.NANOSECONDS);
      }
    }
  }

  private boolean passBarrier(long beganNanos) throws InterruptedException {
    CompletableFuture<Void> passing = ownBarrier.await();
    while (true) {
      update(ReadinessState::barrierWaits);
      try {
        passing.get(LOOK_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
        barrierPassed(beganNanos);
        return true;
      } catch (TimeoutException notYet) {
        look();
      } catch (ExecutionException noLeaderOrTooSlow) {
        update(ReadinessState::barrierFailed);
        return false;
      }
    }
  }

  /** Acts on the state, whose answers also change with the time and the leader. */
  private void look() {
    waiting.forEach((need, calls) -> calls.releaseIf(() -> allows(need)));
    if (state().isCutOff()) {
      reads.failAll(ErrorCode.NO_LEADER);
    }
    boolean farBehind = state().isFarBehind();
    if (farBehind && !loggedFarBehind) {
      LogLine.warn(LOG)
          .asEvent()
          .addKeyValue("name", name)
          .addKeyValue("lag-ms", state().replicaLag().toMillis())
          .log("replica is cut off or far behind, and not ready");
    } else if (!farBehind && loggedFarBehind) {
      LogLine.info(LOG).asEvent().addKeyValue("name", name).log("replica has caught up");
    }
    loggedFarBehind = farBehind;
  }

  /** Fails the calls that wait, and those that would from now on. */
  @Override
  public void close() {
    waiting.values().forEach(WaitingCalls::close);
    ownBarrier.close();
  }
}

package io.metastore.raft.lifecycle;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.consensus.Reply;
import io.metastore.core.fair.Ticket;
import io.metastore.core.message.Proposal;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.log.ReadBarrier;
import io.metastore.raft.options.TuningOptions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures how far a replica is behind the cluster. A replica that is far behind and hears no
 * leader is <i>cut off</i>: it refuses the reads and writes that would wait in vain. Thread-safe.
 *
 * <p>The replica passes a read barrier in each election timeout. It then has everything that was
 * committed when that barrier began. The lag is the time since then, minus two election timeouts,
 * so that it is 0 on a replica that keeps up. Log indexes would not do: a replica that is cut off,
 * or follows a deposed leader, does not know the cluster's index.
 *
 * <p>A replica is far behind when its lag exceeds half the request timeout. It remains so until a
 * barrier passes within one election timeout. Example with the defaults: if each barrier takes 3 s,
 * the lag swings between 1 s and 4 s. Once the lag has crossed the limit of 3.5 s, the replica
 * stays far behind. So its readiness does not change with each swing.
 */
public final class ReplicaLag {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaLag.class);

  private static final Duration LOOK_INTERVAL = Duration.ofMillis(250);

  /** Last passed barrier, and whether the replica remained far behind after it. */
  private record Passed(long beganNanos, boolean farBehind) {}

  private final boolean replica;
  private final long intervalNanos;
  private final long lagMaxNanos;
  private final BooleanSupplier leaderKnown;
  private final LongSupplier nanoTime;
  private final AtomicReference<Passed> last;
  // Only the task uses this: true if its last log line said that the replica is far behind.
  private boolean logged;

  /**
   * Begins to measure. Until the first barrier has passed, the lag counts from now.
   *
   * @param replica false for a voter or learner, which has no lag and refuses nothing
   */
  public ReplicaLag(
      boolean replica, TuningOptions tuning, BooleanSupplier leaderKnown, LongSupplier nanoTime) {
    this.leaderKnown = leaderKnown;
    this.replica = replica;
    this.intervalNanos = tuning.electionTimeout().toNanos();
    this.lagMaxNanos = tuning.requestTimeout().toNanos() / 2;
    this.nanoTime = nanoTime;
    this.last = new AtomicReference<>(new Passed(nanoTime.getAsLong(), false));
  }

  /** Records that a read barrier has passed that began at this time. */
  void passed(long beganNanos) {
    boolean slow = nanoTime.getAsLong() - beganNanos > intervalNanos;
    last.updateAndGet(
        before ->
            beganNanos - before.beganNanos() < 0
                ? before
                : new Passed(beganNanos, slow && isFarBehind(before)));
  }

  /** Returns the lag. */
  public Duration lag() {
    return replica ? Duration.ofNanos(lagNanos(last.get())) : Duration.ZERO;
  }

  private long lagNanos(Passed passed) {
    return Math.max(0, nanoTime.getAsLong() - passed.beganNanos() - 2 * intervalNanos);
  }

  /** Returns true while the replica refuses linearizable reads and writes. */
  public boolean isCutOff() {
    return isFarBehind() && !leaderKnown.getAsBoolean();
  }

  /** Returns true while the replica is not ready because of its lag. */
  public boolean isFarBehind() {
    return replica && isFarBehind(last.get());
  }

  private boolean isFarBehind(Passed passed) {
    return passed.farBehind() || lagNanos(passed) > lagMaxNanos;
  }

  /** Wraps a consensus, so that its writes and reads fail while the replica is cut off. */
  public Consensus guard(Consensus ports) {
    if (!replica) {
      return ports;
    }
    Consensus.Barrier barrier =
        new Consensus.Barrier() {
          @Override
          public CompletableFuture<Void> await() {
            return await(timeout());
          }

          @Override
          public CompletableFuture<Void> await(Duration timeout) {
            return isCutOff() ? refused() : ports.readBarrier().await(timeout);
          }

          @Override
          public Duration timeout() {
            return ports.readBarrier().timeout();
          }
        };
    var log =
        new Consensus.Log() {
          @Override
          public CompletableFuture<Reply> propose(Proposal proposal, Duration timeout) {
            return propose(proposal, timeout, Ticket.MEMBER);
          }

          @Override
          public CompletableFuture<Reply> propose(
              Proposal proposal, Duration timeout, Ticket ticket) {
            return isCutOff() ? refused() : ports.log().propose(proposal, timeout, ticket);
          }
        };
    return new Consensus(log, barrier, ports.statusSource(), ports.clock());
  }

  private static <T> CompletableFuture<T> refused() {
    return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.NO_LEADER));
  }

  /** Starts the task that logs each change, and refuses the reads that already wait. */
  public void start(TaskScope scope, String name, ReadBarrier reads) {
    if (replica) {
      scope.forkEvery("replica-lag", LOOK_INTERVAL, () -> look(name, reads));
    }
  }

  private void look(String name, ReadBarrier reads) {
    boolean farBehind = isFarBehind();
    if (isCutOff()) {
      reads.failAll(ErrorCode.NO_LEADER);
    }
    if (farBehind && !logged) {
      LogLine.warn(LOG)
          .addKeyValue("name", name)
          .addKeyValue("lag-ms", lag().toMillis())
          .log("replica is cut off or far behind, and not ready");
    } else if (!farBehind && logged) {
      LogLine.info(LOG).addKeyValue("name", name).log("replica has caught up");
    }
    logged = farBehind;
  }
}

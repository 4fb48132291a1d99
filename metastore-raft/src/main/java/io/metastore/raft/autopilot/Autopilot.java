package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.member.MemberTable;
import io.metastore.core.message.InstanceState;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.options.MisplacedException;
import io.metastore.raft.options.PeerUrls;
import io.metastore.raft.transport.LocalPeer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Automatic membership of a running instance. The instance reports its state to the leader, whose
 * answers tell it when it is ready, and when it may stop. Thread-safe.
 */
public final class Autopilot {
  private static final Logger LOG = LoggerFactory.getLogger(Autopilot.class);

  private static final Duration LOOK_INTERVAL = Duration.ofMillis(100);
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);

  /** A stopping instance waits this many election timeouts for the answer of a leader. */
  private static final int LEADER_WAIT_TIMEOUTS = 5;

  private final AutoCluster settings;
  private final PilotedMember own;
  private final Steering steering;
  private final Lookout lookout;
  private final CompletableFuture<Void> removed;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final long startNanos = System.nanoTime();
  private volatile boolean leaving;
  // These two belong to the task that reports.
  private long reportedTerm;
  private long reportedNanos;

  /**
   * Takes over the membership of a member that has not started.
   *
   * @param stranger the member's end of connections, without its ids
   */
  public Autopilot(AutoCluster settings, PilotedMember own, LocalPeer stranger) {
    this.settings = settings;
    this.own = own;
    steering = new Steering(settings, own);
    lookout = new Lookout(settings, own, stranger, () -> state().setToken(settings.token()));
    removed = own.membership().automate(this::answer);
  }

  /**
   * Forks the tasks. The log must be running.
   *
   * @param restart receives the reason why the member must stop, and start again
   */
  public void start(TaskScope scope, Consumer<Throwable> restart) {
    scope.forkEvery("steering", LOOK_INTERVAL, steering::look);
    scope.forkEvery("report", LOOK_INTERVAL, this::reportIfDue);
    scope.fork(
        "lookout",
        () -> {
          String reason = lookout.awaitEnd(removed::isDone);
          if (!leaving) {
            restart.accept(new MisplacedException("instance " + own.name() + " " + reason));
          }
        });
  }

  /** Completes when this instance has caught up, and another one may stop. */
  public CompletableFuture<Void> ready() {
    return ready.copy();
  }

  private InstanceState.Builder state() {
    ConsensusStatus status = own.status().get();
    return InstanceState.newBuilder()
        .setName(own.name())
        .setAddress(PeerUrls.address(own.options().member().advertisePeerUrls()))
        .setCluster(status.clusterId())
        .setMember(status.memberId())
        .setHasLeader(own.hasLeader())
        .setFit(own.fit().getAsBoolean())
        .setLeaving(leaving)
        .setLast(own.lastEntry().get())
        .setIssuedCode(lookout.issuedCode())
        .setOrderedCode(settings.recoveryCode().orElse(""));
  }

  /** Answers a report or a survey. Does not block. */
  private PeerResponse.Builder answer(InstanceState asker) {
    return Survey.answer(settings, asker, () -> verdict(asker));
  }

  private InstanceState.Builder verdict(InstanceState asker) {
    InstanceState.Builder answer = state();
    lookout.ordered(asker.getOrderedCode());
    if (asker.getCluster() != answer.getCluster()) {
      // A recovery has recorded the id of the former cluster as that of a removed member.
      answer.setRemoved(asker.getCluster() != 0 && own.membership().isRemoved(asker.getCluster()));
    } else {
      if (!asker.getHasLeader() || asker.getLeaving()) {
        answer.setRemoved(own.membership().announced(asker.getMember()).getNumber() == 1);
      }
      steering.reported(asker, answer);
    }
    if (!asker.getHasLeader()) {
      own.membership().table().stream()
          .filter(member -> !member.getIsLearner())
          .forEach(voter -> answer.addOthers(PeerUrls.address(voter)));
    }
    return answer;
  }

  private void reportIfDue() throws InterruptedException {
    long term = own.status().get().term();
    long now = System.nanoTime();
    if (leaving
        || (ready.isDone()
            && term == reportedTerm
            && now - reportedNanos < REPORT_INTERVAL.toNanos())) {
      return;
    }
    Optional<InstanceState> verdict = report();
    if (verdict.isPresent()) {
      reportedTerm = term;
      reportedNanos = now;
      if (verdict.get().getSettled() && own.fit().getAsBoolean() && !awaitsFounders(now)) {
        ready.complete(null);
      }
    }
  }

  /** Returns true while the other founders of a new cluster are on their way to their votes. */
  private boolean awaitsFounders(long now) {
    return own.membership().hasFounded()
        && own.log().voters().size() < Math.min(settings.founders(), settings.voters())
        && (now - startNanos < settings.replaceAfter().toNanos()
            || own.membership().table().stream().anyMatch(MemberTable::awaitsPromotion));
  }

  /** Reports to the leader. Returns its verdict; empty if no leader answers. */
  private Optional<InstanceState> report() throws InterruptedException {
    ConsensusStatus status = own.status().get();
    try {
      InstanceState report = state().setToken(settings.token()).build();
      if (status.isLeader()) {
        return Optional.of(verdict(report).build());
      }
      PeerRequest.Builder request = PeerRequest.newBuilder().setInstance(report);
      Duration timeout = own.options().tuning().electionTimeout();
      PeerResponse answer = own.peers().ask(status.leaderId(), request, timeout).get();
      return Optional.of(answer.getInstance()).filter(verdict -> answer.hasInstance());
    } catch (ExecutionException | MetastoreException e) {
      // A leader with a fixed list of members makes no changes, so there is none to wait for.
      return e.getCause() instanceof MetastoreException refused
              && refused.code() == ErrorCode.NOT_CAPABLE
          ? Optional.of(InstanceState.newBuilder().setSettled(true).setAllStop(true).build())
          : Optional.empty();
    }
  }

  /**
   * Ends the membership of an instance that stops. Blocks for a limited time.
   *
   * @param failed returns true if the member cannot work any more
   */
  public void leave(BooleanSupplier failed) {
    leaving = true;
    ready.completeExceptionally(MetastoreException.of(ErrorCode.STOPPED));
    try {
      if (!failed.getAsBoolean() && !awaitRelease(failed)) {
        LogLine.warn(LOG)
            .addKeyValue("name", own.name())
            .log("no leader has released this instance, so it stops as a member: keep its disk");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      LOG.warn("this instance could not hand over its vote, and stops as a member", e);
    }
  }

  private boolean awaitRelease(BooleanSupplier failed) throws InterruptedException {
    long patience = LEADER_WAIT_TIMEOUTS * own.options().tuning().electionTimeout().toNanos();
    long began = System.nanoTime();
    long answered = began;
    while (!removed.isDone()) {
      Optional<InstanceState> verdict = report();
      if (verdict.filter(InstanceState::getRemoved).isPresent()) {
        own.membership().rejected();
        return true;
      }
      if (verdict.filter(InstanceState::getAllStop).isPresent()) {
        if (own.status().get().isLeader() && own.membership().table().size() > 1) {
          // The others must get this verdict too.
          TaskScope.pause(LOOK_INTERVAL.toNanos());
        }
        return true;
      }
      long now = System.nanoTime();
      answered = verdict.isPresent() ? now : answered;
      if (failed.getAsBoolean()
          || now - answered > patience
          || now - began > AutoCluster.HANDOVER_MAX.toNanos()) {
        return false;
      }
      TaskScope.pause(LOOK_INTERVAL.toNanos() / 4);
    }
    return true;
  }
}

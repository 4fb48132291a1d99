package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.message.InstanceState;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.transport.LocalPeer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Task that surveys the other instances while this one has no leader, and now and then on the
 * leader. It finds members that have moved, and notices a removal or the order to recover.
 *
 * <p>Thread-safe; one task runs {@link #awaitEnd}.
 */
final class Lookout {
  private static final Logger LOG = LoggerFactory.getLogger(Lookout.class);

  private static final Duration LOOK_INTERVAL = Duration.ofMillis(100);

  private final AutoCluster settings;
  private final PilotedMember own;
  private final LocalPeer stranger;
  private final Supplier<InstanceState.Builder> question;
  private final QuorumRecovery recovery;
  private final WaitLog waitLog;
  // These two are empty while there is no such code.
  private volatile String issuedCode = "";
  private volatile String orderedCode = "";

  Lookout(
      AutoCluster settings,
      PilotedMember own,
      LocalPeer stranger,
      Supplier<InstanceState.Builder> question) {
    this.settings = settings;
    this.own = own;
    this.stranger = stranger;
    this.question = question;
    recovery = new QuorumRecovery(own.options());
    waitLog = new WaitLog(own.name());
  }

  String issuedCode() {
    return issuedCode;
  }

  /** Records the recovery code in the settings of an instance, if this one has issued it. */
  void ordered(String code) {
    if (code.equals(issuedCode)) {
      orderedCode = code;
    }
  }

  /** Runs until the member must start again. Returns the reason, as the end of a sentence. */
  String awaitEnd(BooleanSupplier removed) throws InterruptedException, IOException {
    long election = own.options().tuning().electionTimeout().toNanos();
    long patience = settings.replaceAfter().toNanos();
    long ledNanos = System.nanoTime();
    long surveyedNanos = ledNanos - election;
    while (!removed.getAsBoolean()) {
      ConsensusStatus status = own.status().get();
      long now = System.nanoTime();
      boolean led = own.hasLeader();
      if (led) {
        ledNanos = now;
        withdrawCode();
      }
      if (led && !status.isLeader()) {
        surveyedNanos = now;
      } else if (now - surveyedNanos >= (status.isLeader() ? patience : election)) {
        Survey found = Survey.take(settings, stranger, List.of(), question.get().build());
        surveyedNanos = System.nanoTime();
        if (found.any(InstanceState::getRemoved)) {
          break;
        }
        reportRival(found, status);
        if (found.any(InstanceState::getHasLeader)) {
          ledNanos = surveyedNanos;
          withdrawCode();
        } else if (now - ledNanos > patience && offerRecovery(found)) {
          recovery.order(status.memberId());
          return "starts again to recover the cluster from its data";
        }
      }
      TaskScope.pause(LOOK_INTERVAL.toNanos());
    }
    return "was removed from the cluster, and starts again to join it";
  }

  private void withdrawCode() throws IOException {
    issuedCode = "";
    recovery.withdrawCode();
  }

  private void reportRival(Survey found, ConsensusStatus status) {
    found
        .rivalOf(status.clusterId())
        .map(Survey::rivalry)
        .or(() -> found.conflictWithCopy(status.memberId()))
        .ifPresent(conflict -> waitLog.report(conflict, found));
  }

  /** Logs how to recover. Returns true if this instance has the order to do so. */
  private boolean offerRecovery(Survey found) {
    try {
      issuedCode = recovery.issueCode();
    } catch (IOException e) {
      LOG.debug("no recovery code, because the disk cannot keep it", e);
      return false;
    }
    InstanceState self = question.get().build();
    List<InstanceState> all = Stream.concat(Stream.of(self), found.states()).toList();
    all.forEach(instance -> ordered(instance.getOrderedCode()));
    waitLog.report(QuorumRecovery.advice(all), found);
    return issuedCode.equals(orderedCode) && !own.hasLeader();
  }
}

package io.metastore.raft.membership;

import io.metastore.core.message.Member;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.join.PeerPoll;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.PeerUrls;
import io.metastore.raft.peer.PeerClient;
import io.metastore.raft.transport.PeerAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits until this member is added to, or removed from, the log's configuration. A new member
 * announces itself to the others until the configuration has it. A removed one keeps voting until
 * another member answers that a configuration without it is committed, because its vote may be
 * needed until then. Neither wait has a deadline.
 *
 * <p>Thread-safe.
 */
final class ConfigurationWaiter {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigurationWaiter.class);

  private final NodeOptions options;
  private final long self;
  private final ClusterLog log;
  private final PeerClient peers;
  private final ChangeTasks calls;
  private final CompletableFuture<Boolean> removed = new CompletableFuture<>();

  /**
   * Creates the waiter.
   *
   * @param self id of this member
   * @param calls requests of this member's clients, which are answered before the member leaves
   */
  ConfigurationWaiter(
      NodeOptions options, long self, ClusterLog log, PeerClient peers, ChangeTasks calls) {
    this.options = options;
    this.self = self;
    this.log = log;
    this.peers = peers;
    this.calls = calls;
  }

  /** Records that the leader rejected this member because it was removed. */
  void rejected() {
    removed.complete(true);
  }

  /** Returns true if this member must leave, by its own log or by the answer of another member. */
  boolean mustLeave() {
    return removed.isDone() || log.isBeingRemoved();
  }

  /** Waits until the configuration has this member, or another member says that it was removed. */
  void awaitAdded() throws InterruptedException {
    if (isAdded()) {
      return;
    }
    Map<String, PeerPoll.Question<Boolean>> questions = new HashMap<>();
    options
        .cluster()
        .initialCluster()
        .forEach(
            (name, urls) ->
                questions.put(name, askIfRemoved(PeerAddress.anyMemberAt(PeerUrls.address(urls)))));
    // The member's own log answers as well: the members in the options may be down.
    questions.put(
        options.member().name(), timeout -> isAdded() ? Optional.of(false) : Optional.empty());
    if (new PeerPoll(options.member().name(), "the leader to add this member")
        .firstAnswer(questions)) {
      rejected();
    }
  }

  /** Returns true if this member stays: the next leader may not have the first half of a change. */
  private boolean isAdded() {
    return log.isMember() && !log.configuration().changing();
  }

  /**
   * Waits until a configuration without this member is committed, and its clients' calls are
   * answered.
   */
  void leave() throws InterruptedException {
    Map<String, PeerPoll.Question<Boolean>> questions = new HashMap<>();
    for (Member member : log.configuration().members()) {
      if (!member.getIsLearner() && member.getID() != self) {
        questions.put(MemberIds.hex(member.getID()), askIfRemoved(address(member)));
      }
    }
    if (!questions.isEmpty() && !removed.isDone()) {
      LogLine.info(LOG)
          .asEvent()
          .addKeyValue("name", options.member().name())
          .log("this member was removed, it stops when the others no longer need its vote");
      try {
        var _ =
            new PeerPoll(options.member().name(), "the others to commit the removal")
                .firstAnswer(questions, removed);
      } catch (InterruptedException e) {
        if (!removed.isDone()) {
          LogLine.warn(LOG)
              .addKeyValue("name", options.member().name())
              .log(
                  "this member stopped before its removal was committed: start it again if the"
                      + " others have no leader");
        }
        throw e;
      }
    }
    calls.awaitAnswered();
  }

  /**
   * Announces this member to another one, and asks whether its removal is committed. The leader
   * that the other one names is asked too: it may have been added after this member's options.
   */
  private PeerPoll.Question<Boolean> askIfRemoved(PeerAddress member) {
    return timeout -> {
      PeerResponse answer = announce(member, timeout);
      if (answer.getNumber() == 0 && answer.getMembersCount() > 0) {
        answer = announce(address(answer.getMembers(0)), timeout);
      }
      return answer.getNumber() == 1 ? Optional.of(true) : Optional.empty();
    };
  }

  private PeerResponse announce(PeerAddress to, Duration timeout)
      throws ExecutionException, TimeoutException, InterruptedException {
    return peers
        .ask(to, PeerRequest.newBuilder().setJoin(self), timeout)
        .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static PeerAddress address(Member member) {
    return new PeerAddress(member.getID(), PeerUrls.address(member));
  }
}

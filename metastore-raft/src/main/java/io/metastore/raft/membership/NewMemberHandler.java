package io.metastore.raft.membership;

import io.metastore.core.consensus.Consensus;
import io.metastore.core.message.Member;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.task.ScopeTimer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Handles the requests of a member that starts with a new directory in a running cluster. It first
 * asks for the members, to learn its id, and then announces itself until the leader adds it.
 *
 * <p>Thread-safe; nothing blocks.
 */
record NewMemberHandler(
    ClusterLog log,
    Consensus consensus,
    MemberFacade facade,
    Reconfigurer reconfigurer,
    MemberList list,
    ScopeTimer timer) {

  /**
   * Lists the members as of the question, so that a new member finds itself although this one lags.
   * That needs a leader. If the member that asks may be the one without which none is elected, it
   * gets a partial list instead.
   */
  CompletableFuture<PeerResponse.Builder> members(Duration timeout) {
    CompletableFuture<PeerResponse.Builder> all =
        consensus
            .readBarrier()
            .await(timeout)
            .thenApply(passed -> PeerResponse.newBuilder().addAllMembers(list.tableOrFounders()));
    List<Member> needed = log.indispensable().stream().map(this::inTable).toList();
    if (needed.isEmpty()) {
      return all;
    }
    return timer.limit(
        all,
        timeout.dividedBy(2),
        PeerResponse.newBuilder().addAllMembers(needed).setPartial(true));
  }

  /** Records an announcement. The answer names the leader, which the new member may not know. */
  PeerResponse.Builder announced(long member) {
    reconfigurer.joins(member);
    // A replica or learner may remember a removal that restored voters have lost.
    boolean removed = !consensus.status().learner() && list.isRemoved(member);
    PeerResponse.Builder answer = PeerResponse.newBuilder().setNumber(removed ? 1 : 0);
    if (!consensus.status().isLeader()) {
      log.configuration()
          .find(consensus.status().leaderId())
          .map(this::inTable)
          .ifPresent(answer::addMembers);
    }
    return answer;
  }

  /** Returns a member of the configuration with its present URLs, if the table has it already. */
  private Member inTable(Member member) {
    return list.table().stream()
        .filter(listed -> listed.getID() == member.getID())
        .findFirst()
        .orElse(member);
  }
}

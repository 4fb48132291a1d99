package io.metastore.raft.membership;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.member.ClusterStore;
import io.metastore.core.message.Enrolment;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.task.Failures;
import io.metastore.raft.options.PeerUrls;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Answers to a node with an empty directory that wants a place in this cluster (ADR 61). It gets
 * the entry with its peer URL, or a new one as a learner. No member is removed or changed.
 *
 * <p>Thread-safe; nothing blocks.
 *
 * @param table returns the members as the newest view has them
 */
record Enrolments(
    String token,
    Consensus consensus,
    ClusterStore facade,
    JoinAnswers joins,
    Supplier<List<Member>> table) {
  CompletableFuture<PeerResponse.Builder> answer(PeerRequest request, Duration timeout) {
    Enrolment node = request.getEnrol();
    if (!node.getToken().equals(token)) {
      return refuse("it has another cluster token");
    }
    if (table.get().isEmpty()) {
      return obstacle("it is in no running cluster yet");
    }
    return joins
        .members(request, timeout.dividedBy(2))
        .thenCompose(list -> place(node, list.getMembersList(), list.getPartial(), timeout))
        .exceptionallyCompose(failure -> obstacle(reason(Failures.cause(failure))));
  }

  private CompletableFuture<PeerResponse.Builder> place(
      Enrolment node, List<Member> members, boolean partial, Duration timeout) {
    List<URI> urls = MemberChecks.urls(node.getPeerUrlsList());
    for (Member member : members) {
      if (PeerUrls.address(member).equals(PeerUrls.address(urls))) {
        return member.getName().isEmpty() || member.getName().equals(node.getName())
            ? CompletableFuture.completedFuture(PeerResponse.newBuilder().addMembers(member))
            : refuse("the peer URL " + urls + " belongs to member " + member.getName());
      }
    }
    for (Member member : members) {
      if (member.getName().equals(node.getName())) {
        return refuse(
            "the name "
                + node.getName()
                + " belongs to the member at "
                + member.getPeerURLsList()
                + "; remove that one, or choose another name");
      }
    }
    if (partial) {
      return obstacle("it has no leader");
    }
    MemberAddRequest add =
        MemberAddRequest.newBuilder()
            .addAllPeerURLs(node.getPeerUrlsList())
            .setIsLearner(true)
            .build();
    return facade
        .memberAdd(add, timeout.dividedBy(2))
        .thenApply(added -> PeerResponse.newBuilder().addMembers(added.getMember()));
  }

  private String reason(Throwable failure) {
    ErrorCode code = failure instanceof MetastoreException known ? known.code() : ErrorCode.OTHER;
    return switch (code) {
      case TOO_MANY_LEARNERS -> "another learner must be promoted or removed first";
      case UNHEALTHY -> "a member is down, and must run or be removed first";
      default ->
          consensus.status().hasLeader()
              ? String.valueOf(failure.getMessage())
              : "it has no leader";
    };
  }

  private static CompletableFuture<PeerResponse.Builder> refuse(String reason) {
    return CompletableFuture.completedFuture(PeerResponse.newBuilder().setRefusal(reason));
  }

  private static CompletableFuture<PeerResponse.Builder> obstacle(String reason) {
    return CompletableFuture.completedFuture(PeerResponse.newBuilder().setObstacle(reason));
  }
}

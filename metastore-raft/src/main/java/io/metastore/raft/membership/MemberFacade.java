package io.metastore.raft.membership;

import io.metastore.api.error.MetastoreException;
import io.metastore.core.auth.Identity;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.consensus.Reply;
import io.metastore.core.member.ClusterStore;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.MemberAddResponse;
import io.metastore.core.message.MemberClient;
import io.metastore.core.message.MemberCommand;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.MemberListResponse;
import io.metastore.core.message.MemberPromoteRequest;
import io.metastore.core.message.MemberPromoteResponse;
import io.metastore.core.message.MemberRemoveRequest;
import io.metastore.core.message.MemberRemoveResponse;
import io.metastore.core.message.MemberUpdateRequest;
import io.metastore.core.message.MemberUpdateResponse;
import io.metastore.core.message.MoveLeaderRequest;
import io.metastore.core.message.MoveLeaderResponse;
import io.metastore.core.message.ResponseHeader;
import io.metastore.raft.directory.MemberIds;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Façade for the requests of one caller about the members. It turns each change into a command that
 * names the caller, for {@link MemberChanges}.
 *
 * <p>Thread-safe; nothing blocks.
 */
record MemberFacade(ChangeTasks calls, MemberChanges changes, Identity caller)
    implements ClusterStore {
  @Override
  public ClusterStore as(Identity other) {
    return new MemberFacade(calls, changes, other);
  }

  @Override
  public CompletableFuture<MemberAddResponse> memberAdd(
      MemberAddRequest request, Duration timeout) {
    List<URI> urls;
    try {
      urls = MemberChecks.urls(request.getPeerURLsList());
    } catch (MetastoreException e) {
      return CompletableFuture.failedFuture(e);
    }
    long id = MemberIds.addedMemberId(urls, System.currentTimeMillis() / 1000);
    Member added =
        Member.newBuilder()
            .setID(id)
            .addAllPeerURLs(request.getPeerURLsList())
            .setIsLearner(request.getIsLearner())
            .build();
    return change(MemberCommand.newBuilder().setAdd(added), timeout)
        .thenApply(
            members ->
                MemberAddResponse.newBuilder()
                    .setHeader(header())
                    .setMember(added)
                    .addAllMembers(members)
                    .build());
  }

  @Override
  public CompletableFuture<MemberRemoveResponse> memberRemove(
      MemberRemoveRequest request, Duration timeout) {
    return change(MemberCommand.newBuilder().setRemove(request.getID()), timeout)
        .thenApply(
            members ->
                MemberRemoveResponse.newBuilder()
                    .setHeader(header())
                    .addAllMembers(members)
                    .build());
  }

  @Override
  public CompletableFuture<MemberUpdateResponse> memberUpdate(
      MemberUpdateRequest request, Duration timeout) {
    try {
      MemberChecks.urls(request.getPeerURLsList());
    } catch (MetastoreException e) {
      return CompletableFuture.failedFuture(e);
    }
    Member update =
        Member.newBuilder()
            .setID(request.getID())
            .addAllPeerURLs(request.getPeerURLsList())
            .build();
    return change(MemberCommand.newBuilder().setUpdate(update), timeout)
        .thenApply(
            members ->
                MemberUpdateResponse.newBuilder()
                    .setHeader(header())
                    .addAllMembers(members)
                    .build());
  }

  @Override
  public CompletableFuture<MemberPromoteResponse> memberPromote(
      MemberPromoteRequest request, Duration timeout) {
    return change(MemberCommand.newBuilder().setPromote(request.getID()), timeout)
        .thenApply(
            members ->
                MemberPromoteResponse.newBuilder()
                    .setHeader(header())
                    .addAllMembers(members)
                    .build());
  }

  @Override
  public CompletableFuture<MemberListResponse> memberList(
      MemberListRequest request, Duration timeout) {
    CompletableFuture<Void> barrier =
        request.getLinearizable()
            ? changes.consensus().readBarrier().await(timeout)
            : CompletableFuture.completedFuture(null);
    return barrier.thenApply(
        passed ->
            MemberListResponse.newBuilder()
                .setHeader(header())
                .addAllMembers(changes.members().forClients())
                .build());
  }

  @Override
  public CompletableFuture<MoveLeaderResponse> moveLeader(
      MoveLeaderRequest request, Duration timeout) {
    return calls.fork(
        timeout,
        deadline -> {
          changes.moveLeader(request.getTargetID(), deadline);
          // It has no header, as in etcd.
          return MoveLeaderResponse.getDefaultInstance();
        });
  }

  /** Has the leader execute a change. Returns the members after it. */
  CompletableFuture<List<Member>> change(MemberCommand.Builder command, Duration timeout) {
    if (caller.client()) {
      command.setClient(MemberClient.newBuilder().setUser(caller.user()));
    }
    return calls.fork(timeout, deadline -> changes.request(command, deadline));
  }

  /** Proposes a change that needs no check by the leader. */
  CompletableFuture<Reply> propose(MemberCommand change, Duration timeout) {
    return changes.propose(change, /* term= */ 0, timeout);
  }

  /** Returns a header without a revision, as in etcd. */
  private ResponseHeader header() {
    ConsensusStatus status = changes.consensus().status();
    return ResponseHeader.newBuilder()
        .setClusterId(status.clusterId())
        .setMemberId(status.memberId())
        .setRaftTerm(status.term())
        .build();
  }
}

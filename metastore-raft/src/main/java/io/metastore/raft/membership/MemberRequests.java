package io.metastore.raft.membership;

import io.metastore.api.error.MetastoreException;
import io.metastore.core.auth.Identity;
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
import io.metastore.raft.directory.MemberIds;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Requests of one caller about the members. It turns each change into a command that names the
 * caller, for the {@link MemberFacade}.
 *
 * <p>Thread-safe; nothing blocks.
 */
record MemberRequests(MemberFacade facade, Identity caller) implements ClusterStore {
  @Override
  public ClusterStore as(Identity other) {
    return facade.as(other);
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
                    .setHeader(facade.header())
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
                    .setHeader(facade.header())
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
                    .setHeader(facade.header())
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
                    .setHeader(facade.header())
                    .addAllMembers(members)
                    .build());
  }

  @Override
  public CompletableFuture<MemberListResponse> memberList(
      MemberListRequest request, Duration timeout) {
    return facade.memberList(request, timeout);
  }

  @Override
  public CompletableFuture<MoveLeaderResponse> moveLeader(
      MoveLeaderRequest request, Duration timeout) {
    return facade.moveLeader(request, timeout);
  }

  private CompletableFuture<List<Member>> change(MemberCommand.Builder command, Duration timeout) {
    if (caller.client()) {
      command.setClient(MemberClient.newBuilder().setUser(caller.user()));
    }
    return facade.change(command, timeout);
  }
}

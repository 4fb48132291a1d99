package io.metastore.core.member;

import io.metastore.core.auth.Identity;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.MemberAddResponse;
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
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Façade for the members of the cluster, in etcd's messages. Works on any member.
 *
 * <p>Thread-safe. Calls do not block; futures fail with a {@link
 * io.metastore.api.error.MetastoreException}. After a timeout a change may still happen.
 */
public interface ClusterStore {
  /**
   * Returns the façade for one caller. Its changes of the members are refused unless the caller is
   * an administrator at their place in the log.
   */
  ClusterStore as(Identity caller);

  /** Adds a member that has not started yet. It gets its name when it starts. */
  CompletableFuture<MemberAddResponse> memberAdd(MemberAddRequest request, Duration timeout);

  /**
   * Removes a member for good. This may be the answering member or the leader. The removed member's
   * process stops by itself.
   */
  CompletableFuture<MemberRemoveResponse> memberRemove(
      MemberRemoveRequest request, Duration timeout);

  /** Replaces the peer URLs of a member. */
  CompletableFuture<MemberUpdateResponse> memberUpdate(
      MemberUpdateRequest request, Duration timeout);

  /** Gives a vote to a learner that has caught up. */
  CompletableFuture<MemberPromoteResponse> memberPromote(
      MemberPromoteRequest request, Duration timeout);

  /**
   * Returns the members as this member knows them, or as the leader does if the request is
   * linearizable.
   */
  CompletableFuture<MemberListResponse> memberList(MemberListRequest request, Duration timeout);

  /**
   * Hands the leadership to another member. Only the leader accepts this request. Writes wait
   * during the transfer, for at most 3 s; the answer waits until the target leads or the timeout
   * ends.
   */
  CompletableFuture<MoveLeaderResponse> moveLeader(MoveLeaderRequest request, Duration timeout);
}

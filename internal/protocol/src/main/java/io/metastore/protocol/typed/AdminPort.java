package io.metastore.protocol.typed;

import io.metastore.api.LeaderChange;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.AlarmResponse;
import io.metastore.core.message.AuthCommand;
import io.metastore.core.message.AuthRoleGetRequest;
import io.metastore.core.message.AuthRoleGetResponse;
import io.metastore.core.message.AuthRoleListResponse;
import io.metastore.core.message.AuthStatusResponse;
import io.metastore.core.message.AuthUserGetRequest;
import io.metastore.core.message.AuthUserGetResponse;
import io.metastore.core.message.AuthUserListResponse;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.MemberAddResponse;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.MemberListResponse;
import io.metastore.core.message.MemberPromoteRequest;
import io.metastore.core.message.MemberRemoveRequest;
import io.metastore.core.message.MemberUpdateRequest;
import io.metastore.core.message.MoveLeaderRequest;
import io.metastore.core.message.StatusResponse;
import io.metastore.core.message.UpgradeStatus;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Port for the administration of a cluster. Thread-safe. Futures behave like those of {@link
 * StorePort}; the other methods block, and throw a {@link
 * io.metastore.api.error.MetastoreException}.
 */
public interface AdminPort {
  /** Returns the members. */
  CompletableFuture<MemberListResponse> members(MemberListRequest request, Duration timeout);

  /** Adds a member. */
  CompletableFuture<MemberAddResponse> add(MemberAddRequest request, Duration timeout);

  /** Promotes a learner. */
  CompletableFuture<?> promote(MemberPromoteRequest request, Duration timeout);

  /** Replaces the peer URLs of a member. */
  CompletableFuture<?> update(MemberUpdateRequest request, Duration timeout);

  /** Removes a member. */
  CompletableFuture<?> remove(MemberRemoveRequest request, Duration timeout);

  /** Asks the leader to hand over to another member. */
  CompletableFuture<?> moveLeader(Member leader, MoveLeaderRequest request, Duration timeout);

  /** Returns the state of one member. May block. */
  CompletableFuture<StatusResponse> statusOf(Member member, Duration timeout);

  /** Returns the state of the member at one of the store's endpoints. May block. */
  CompletableFuture<StatusResponse> statusAt(URI endpoint, Duration timeout);

  /** Returns the leader as the answering member knows it. */
  CompletableFuture<LeaderChange> leader(Duration timeout);

  /** Lists or disarms alarms. */
  CompletableFuture<AlarmResponse> alarm(AlarmRequest request, Duration timeout);

  /** Writes a current snapshot to a stream, which stays open. */
  void writeSnapshot(OutputStream out, Duration timeout) throws IOException;

  /** Returns a stream to a file in a folder that fails before it takes a local member's reserve. */
  default OutputStream guard(OutputStream file, Path folder) {
    return file;
  }

  /** Changes users or roles. A password in the command is not hashed yet. May block. */
  CompletableFuture<?> change(AuthCommand command, Duration timeout);

  /** Returns whether authentication is on. */
  CompletableFuture<AuthStatusResponse> authStatus(Duration timeout);

  /** Returns the names of the users. */
  CompletableFuture<AuthUserListResponse> users(Duration timeout);

  /** Returns the roles of a user. */
  CompletableFuture<AuthUserGetResponse> user(AuthUserGetRequest request, Duration timeout);

  /** Returns the names of the roles. */
  CompletableFuture<AuthRoleListResponse> roles(Duration timeout);

  /** Returns the permissions of a role. */
  CompletableFuture<AuthRoleGetResponse> role(AuthRoleGetRequest request, Duration timeout);

  /** Returns the cluster version, and what each member supports. */
  CompletableFuture<UpgradeStatus> upgradeStatus(Duration timeout);

  /** Raises the cluster version as far as all members support it. */
  CompletableFuture<UpgradeStatus> finalizeUpgrade(Duration timeout);

  /** Returns the metrics of a member in this JVM as text. The default refuses. */
  default String metrics() {
    throw new RefusedException(
        ErrorCode.NOT_CAPABLE, "servers have their metrics at the path /metrics");
  }
}

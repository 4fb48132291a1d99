package io.metastore.client;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.metastore.api.ConnectOptions;
import io.metastore.api.LeaderChange;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.AlarmResponse;
import io.metastore.core.message.AuthCommand;
import io.metastore.core.message.AuthRoleGetRequest;
import io.metastore.core.message.AuthRoleGetResponse;
import io.metastore.core.message.AuthRoleListRequest;
import io.metastore.core.message.AuthRoleListResponse;
import io.metastore.core.message.AuthStatusRequest;
import io.metastore.core.message.AuthStatusResponse;
import io.metastore.core.message.AuthUserChangePasswordRequest;
import io.metastore.core.message.AuthUserGetRequest;
import io.metastore.core.message.AuthUserGetResponse;
import io.metastore.core.message.AuthUserListRequest;
import io.metastore.core.message.AuthUserListResponse;
import io.metastore.core.message.AuthenticateRequest;
import io.metastore.core.message.Member;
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
import io.metastore.core.message.StatusRequest;
import io.metastore.core.message.StatusResponse;
import io.metastore.core.message.UpgradeRequest;
import io.metastore.core.message.UpgradeStatus;
import io.metastore.protocol.typed.AdminPort;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Administration of remote servers. Thread-safe. */
record GrpcAdminPort(ConnectionGuard guard, ConnectOptions options) implements AdminPort {
  private static final MethodDescriptor<MemberAddRequest, MemberAddResponse> MEMBER_ADD =
      EtcdMethods.unary(
          "Cluster/MemberAdd",
          MemberAddRequest.getDefaultInstance(),
          MemberAddResponse.getDefaultInstance());
  private static final MethodDescriptor<MemberPromoteRequest, MemberPromoteResponse>
      MEMBER_PROMOTE =
          EtcdMethods.unary(
              "Cluster/MemberPromote",
              MemberPromoteRequest.getDefaultInstance(),
              MemberPromoteResponse.getDefaultInstance());
  private static final MethodDescriptor<MemberUpdateRequest, MemberUpdateResponse> MEMBER_UPDATE =
      EtcdMethods.unary(
          "Cluster/MemberUpdate",
          MemberUpdateRequest.getDefaultInstance(),
          MemberUpdateResponse.getDefaultInstance());
  private static final MethodDescriptor<MemberRemoveRequest, MemberRemoveResponse> MEMBER_REMOVE =
      EtcdMethods.unary(
          "Cluster/MemberRemove",
          MemberRemoveRequest.getDefaultInstance(),
          MemberRemoveResponse.getDefaultInstance());
  private static final MethodDescriptor<AuthUserGetRequest, AuthUserGetResponse> USER_GET =
      EtcdMethods.idempotent(
          "Auth/UserGet",
          AuthUserGetRequest.getDefaultInstance(),
          AuthUserGetResponse.getDefaultInstance());
  private static final MethodDescriptor<AuthRoleGetRequest, AuthRoleGetResponse> ROLE_GET =
      EtcdMethods.idempotent(
          "Auth/RoleGet",
          AuthRoleGetRequest.getDefaultInstance(),
          AuthRoleGetResponse.getDefaultInstance());
  private static final MethodDescriptor<MoveLeaderRequest, MoveLeaderResponse> MOVE_LEADER =
      EtcdMethods.unary(
          "Maintenance/MoveLeader",
          MoveLeaderRequest.getDefaultInstance(),
          MoveLeaderResponse.getDefaultInstance());

  private MemberCalls direct() {
    return new MemberCalls(guard.connection(), options);
  }

  private <Q, R> CompletableFuture<R> send(
      MethodDescriptor<Q, R> method, Q request, Duration timeout) {
    return RetryingCall.send(guard.connection(), method, request, timeout, Integer.MAX_VALUE);
  }

  @Override
  public CompletableFuture<MemberListResponse> members(
      MemberListRequest request, Duration timeout) {
    return send(EtcdMethods.MEMBERS, request, timeout);
  }

  @Override
  public CompletableFuture<MemberAddResponse> add(MemberAddRequest request, Duration timeout) {
    return send(MEMBER_ADD, request, timeout);
  }

  @Override
  public CompletableFuture<?> promote(MemberPromoteRequest request, Duration timeout) {
    return send(MEMBER_PROMOTE, request, timeout);
  }

  @Override
  public CompletableFuture<?> update(MemberUpdateRequest request, Duration timeout) {
    return send(MEMBER_UPDATE, request, timeout);
  }

  @Override
  public CompletableFuture<?> remove(MemberRemoveRequest request, Duration timeout) {
    return send(MEMBER_REMOVE, request, timeout);
  }

  @Override
  public CompletableFuture<AlarmResponse> alarm(AlarmRequest request, Duration timeout) {
    boolean reads = request.getAction() == AlarmRequest.AlarmAction.GET;
    return send(EtcdMethods.ALARM.toBuilder().setIdempotent(reads).build(), request, timeout);
  }

  @Override
  public CompletableFuture<AuthUserGetResponse> user(AuthUserGetRequest request, Duration timeout) {
    return send(USER_GET, request, timeout);
  }

  @Override
  public CompletableFuture<AuthRoleGetResponse> role(AuthRoleGetRequest request, Duration timeout) {
    return send(ROLE_GET, request, timeout);
  }

  @Override
  public CompletableFuture<AuthStatusResponse> authStatus(Duration timeout) {
    return send(EtcdMethods.AUTH_STATUS, AuthStatusRequest.getDefaultInstance(), timeout)
        .exceptionallyCompose(
            failure ->
                failure instanceof RefusedException refused && refused.code() == ErrorCode.OTHER
                    ? authStatusByLogin(timeout)
                    : CompletableFuture.failedFuture(failure));
  }

  /** Asks etcd before 3.5, which has no such method, by a login without a name. */
  private CompletableFuture<AuthStatusResponse> authStatusByLogin(Duration timeout) {
    return send(EtcdMethods.AUTHENTICATE, AuthenticateRequest.getDefaultInstance(), timeout)
        .handle(
            (token, failure) -> {
              ErrorCode code =
                  failure instanceof MetastoreException known ? known.code() : ErrorCode.OTHER;
              if (code != ErrorCode.AUTH_FAILED && code != ErrorCode.AUTH_NOT_ENABLED) {
                throw new CompletionException(failure);
              }
              return AuthStatusResponse.newBuilder()
                  .setEnabled(code == ErrorCode.AUTH_FAILED)
                  .build();
            });
  }

  @Override
  public CompletableFuture<AuthUserListResponse> users(Duration timeout) {
    return send(EtcdMethods.USERS, AuthUserListRequest.getDefaultInstance(), timeout);
  }

  @Override
  public CompletableFuture<AuthRoleListResponse> roles(Duration timeout) {
    return send(EtcdMethods.ROLES, AuthRoleListRequest.getDefaultInstance(), timeout);
  }

  @Override
  public CompletableFuture<?> change(AuthCommand command, Duration timeout) {
    return switch (command.getChangeCase()) {
      case ENABLE ->
          auth("AuthEnable", command.getEnable(), timeout)
              .thenRun(
                  () -> guard.connection().session().ifPresent(Session::authenticationEnabled));
      case DISABLE -> auth("AuthDisable", command.getDisable(), timeout);
      case USER_ADD -> auth("UserAdd", command.getUserAdd(), timeout);
      case USER_DELETE -> auth("UserDelete", command.getUserDelete(), timeout);
      case USER_CHANGE_PASSWORD -> changePassword(command.getUserChangePassword(), timeout);
      case USER_GRANT_ROLE -> auth("UserGrantRole", command.getUserGrantRole(), timeout);
      case USER_REVOKE_ROLE -> auth("UserRevokeRole", command.getUserRevokeRole(), timeout);
      case ROLE_ADD -> auth("RoleAdd", command.getRoleAdd(), timeout);
      case ROLE_DELETE -> auth("RoleDelete", command.getRoleDelete(), timeout);
      case ROLE_GRANT_PERMISSION ->
          auth("RoleGrantPermission", command.getRoleGrantPermission(), timeout);
      case ROLE_REVOKE_PERMISSION ->
          auth("RoleRevokePermission", command.getRoleRevokePermission(), timeout);
      case ISSUE_TOKEN, CHANGE_NOT_SET ->
          throw new IllegalArgumentException("no call for " + command.getChangeCase());
    };
  }

  private CompletableFuture<?> changePassword(AuthUserChangePasswordRequest to, Duration timeout) {
    return auth("UserChangePassword", to, timeout)
        .thenRun(
            () ->
                guard
                    .connection()
                    .session()
                    .ifPresent(own -> own.passwordChanged(to.getName(), to.getPassword())));
  }

  /** Sends a change, whose response has nothing but a header. */
  private <Q extends Message> CompletableFuture<?> auth(String name, Q request, Duration timeout) {
    return send(
        EtcdMethods.unary("Auth/" + name, request, Empty.getDefaultInstance()), request, timeout);
  }

  @Override
  public CompletableFuture<LeaderChange> leader(Duration timeout) {
    return send(EtcdMethods.STATUS, StatusRequest.getDefaultInstance(), timeout)
        .thenApply(status -> new LeaderChange(status.getLeader(), status.getRaftTerm(), false));
  }

  @Override
  public CompletableFuture<StatusResponse> statusAt(URI endpoint, Duration timeout) {
    return CompletableFuture.completedFuture(direct().status(endpoint, timeout));
  }

  @Override
  public CompletableFuture<StatusResponse> statusOf(Member member, Duration timeout) {
    return CompletableFuture.completedFuture(direct().find(member, timeout).status());
  }

  @Override
  public CompletableFuture<?> moveLeader(
      Member leader, MoveLeaderRequest request, Duration timeout) {
    return CompletableFuture.completedFuture(
        direct().call(direct().find(leader, timeout).endpoint(), MOVE_LEADER, request, timeout));
  }

  @Override
  public void writeSnapshot(OutputStream out, Duration timeout) throws IOException {
    direct().writeSnapshot(out, timeout);
  }

  @Override
  public CompletableFuture<UpgradeStatus> upgradeStatus(Duration timeout) {
    return send(EtcdMethods.UPGRADE_STATUS, UpgradeRequest.getDefaultInstance(), timeout);
  }

  @Override
  public CompletableFuture<UpgradeStatus> finalizeUpgrade(Duration timeout) {
    return send(EtcdMethods.UPGRADE_FINALIZE, UpgradeRequest.getDefaultInstance(), timeout);
  }
}

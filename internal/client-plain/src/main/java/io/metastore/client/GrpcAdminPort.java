package io.metastore.client;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.metastore.api.ConnectOptions;
import io.metastore.api.LeaderChange;
import io.metastore.core.message.AuthCommand;
import io.metastore.core.message.AuthUserChangePasswordRequest;
import io.metastore.core.message.Member;
import io.metastore.core.message.MoveLeaderRequest;
import io.metastore.core.message.StatusRequest;
import io.metastore.core.message.StatusResponse;
import io.metastore.protocol.Call;
import io.metastore.protocol.typed.AdminPort;
import io.metastore.protocol.typed.StorePort;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Administration of remote servers. Thread-safe. */
record GrpcAdminPort(StorePort store, ConnectionGuard guard, ConnectOptions options)
    implements AdminPort {
  private MemberCalls direct() {
    return new MemberCalls(guard.connection(), options);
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
      case ROLE_OPERATION ->
          store.call(Call.ROLE_SET_OPERATION, command.getRoleOperation(), timeout);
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
  private CompletableFuture<?> auth(String name, Message request, Duration timeout) {
    return store.call(Call.write("Auth/" + name, Empty.getDefaultInstance()), request, timeout);
  }

  @Override
  public CompletableFuture<LeaderChange> leader(Duration timeout) {
    return store
        .call(Call.STATUS, StatusRequest.getDefaultInstance(), timeout)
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
        direct()
            .call(direct().find(leader, timeout).endpoint(), Call.MOVE_LEADER, request, timeout));
  }

  @Override
  public void writeSnapshot(OutputStream out, Duration timeout) throws IOException {
    direct().writeSnapshot(out, timeout);
  }
}

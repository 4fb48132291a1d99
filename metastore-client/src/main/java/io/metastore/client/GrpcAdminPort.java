package io.metastore.client;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.metastore.api.ConnectOptions;
import io.metastore.api.LeaderChange;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.net.HostPort;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.AlarmResponse;
import io.metastore.core.message.AuthCommand;
import io.metastore.core.message.AuthRoleGetRequest;
import io.metastore.core.message.AuthRoleGetResponse;
import io.metastore.core.message.AuthRoleListRequest;
import io.metastore.core.message.AuthRoleListResponse;
import io.metastore.core.message.AuthStatusRequest;
import io.metastore.core.message.AuthStatusResponse;
import io.metastore.core.message.AuthUserGetRequest;
import io.metastore.core.message.AuthUserGetResponse;
import io.metastore.core.message.AuthUserListRequest;
import io.metastore.core.message.AuthUserListResponse;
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
import io.metastore.core.typed.AdminPort;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Administration of remote servers. A call for one particular member has a connection of its own,
 * and fails at once if that member cannot be reached. Thread-safe.
 */
record GrpcAdminPort(ClusterConnection connection, ConnectOptions options) implements AdminPort {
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

  private <Q, R> CompletableFuture<R> send(
      MethodDescriptor<Q, R> method, Q request, Duration timeout) {
    return RetryingCall.send(connection, method, request, timeout, Integer.MAX_VALUE);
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
    return send(EtcdMethods.ALARM, request, timeout);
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
    return send(EtcdMethods.AUTH_STATUS, AuthStatusRequest.getDefaultInstance(), timeout);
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
      case ENABLE -> auth("AuthEnable", command.getEnable(), timeout);
      case DISABLE -> auth("AuthDisable", command.getDisable(), timeout);
      case USER_ADD -> auth("UserAdd", command.getUserAdd(), timeout);
      case USER_DELETE -> auth("UserDelete", command.getUserDelete(), timeout);
      case USER_CHANGE_PASSWORD ->
          auth("UserChangePassword", command.getUserChangePassword(), timeout);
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
    return CompletableFuture.completedFuture(status(endpoint, timeout));
  }

  private StatusResponse status(URI endpoint, Duration timeout) {
    return call(endpoint, EtcdMethods.STATUS, StatusRequest.getDefaultInstance(), timeout);
  }

  @Override
  public CompletableFuture<StatusResponse> statusOf(Member member, Duration timeout) {
    return CompletableFuture.completedFuture(find(member, timeout).status());
  }

  @Override
  public CompletableFuture<?> moveLeader(
      Member leader, MoveLeaderRequest request, Duration timeout) {
    return CompletableFuture.completedFuture(
        call(find(leader, timeout).endpoint(), MOVE_LEADER, request, timeout));
  }

  private record Found(URI endpoint, StatusResponse status) {}

  /**
   * Finds a member at its client URLs, or else at an endpoint, because its URLs may be those of
   * another network. A URL with another scheme is not used, so that no password is sent without
   * TLS.
   */
  private Found find(Member member, Duration timeout) {
    String scheme = options.endpoints().getFirst().getScheme();
    List<URI> candidates =
        Stream.concat(
                member.getClientURLsList().stream().map(URI::create), options.endpoints().stream())
            .filter(url -> scheme.equals(url.getScheme()) && HostPort.in(url).isPresent())
            .distinct()
            .toList();
    long deadline = System.nanoTime() + timeout.toNanos();
    List<MetastoreException> failures = new ArrayList<>();
    for (URI url : candidates) {
      try {
        long share = (deadline - System.nanoTime()) / (url.equals(candidates.getLast()) ? 1 : 2);
        StatusResponse status = status(url, Duration.ofNanos(Math.max(1, share)));
        if (status.getHeader().getMemberId() == member.getID()) {
          return new Found(url, status);
        }
      } catch (MetastoreException e) {
        failures.add(e);
      }
    }
    throw failures.isEmpty()
        ? new UnavailableException(
            ErrorCode.OTHER,
            "member " + Long.toHexString(member.getID()) + " answers at none of " + candidates)
        : failures.getFirst();
  }

  private <Q, R> R call(URI endpoint, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
    try (RemoteMember member = RemoteMember.open(endpoint, options.withRequestTimeout(timeout))) {
      member.logIn();
      return member.call(method, request, timeout);
    } catch (StatusRuntimeException e) {
      throw StatusErrors.of(e.getStatus(), !method.isIdempotent());
    } catch (IOException e) {
      throw new RefusedException(ErrorCode.OTHER, String.valueOf(e.getMessage()));
    }
  }

  @Override
  public void writeSnapshot(OutputStream out, Duration timeout) throws IOException {
    ConnectOptions sender =
        new ConnectOptions(
            List.of(currentEndpoint(timeout)), timeout, options.tls(), options.user());
    try {
      new RemoteSnapshot(sender, true).copyTo(out, (received, remaining) -> {});
    } catch (IOException e) {
      if (e.getCause() instanceof StatusRuntimeException failed) {
        throw StatusErrors.of(failed.getStatus(), false);
      }
      throw e;
    }
  }

  /** Returns an endpoint whose member has every acknowledged write. */
  private URI currentEndpoint(Duration timeout) {
    List<MetastoreException> failures = new ArrayList<>();
    for (URI endpoint : options.endpoints()) {
      try {
        var unused = call(endpoint, EtcdMethods.RANGE, RemoteSnapshot.LINEARIZABLE_READ, timeout);
        return endpoint;
      } catch (MetastoreException e) {
        failures.add(e);
      }
    }
    throw failures.getFirst();
  }
}

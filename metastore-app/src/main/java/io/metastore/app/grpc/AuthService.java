package io.metastore.app.grpc;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.account.CallMeter;
import io.metastore.app.auth.Logins;
import io.metastore.app.auth.Passwords;
import io.metastore.app.grpc.stub.AuthGrpc;
import io.metastore.app.grpc.stub.RolesGrpc;
import io.metastore.core.auth.AuthStore;
import io.metastore.core.message.AuthCommand;
import io.metastore.core.message.AuthDisableRequest;
import io.metastore.core.message.AuthDisableResponse;
import io.metastore.core.message.AuthEnableResponse;
import io.metastore.core.message.AuthRoleAddResponse;
import io.metastore.core.message.AuthRoleDeleteResponse;
import io.metastore.core.message.AuthRoleGrantPermissionResponse;
import io.metastore.core.message.AuthRoleRevokePermissionResponse;
import io.metastore.core.message.AuthUserAddRequest;
import io.metastore.core.message.AuthUserAddResponse;
import io.metastore.core.message.AuthUserChangePasswordRequest;
import io.metastore.core.message.AuthUserChangePasswordResponse;
import io.metastore.core.message.AuthUserDeleteResponse;
import io.metastore.core.message.AuthUserGrantRoleResponse;
import io.metastore.core.message.AuthUserRevokeRoleResponse;
import io.metastore.core.message.AuthenticateRequest;
import io.metastore.core.message.AuthenticateResponse;
import io.metastore.core.message.RoleOperationResponse;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * Auth service: users, roles and logins. The member that receives a password hashes it, or checks
 * it against a hash. It never passes the password itself on.
 *
 * <p>Thread-safe.
 */
final class AuthService {
  private final Methods methods;
  private final Logins logins;
  private final AuthStore auth;
  private final Passwords passwords;
  private volatile boolean stopping;

  AuthService(Methods methods, Logins logins) {
    this.methods = methods;
    this.logins = logins;
    this.auth = logins.auth();
    this.passwords = logins.passwords();
  }

  /**
   * Refuses logins from now on, also those under way. A restart forgets their tokens, and etcd's
   * client gives up a watch for which it has just fetched an invalid one.
   */
  void stop() {
    stopping = true;
  }

  private CompletableFuture<AuthenticateResponse> login(
      CallMeter call, AuthenticateRequest request, Duration timeout) {
    Runnable requireWanted =
        () -> {
          if (stopping) {
            // Not etcd's text: for that one, etcd's client gives up the watch that it is resuming.
            throw MetastoreException.of(
                ErrorCode.STOPPED, ErrorCode.STOPPED.text() + ": log in again");
          }
          // The passwords of clients that have left must not delay their next attempts.
          if (call.hasLeft()) {
            throw MetastoreException.of(ErrorCode.CANCELED);
          }
        };
    return logins.login(request, client(call), requireWanted, timeout);
  }

  /** A client without an address, for example on a Unix socket, is on this machine. */
  static InetAddress client(CallMeter call) {
    return call.account().origin().connection() instanceof InetSocketAddress at
            && at.getAddress() != null
        ? at.getAddress()
        : InetAddress.getLoopbackAddress();
  }

  /** Adds the methods of the service. */
  void addMethods() {
    // A client that needs a new token may still send the expired one.
    methods
        .unauthenticated()
        .addQueued(
            AuthGrpc.getAuthenticateMethod(),
            call -> (caller, request, timeout) -> login(call.meter, request, timeout));
    methods.add(AuthGrpc.getAuthStatusMethod(), (caller, request, timeout) -> auth.status());
    addQueries();
    addUsers();
    addRoles();
    add(AuthGrpc.getAuthEnableMethod(), AuthCommand.Builder::setEnable, AuthEnableResponse.class);
    add(AuthGrpc.getAuthDisableMethod(), this::disable, AuthDisableResponse.class);
  }

  private void disable(AuthCommand.Builder command, AuthDisableRequest request) {
    if (logins.required()) {
      throw MetastoreException.of(
          ErrorCode.INVALID_AUTH_MGMT,
          ErrorCode.INVALID_AUTH_MGMT.text()
              + ": this member has initial-root-password-file, and would turn authentication on"
              + " again at its next start; restart all members without that setting first");
    }
    command.setDisable(request);
  }

  private void addQueries() {
    methods.add(
        AuthGrpc.getUserGetMethod(), (caller, request, timeout) -> auth.userGet(caller, request));
    methods.add(AuthGrpc.getUserListMethod(), (caller, request, timeout) -> auth.userList(caller));
    methods.add(
        AuthGrpc.getRoleGetMethod(), (caller, request, timeout) -> auth.roleGet(caller, request));
    methods.add(AuthGrpc.getRoleListMethod(), (caller, request, timeout) -> auth.roleList(caller));
  }

  private void addUsers() {
    methods.add(
        AuthGrpc.getUserAddMethod(),
        (caller, request, timeout) ->
            withHash(request)
                .thenCompose(
                    hashed ->
                        auth.change(
                            caller,
                            AuthCommand.newBuilder().setUserAdd(hashed).build(),
                            AuthUserAddResponse.class,
                            timeout)));
    methods.add(
        AuthGrpc.getUserChangePasswordMethod(),
        (caller, request, timeout) ->
            withHash(request)
                .thenCompose(
                    hashed ->
                        auth.change(
                            caller,
                            AuthCommand.newBuilder().setUserChangePassword(hashed).build(),
                            AuthUserChangePasswordResponse.class,
                            timeout)));
    add(
        AuthGrpc.getUserDeleteMethod(),
        AuthCommand.Builder::setUserDelete,
        AuthUserDeleteResponse.class);
    add(
        AuthGrpc.getUserGrantRoleMethod(),
        AuthCommand.Builder::setUserGrantRole,
        AuthUserGrantRoleResponse.class);
    add(
        AuthGrpc.getUserRevokeRoleMethod(),
        AuthCommand.Builder::setUserRevokeRole,
        AuthUserRevokeRoleResponse.class);
  }

  private void addRoles() {
    add(AuthGrpc.getRoleAddMethod(), AuthCommand.Builder::setRoleAdd, AuthRoleAddResponse.class);
    add(
        AuthGrpc.getRoleDeleteMethod(),
        AuthCommand.Builder::setRoleDelete,
        AuthRoleDeleteResponse.class);
    add(
        AuthGrpc.getRoleGrantPermissionMethod(),
        AuthCommand.Builder::setRoleGrantPermission,
        AuthRoleGrantPermissionResponse.class);
    add(
        AuthGrpc.getRoleRevokePermissionMethod(),
        AuthCommand.Builder::setRoleRevokePermission,
        AuthRoleRevokePermissionResponse.class);
    add(
        RolesGrpc.getRoleSetOperationMethod(),
        AuthCommand.Builder::setRoleOperation,
        RoleOperationResponse.class);
  }

  private <Q extends MessageLite, R extends Message> void add(
      MethodDescriptor<Q, R> method,
      BiConsumer<AuthCommand.Builder, Q> set,
      Class<R> responseType) {
    methods.add(
        method,
        (caller, request, timeout) -> {
          AuthCommand.Builder command = AuthCommand.newBuilder();
          set.accept(command, request);
          return auth.change(caller, command.build(), responseType, timeout);
        });
  }

  private CompletableFuture<AuthUserAddRequest> withHash(AuthUserAddRequest request) {
    AuthUserAddRequest.Builder hashed = request.toBuilder().clearPassword().clearHashedPassword();
    if (request.getOptions().getNoPassword()) {
      return CompletableFuture.completedFuture(hashed.build());
    }
    return passwords
        .hash(request.getPassword())
        .thenApply(hash -> hashed.setHashedPassword(hash).build());
  }

  /** As in etcd, a request without a password may contain a hash instead. */
  private CompletableFuture<AuthUserChangePasswordRequest> withHash(
      AuthUserChangePasswordRequest request) {
    if (request.getPassword().isEmpty()) {
      return CompletableFuture.completedFuture(request);
    }
    return passwords
        .hash(request.getPassword())
        .thenApply(hash -> request.toBuilder().clearPassword().setHashedPassword(hash).build());
  }
}

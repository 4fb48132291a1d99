package io.metastore.app.rest;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.grpc.stub.AuthGrpc;
import io.metastore.core.message.AuthUserAddRequest;
import io.metastore.core.message.AuthUserChangePasswordRequest;
import io.metastore.core.message.AuthUserDeleteRequest;
import io.metastore.core.message.AuthUserGetRequest;
import io.metastore.core.message.AuthUserGrantRoleRequest;
import io.metastore.core.message.AuthUserListRequest;
import io.metastore.core.message.AuthUserRevokeRoleRequest;
import io.metastore.core.message.UserAddOptions;
import io.metastore.tools.terminal.OutputRow;
import java.util.ArrayList;
import java.util.List;

/** Resources {@code /users} and {@code /users/{name}}. */
final class UserResource {
  private static final String PASSWORD = "password";

  private UserResource() {}

  /** Lists the users with their roles. */
  static void list(ApiRequest request) {
    request.parameters().only();
    request.work(store -> ResponseJson.list(users(store), row -> row));
  }

  private static List<OutputRow> users(CallerStore store) {
    List<OutputRow> users = new ArrayList<>();
    AuthUserListRequest all = AuthUserListRequest.getDefaultInstance();
    for (String name : store.call(AuthGrpc.getUserListMethod(), all).getUsersList()) {
      AuthUserGetRequest one = AuthUserGetRequest.newBuilder().setName(name).build();
      try {
        List<String> roles = store.call(AuthGrpc.getUserGetMethod(), one).getRolesList();
        users.add(new OutputRow().with("name", name).with("roles", roles));
      } catch (MetastoreException e) {
        if (e.code() != ErrorCode.USER_NOT_FOUND) { // otherwise it was deleted meanwhile
          throw e;
        }
      }
    }
    return users;
  }

  /** Adds a user. Without a password, only a certificate identifies the user. */
  static void add(ApiRequest request) {
    Parameters parameters = request.parameters().only("name", PASSWORD);
    parameters.require("name", "the name of the new user");
    boolean hasPassword = parameters.hasAny(PASSWORD);
    request.change(
        201,
        AuthGrpc.getUserAddMethod(),
        AuthUserAddRequest.newBuilder()
            .setName(parameters.text("name"))
            .setPassword(hasPassword ? password(request, parameters) : "")
            .setOptions(UserAddOptions.newBuilder().setNoPassword(!hasPassword))
            .build());
  }

  private static String password(ApiRequest request, Parameters parameters) {
    if (request.http().query().containsKey(PASSWORD)) {
      throw ProblemException.invalid(
          "parameter password must be in a form, as curl -d sends it, because URLs get into logs");
    }
    if (parameters.text(PASSWORD).isEmpty()) {
      throw ProblemException.invalid("parameter password must not be empty");
    }
    return parameters.text(PASSWORD);
  }

  /** Sets the password, grants a role or revokes one. */
  static void change(ApiRequest request) {
    Parameters parameters = request.parameters();
    String user = request.name().toStringUtf8();
    if (parameters.hasAny("grant")) {
      String role = parameters.only("grant").text("grant");
      request.change(
          204,
          AuthGrpc.getUserGrantRoleMethod(),
          AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build());
    } else if (parameters.hasAny("revoke")) {
      String role = parameters.only("revoke").text("revoke");
      request.change(
          204,
          AuthGrpc.getUserRevokeRoleMethod(),
          AuthUserRevokeRoleRequest.newBuilder().setName(user).setRole(role).build());
    } else {
      parameters
          .only(PASSWORD, "grant", "revoke")
          .require(PASSWORD, "the new password; or grant or revoke with a role");
      request.change(
          204,
          AuthGrpc.getUserChangePasswordMethod(),
          AuthUserChangePasswordRequest.newBuilder()
              .setName(user)
              .setPassword(password(request, parameters))
              .build());
    }
  }

  /** Deletes a user. */
  static void delete(ApiRequest request) {
    request.parameters().only();
    request.change(
        204,
        AuthGrpc.getUserDeleteMethod(),
        AuthUserDeleteRequest.newBuilder().setName(request.name().toStringUtf8()).build());
  }
}

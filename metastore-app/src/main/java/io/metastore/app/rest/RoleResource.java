package io.metastore.app.rest;

import com.google.common.collect.Lists;
import io.metastore.api.ClusterOperation;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.grpc.stub.AuthGrpc;
import io.metastore.app.grpc.stub.RolesGrpc;
import io.metastore.app.http.HttpReply;
import io.metastore.core.message.AuthRoleAddRequest;
import io.metastore.core.message.AuthRoleDeleteRequest;
import io.metastore.core.message.AuthRoleGetRequest;
import io.metastore.core.message.AuthRoleGetResponse;
import io.metastore.core.message.AuthRoleGrantPermissionRequest;
import io.metastore.core.message.AuthRoleListRequest;
import io.metastore.core.message.AuthRoleRevokePermissionRequest;
import io.metastore.core.message.Permission;
import io.metastore.core.message.RoleOperationChange;
import io.metastore.protocol.RoleOperations;
import io.metastore.tools.terminal.OutputRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Resources {@code /roles} and {@code /roles/{name}}. */
final class RoleResource {
  private RoleResource() {}

  /** Lists the roles with their permissions. */
  static void list(ApiRequest request) {
    request.parameters().only();
    request.work(store -> ResponseJson.list(roles(store), row -> row));
  }

  private static List<OutputRow> roles(CallerStore store) {
    List<OutputRow> roles = new ArrayList<>();
    AuthRoleListRequest all = AuthRoleListRequest.getDefaultInstance();
    for (String name : store.call(AuthGrpc.getRoleListMethod(), all).getRolesList()) {
      AuthRoleGetRequest one = AuthRoleGetRequest.newBuilder().setRole(name).build();
      try {
        AuthRoleGetResponse role = store.call(AuthGrpc.getRoleGetMethod(), one);
        roles.add(
            new OutputRow()
                .with("name", name)
                .with("permissions", Lists.transform(role.getPermList(), RoleResource::row))
                .with("operations", role.getMetastoreOperationsList()));
      } catch (MetastoreException e) {
        if (e.code() != ErrorCode.ROLE_NOT_FOUND) { // otherwise it was deleted meanwhile
          throw e;
        }
      }
    }
    return roles;
  }

  private static OutputRow row(Permission permission) {
    return new OutputRow()
        .with("access", permission.getPermType().name().toLowerCase(Locale.ROOT))
        .with("key", permission.getKey())
        .with("range_end", permission.getRangeEnd());
  }

  /** Adds a role. */
  static void add(ApiRequest request) {
    Parameters parameters = request.parameters().only("name");
    parameters.require("name", "the name of the new role");
    request.change(
        201,
        AuthGrpc.getRoleAddMethod(),
        AuthRoleAddRequest.newBuilder().setName(parameters.text("name")).build());
  }

  /** Changes what a role permits. */
  static void change(ApiRequest request) {
    if (request.parameters().hasAny("allow", "disallow")) {
      setOperation(request, request.parameters().hasAny("allow"));
    } else {
      setAccess(request);
    }
  }

  private static void setOperation(ApiRequest request, boolean allowed) {
    String parameter = allowed ? "allow" : "disallow";
    String operation = request.parameters().only(parameter).text(parameter);
    if (ClusterOperation.ofText(operation).isEmpty()) {
      throw ProblemException.invalid(
          "parameter " + parameter + " must be snapshot, top, compact, defragment or hash");
    }
    RoleOperationChange change =
        RoleOperationChange.newBuilder()
            .setRole(request.name().toStringUtf8())
            .setOperation(operation)
            .setAllowed(allowed)
            .build();
    request.work(
        store -> {
          try {
            var _ = store.call(RolesGrpc.getRoleSetOperationMethod(), change);
            return HttpReply.empty(204);
          } catch (MetastoreException e) {
            throw RoleOperations.explained(e);
          }
        });
  }

  /** Sets the access of a role to a key, a prefix or a range; {@code none} revokes it. */
  private static void setAccess(ApiRequest request) {
    Parameters parameters =
        request.parameters().only("access", "key", "prefix", "range_end", "all");
    parameters.require("key", "the key, or the beginning of the keys");
    RequestedKeys keys =
        parameters.flag("prefix")
            ? RequestedKeys.prefix(parameters.only("access", "key", "prefix", "all").bytes("key"))
            : new RequestedKeys(parameters.bytes("key"), parameters.bytes("range_end"));
    String role = request.name().toStringUtf8();
    String access = parameters.text("access");
    if (access.equals("none")) {
      request.change(
          204,
          AuthGrpc.getRoleRevokePermissionMethod(),
          AuthRoleRevokePermissionRequest.newBuilder()
              .setRole(role)
              .setKey(keys.key())
              .setRangeEnd(keys.end())
              .build());
      return;
    }
    parameters.requireAllIfEmpty(parameters.bytes("key"));
    Permission.Builder permission =
        Permission.newBuilder()
            .setPermType(type(access))
            .setKey(keys.key())
            .setRangeEnd(keys.end());
    request.change(
        204,
        AuthGrpc.getRoleGrantPermissionMethod(),
        AuthRoleGrantPermissionRequest.newBuilder().setName(role).setPerm(permission).build());
  }

  private static Permission.Type type(String access) {
    return switch (access) {
      case "read" -> Permission.Type.READ;
      case "write" -> Permission.Type.WRITE;
      case "readwrite" -> Permission.Type.READWRITE;
      default ->
          throw ProblemException.invalid("parameter access must be read, write, readwrite or none");
    };
  }

  /** Deletes a role. */
  static void delete(ApiRequest request) {
    request.parameters().only();
    request.change(
        204,
        AuthGrpc.getRoleDeleteMethod(),
        AuthRoleDeleteRequest.newBuilder().setRole(request.name().toStringUtf8()).build());
  }
}

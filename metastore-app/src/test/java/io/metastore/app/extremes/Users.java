package io.metastore.app.extremes;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.grpc.stub.AuthGrpc;
import io.metastore.core.message.AuthEnableRequest;
import io.metastore.core.message.AuthRoleAddRequest;
import io.metastore.core.message.AuthRoleGrantPermissionRequest;
import io.metastore.core.message.AuthUserAddRequest;
import io.metastore.core.message.AuthUserGrantRoleRequest;
import io.metastore.core.message.AuthenticateRequest;
import io.metastore.core.message.Permission;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Users of a cluster, and their tokens at each member. Thread-safe. */
final class Users {
  static final String ROOT = "root";

  /** User of the workloads, whose permissions are checked for each key. */
  static final String APP = "app";

  private final Map<String, String> tokens = new ConcurrentHashMap<>();
  private volatile boolean enabled;

  /** Creates the users and turns authentication on. */
  void enable(Client client) throws Exception {
    for (String name : List.of(ROOT, APP)) {
      client.ensure(
          AuthGrpc.getUserAddMethod(),
          AuthUserAddRequest.newBuilder().setName(name).setPassword(name).build(),
          ErrorCode.USER_ALREADY_EXIST);
      client.ensure(
          AuthGrpc.getRoleAddMethod(),
          AuthRoleAddRequest.newBuilder().setName(name).build(),
          ErrorCode.ROLE_ALREADY_EXIST);
      client.call(
          AuthGrpc.getUserGrantRoleMethod(),
          AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build());
    }
    Permission.Builder keys =
        Permission.newBuilder()
            .setPermType(Permission.Type.READWRITE)
            .setKey(ByteString.copyFromUtf8("/"))
            .setRangeEnd(ByteString.copyFromUtf8("0"));
    client.call(
        AuthGrpc.getRoleGrantPermissionMethod(),
        AuthRoleGrantPermissionRequest.newBuilder().setName(APP).setPerm(keys).build());
    client.ensure(
        AuthGrpc.getAuthEnableMethod(),
        AuthEnableRequest.getDefaultInstance(),
        ErrorCode.USER_EMPTY);
    enabled = true;
  }

  /** Returns a token, after a login if necessary; empty without authentication. */
  String token(Member member, String user) throws InterruptedException {
    String token = tokens.getOrDefault(user + "@" + member, "");
    if (enabled && token.isEmpty()) {
      token = logIn(new Connection(member.channel(), "", false), user);
      tokens.put(user + "@" + member, token);
    }
    return token;
  }

  void forget(String token) {
    tokens.values().remove(token);
  }

  static String logIn(Connection connection, String user) throws InterruptedException {
    AuthenticateRequest login =
        AuthenticateRequest.newBuilder().setName(user).setPassword(user).build();
    return connection.call(AuthGrpc.getAuthenticateMethod(), login).getToken();
  }
}

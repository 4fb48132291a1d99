package io.metastore.protocol.typed;

import io.metastore.api.AccessControl;
import io.metastore.api.Bytes;
import io.metastore.api.ClusterOperation;
import io.metastore.api.KeyPermission;
import io.metastore.api.Keys;
import io.metastore.api.Range;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.core.message.AuthCommand;
import io.metastore.core.message.AuthDisableRequest;
import io.metastore.core.message.AuthEnableRequest;
import io.metastore.core.message.AuthRoleGetRequest;
import io.metastore.core.message.AuthRoleListRequest;
import io.metastore.core.message.AuthStatusRequest;
import io.metastore.core.message.AuthUserGetRequest;
import io.metastore.core.message.AuthUserListRequest;
import io.metastore.core.message.AuthenticateRequest;
import io.metastore.core.message.Permission;
import io.metastore.core.message.RangeRequest;
import io.metastore.protocol.Call;
import io.metastore.protocol.RoleOperations;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** Implementation of {@link AccessControl} over etcd's messages. Thread-safe. */
record TypedAccessControl(BlockingCalls calls) implements AccessControl {
  /** Limit of bcrypt. */
  private static final int PASSWORD_BYTES_MAX = 72;

  private static String name(String name, String argument) {
    if (Objects.requireNonNull(name, argument).isEmpty()) {
      throw new IllegalArgumentException(argument + " must not be empty");
    }
    return name;
  }

  private static String password(String password) {
    if (name(password, "password").getBytes(StandardCharsets.UTF_8).length > PASSWORD_BYTES_MAX) {
      throw new IllegalArgumentException(
          "password must not be longer than " + PASSWORD_BYTES_MAX + " bytes");
    }
    return password;
  }

  private void change(Consumer<AuthCommand.Builder> change) {
    AuthCommand.Builder command = AuthCommand.newBuilder();
    change.accept(command);
    calls.write(port -> port.admin().change(command.build(), calls.timeout()));
  }

  @Override
  public boolean isEnabled() {
    try {
      return calls.call(Call.AUTH_STATUS, AuthStatusRequest.getDefaultInstance()).getEnabled();
    } catch (RefusedException e) {
      if (e.code() != ErrorCode.OTHER) {
        throw e;
      }
      return checksPasswords();
    }
  }

  /** Asks etcd before 3.5, which has no method for the status, by a login without a name. */
  private boolean checksPasswords() {
    try {
      calls.call(Call.AUTHENTICATE, AuthenticateRequest.getDefaultInstance());
      return true;
    } catch (MetastoreException e) {
      return switch (e.code()) {
        case AUTH_FAILED -> true;
        case AUTH_NOT_ENABLED -> false;
        default -> throw e;
      };
    }
  }

  @Override
  public void enable() {
    change(command -> command.setEnable(AuthEnableRequest.getDefaultInstance()));
  }

  @Override
  public void disable() {
    change(command -> command.setDisable(AuthDisableRequest.getDefaultInstance()));
  }

  @Override
  public List<String> users() {
    return calls.call(Call.USERS, AuthUserListRequest.getDefaultInstance()).getUsersList().stream()
        .sorted()
        .toList();
  }

  @Override
  public void addUser(String user, String password) {
    change(c -> c.getUserAddBuilder().setName(name(user, "user")).setPassword(password(password)));
  }

  @Override
  public void addUserWithoutPassword(String user) {
    change(
        c ->
            c.getUserAddBuilder()
                .setName(name(user, "user"))
                .getOptionsBuilder()
                .setNoPassword(true));
  }

  @Override
  public void changePassword(String user, String password) {
    change(
        c ->
            c.getUserChangePasswordBuilder()
                .setName(name(user, "user"))
                .setPassword(password(password)));
  }

  @Override
  public void deleteUser(String user) {
    change(c -> c.getUserDeleteBuilder().setName(name(user, "user")));
  }

  @Override
  public List<String> rolesOf(String user) {
    AuthUserGetRequest request =
        AuthUserGetRequest.newBuilder().setName(name(user, "user")).build();
    return List.copyOf(calls.call(Call.USER_GET, request).getRolesList());
  }

  @Override
  public void grantRole(String user, String role) {
    change(
        c -> c.getUserGrantRoleBuilder().setUser(name(user, "user")).setRole(name(role, "role")));
  }

  @Override
  public void revokeRole(String user, String role) {
    change(
        c -> c.getUserRevokeRoleBuilder().setName(name(user, "user")).setRole(name(role, "role")));
  }

  @Override
  public List<String> roles() {
    return calls.call(Call.ROLES, AuthRoleListRequest.getDefaultInstance()).getRolesList().stream()
        .sorted()
        .toList();
  }

  @Override
  public void addRole(String role) {
    change(c -> c.getRoleAddBuilder().setName(name(role, "role")));
  }

  @Override
  public void deleteRole(String role) {
    change(c -> c.getRoleDeleteBuilder().setRole(name(role, "role")));
  }

  @Override
  public List<KeyPermission> permissionsOf(String role) {
    AuthRoleGetRequest request =
        AuthRoleGetRequest.newBuilder().setRole(name(role, "role")).build();
    return calls.call(Call.ROLE_GET, request).getPermList().stream()
        .map(TypedAccessControl::permission)
        .toList();
  }

  private static KeyPermission permission(Permission granted) {
    Bytes zero = Bytes.copyOf(new byte[1]);
    Bytes key = Bytes.copyOf(granted.getKey().toByteArray());
    Bytes end = Bytes.copyOf(granted.getRangeEnd().toByteArray());
    Bytes from = key.equals(zero) ? Bytes.EMPTY : key;
    Keys keys =
        end.isEmpty()
            ? Keys.one(key)
            : end.equals(zero)
                ? new Keys.From(key.isEmpty() ? zero : key)
                : new Keys.Between(from, end);
    return switch (granted.getPermType()) {
      case READ, UNRECOGNIZED -> KeyPermission.read(keys);
      case WRITE -> KeyPermission.write(keys);
      case READWRITE -> KeyPermission.readWrite(keys);
    };
  }

  @Override
  public void grantPermission(String role, KeyPermission permission) {
    RangeRequest keys = interval(Objects.requireNonNull(permission, "permission").keys());
    // Some releases of etcd store such a permission, and others refuse it without a reason.
    if (keys.getKey().isEmpty()
        || (permission.keys() instanceof Keys.Between(Bytes from, Bytes to)
            && from.compareTo(to) >= 0)) {
      throw new IllegalArgumentException(
          "permission: the range of keys is empty: " + permission.keys());
    }
    Permission.Builder granted =
        Permission.newBuilder()
            .setKey(keys.getKey())
            .setRangeEnd(keys.getRangeEnd())
            .setPermType(
                switch (permission.access()) {
                  case READ -> Permission.Type.READ;
                  case WRITE -> Permission.Type.WRITE;
                  case READ_WRITE -> Permission.Type.READWRITE;
                });
    change(c -> c.getRoleGrantPermissionBuilder().setName(name(role, "role")).setPerm(granted));
  }

  @Override
  public void revokePermission(String role, Keys keys) {
    RangeRequest range = interval(keys);
    change(
        c ->
            c.getRoleRevokePermissionBuilder()
                .setRole(name(role, "role"))
                .setKey(range.getKey())
                .setRangeEnd(range.getRangeEnd()));
  }

  @Override
  public List<ClusterOperation> operationsOf(String role) {
    AuthRoleGetRequest request =
        AuthRoleGetRequest.newBuilder().setRole(name(role, "role")).build();
    return calls.call(Call.ROLE_GET, request).getMetastoreOperationsList().stream()
        .flatMap(text -> ClusterOperation.ofText(text).stream())
        .sorted()
        .toList();
  }

  @Override
  public void allowOperation(String role, ClusterOperation operation) {
    setOperation(role, operation, true);
  }

  @Override
  public void disallowOperation(String role, ClusterOperation operation) {
    setOperation(role, operation, false);
  }

  private void setOperation(String role, ClusterOperation operation, boolean allowed) {
    String text = Objects.requireNonNull(operation, "operation").text();
    try {
      change(
          c ->
              c.getRoleOperationBuilder()
                  .setRole(name(role, "role"))
                  .setOperation(text)
                  .setAllowed(allowed));
    } catch (RefusedException e) {
      throw RoleOperations.explained(e);
    }
  }

  private static RangeRequest interval(Keys keys) {
    return ToMessages.range(Range.of(Objects.requireNonNull(keys, "keys")));
  }
}

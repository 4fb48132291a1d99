package io.metastore.core.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.AuthRoleAddRequest;
import io.metastore.core.message.AuthRoleAddResponse;
import io.metastore.core.message.AuthRoleDeleteRequest;
import io.metastore.core.message.AuthRoleDeleteResponse;
import io.metastore.core.message.AuthRoleGrantPermissionRequest;
import io.metastore.core.message.AuthRoleGrantPermissionResponse;
import io.metastore.core.message.AuthRoleRevokePermissionRequest;
import io.metastore.core.message.AuthRoleRevokePermissionResponse;
import io.metastore.core.message.Permission;
import io.metastore.core.message.Role;
import io.metastore.core.message.RoleOperationChange;
import io.metastore.core.message.RoleOperationResponse;
import io.metastore.core.message.User;
import io.metastore.core.mvcc.KeyRanges;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Commands on roles. Belongs to the apply thread. */
final class RoleCommands {
  private static final Comparator<Permission> BY_KEY =
      Comparator.comparing(Permission::getKey, ByteString.unsignedLexicographicalComparator());

  private RoleCommands() {}

  static Message.Builder add(AuthLedger ledger, AuthRoleAddRequest request) {
    if (request.getName().isEmpty()) {
      throw MetastoreException.of(ErrorCode.ROLE_EMPTY);
    }
    if (ledger.state().role(request.getName()).isPresent()) {
      throw MetastoreException.of(ErrorCode.ROLE_ALREADY_EXIST);
    }
    ledger.put(Role.newBuilder().setName(ByteString.copyFromUtf8(request.getName())).build());
    ledger.raiseRevision();
    return AuthRoleAddResponse.newBuilder();
  }

  static Message.Builder delete(AuthLedger ledger, AuthRoleDeleteRequest request) {
    String name = request.getRole();
    if (ledger.state().enabled() && name.equals(AuthState.ROOT)) {
      throw MetastoreException.of(ErrorCode.INVALID_AUTH_MGMT);
    }
    require(ledger, name);
    ledger.deleteRole(name);
    for (User user : List.copyOf(ledger.state().users().values())) {
      if (user.getRolesList().contains(name)) {
        ledger.put(UserCommands.without(user, name));
      }
    }
    ledger.raiseRevision();
    return AuthRoleDeleteResponse.newBuilder();
  }

  static Message.Builder grant(AuthLedger ledger, AuthRoleGrantPermissionRequest request) {
    if (!request.hasPerm()) {
      throw MetastoreException.of(ErrorCode.PERMISSION_NOT_GIVEN);
    }
    Permission granted = request.getPerm();
    if (granted.getKey().isEmpty()
        || KeyRanges.covered(granted.getKey(), granted.getRangeEnd()).isEmpty()) {
      throw MetastoreException.of(ErrorCode.INVALID_AUTH_MGMT);
    }
    Role role = require(ledger, request.getName());
    List<Permission> permissions = new ArrayList<>(role.getKeyPermissionList());
    permissions.removeIf(known -> isFor(known, granted.getKey(), granted.getRangeEnd()));
    permissions.add(granted);
    // The sort is stable: ranges with the same first key stay in the order in which they were
    // granted.
    permissions.sort(BY_KEY);
    replace(ledger, role, permissions);
    return AuthRoleGrantPermissionResponse.newBuilder();
  }

  static Message.Builder revoke(AuthLedger ledger, AuthRoleRevokePermissionRequest request) {
    Role role = require(ledger, request.getRole());
    List<Permission> permissions = new ArrayList<>(role.getKeyPermissionList());
    if (!permissions.removeIf(known -> isFor(known, request.getKey(), request.getRangeEnd()))) {
      throw MetastoreException.of(ErrorCode.PERMISSION_NOT_GRANTED);
    }
    replace(ledger, role, permissions);
    return AuthRoleRevokePermissionResponse.newBuilder();
  }

  /** Takes any name, so that the outcome does not depend on the operations of a release. */
  static Message.Builder setOperation(AuthLedger ledger, RoleOperationChange change) {
    if (change.getRole().equals(AuthState.ROOT)) {
      throw MetastoreException.of(ErrorCode.INVALID_AUTH_MGMT);
    }
    Role role = require(ledger, change.getRole());
    Set<String> operations = new TreeSet<>(role.getMetastoreOperationsList());
    if (change.getAllowed()) {
      operations.add(change.getOperation());
    } else if (!operations.remove(change.getOperation())) {
      throw MetastoreException.of(ErrorCode.PERMISSION_NOT_GRANTED);
    }
    ledger.put(
        role.toBuilder().clearMetastoreOperations().addAllMetastoreOperations(operations).build());
    ledger.raiseRevision();
    return RoleOperationResponse.newBuilder();
  }

  private static void replace(AuthLedger ledger, Role role, List<Permission> permissions) {
    ledger.put(role.toBuilder().clearKeyPermission().addAllKeyPermission(permissions).build());
    ledger.raiseRevision();
  }

  private static boolean isFor(Permission permission, ByteString key, ByteString rangeEnd) {
    return permission.getKey().equals(key) && permission.getRangeEnd().equals(rangeEnd);
  }

  private static Role require(AuthLedger ledger, String name) {
    return ledger
        .state()
        .role(name)
        .orElseThrow(() -> MetastoreException.of(ErrorCode.ROLE_NOT_FOUND));
  }
}

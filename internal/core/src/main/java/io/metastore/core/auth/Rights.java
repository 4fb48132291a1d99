package io.metastore.core.auth;

import io.metastore.api.ClusterOperation;
import io.metastore.api.storage.KeyRange;
import io.metastore.core.message.Permission;
import io.metastore.core.message.Role;
import io.metastore.core.message.User;
import io.metastore.core.mvcc.KeyRanges;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Rights of a role, or of a user with all its roles.
 *
 * @param root true if the user may do everything
 * @param readable the keys that the user may read
 * @param writable the keys that the user may write
 * @param operations what the user may do without being root
 */
record Rights(boolean root, KeySet readable, KeySet writable, Set<ClusterOperation> operations) {
  /** Returns the rights that one role gives. */
  static Rights of(Role role) {
    List<KeyRange> readable = new ArrayList<>();
    List<KeyRange> writable = new ArrayList<>();
    Set<ClusterOperation> operations = EnumSet.noneOf(ClusterOperation.class);
    role.getMetastoreOperationsList()
        .forEach(text -> ClusterOperation.ofText(text).ifPresent(operations::add));
    for (Permission permission : role.getKeyPermissionList()) {
      KeyRange range = KeyRanges.covered(permission.getKey(), permission.getRangeEnd());
      switch (permission.getPermType()) {
        case READ -> readable.add(range);
        case WRITE -> writable.add(range);
        case READWRITE -> {
          readable.add(range);
          writable.add(range);
        }
        // As in etcd, an unknown type permits nothing.
        case UNRECOGNIZED -> {}
      }
    }
    return new Rights(false, KeySet.of(readable), KeySet.of(writable), operations);
  }

  /** Combines the rights of a user's roles. Their keys are shared, not copied for each user. */
  static Rights of(User user, List<Rights> roles) {
    Set<ClusterOperation> operations = EnumSet.noneOf(ClusterOperation.class);
    roles.forEach(role -> operations.addAll(role.operations()));
    return new Rights(
        user.getRolesList().contains(AuthState.ROOT),
        union(roles, Rights::readable),
        union(roles, Rights::writable),
        operations);
  }

  private static KeySet union(List<Rights> roles, Function<Rights, KeySet> keys) {
    return KeySet.of(
        roles.stream().flatMap(role -> keys.apply(role).intervals().stream()).toList());
  }
}

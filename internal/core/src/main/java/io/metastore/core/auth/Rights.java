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
import java.util.Map;
import java.util.Set;

/**
 * Rights of a user, combined from all of its roles.
 *
 * @param root true if the user may do everything
 * @param readable the keys that the user may read
 * @param writable the keys that the user may write
 * @param operations what the user may do without being root
 */
record Rights(boolean root, KeySet readable, KeySet writable, Set<ClusterOperation> operations) {
  static Rights of(User user, Map<String, Role> roles) {
    List<KeyRange> readable = new ArrayList<>();
    List<KeyRange> writable = new ArrayList<>();
    Set<ClusterOperation> operations = EnumSet.noneOf(ClusterOperation.class);
    for (String name : user.getRolesList()) {
      Role role = roles.get(name);
      if (role == null) {
        continue; // The role root can be granted without a record of its own.
      }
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
    }
    return new Rights(
        user.getRolesList().contains(AuthState.ROOT),
        KeySet.of(readable),
        KeySet.of(writable),
        operations);
  }
}

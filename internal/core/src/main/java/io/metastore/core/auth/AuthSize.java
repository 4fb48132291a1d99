package io.metastore.core.auth;

import com.google.protobuf.MessageLite;
import io.metastore.api.storage.StorageView;
import io.metastore.core.message.AuthCommand;
import io.metastore.core.message.Role;
import io.metastore.core.message.User;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/** Estimates of the heap that an {@link AuthState} takes while all its users are active. */
public final class AuthSize {
  /** The objects of a user, a role or a permission. */
  private static final long OBJECT_BYTES = 300;

  /** A role in the list of a user, or a permission of that role in the user's rights. */
  private static final long REFERENCE_BYTES = 48;

  /** Names and keys are also in indexes, and in ranges of keys. */
  private static final long COPIES = 3;

  /** A password's hash up to this length only replaces another one. */
  private static final int HASH_CHARS_FREE = 256;

  private AuthSize() {}

  /** Returns the size of the users and roles in a store. */
  public static long of(StorageView view) {
    AtomicLong bytes = new AtomicLong();
    Map<String, Integer> permissions = new TreeMap<>();
    AuthTable.forEach(
        view,
        AuthTable.ROLE,
        Role.parser(),
        role -> {
          permissions.put(role.getName().toStringUtf8(), role.getKeyPermissionCount());
          bytes.addAndGet(of(role) + role.getKeyPermissionCount() * OBJECT_BYTES);
        });
    AuthTable.forEach(
        view,
        AuthTable.USER,
        User.parser(),
        user -> {
          bytes.addAndGet(of(user));
          for (String role : user.getRolesList()) {
            bytes.addAndGet((1 + permissions.getOrDefault(role, 0)) * REFERENCE_BYTES);
          }
        });
    return bytes.get();
  }

  private static long of(MessageLite message) {
    return OBJECT_BYTES + COPIES * message.getSerializedSize();
  }

  /** Returns what a command may add to a state; 0 if it adds next to nothing. */
  public static long growth(AuthState state, AuthCommand command) {
    return switch (command.getChangeCase()) {
      case USER_ADD, ROLE_ADD -> of(command);
      case USER_GRANT_ROLE -> {
        var role = state.role(command.getUserGrantRole().getRole());
        yield of(command) + role.map(Role::getKeyPermissionCount).orElse(0) * REFERENCE_BYTES;
      }
      case ROLE_GRANT_PERMISSION -> {
        String role = command.getRoleGrantPermission().getName();
        long holders =
            state.users().values().stream().filter(u -> u.getRolesList().contains(role)).count();
        yield of(command) + holders * REFERENCE_BYTES;
      }
      case USER_CHANGE_PASSWORD ->
          command.getUserChangePassword().getHashedPassword().length() > HASH_CHARS_FREE
              ? of(command)
              : 0;
      default -> 0;
    };
  }
}

package io.metastore.api;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import java.util.List;

/**
 * Users, roles and permissions of a cluster, and the switch for authentication. A user has roles,
 * and a role has permissions for keys and for single operations. The role {@code root} permits
 * everything.
 *
 * <p>Thread-safe; see {@link Administration}. An empty name is an {@link IllegalArgumentException}.
 * A user or role that is missing, or exists already, is a {@link RefusedException} with a code such
 * as {@link ErrorCode#USER_NOT_FOUND}.
 */
public interface AccessControl {
  /** Returns true if clients must authenticate. */
  boolean isEnabled();

  /**
   * Turns authentication on. A client needs a {@linkplain RemoteSetup#asUser user} from then on. A
   * client that was connected with a user before logs in by itself.
   *
   * @throws RefusedException unless there is a user {@code root} with the role {@code root}
   */
  void enable();

  /** Turns authentication off. Users and roles stay. */
  void disable();

  /** Returns the names of all users, sorted. */
  List<String> users();

  /**
   * Adds a user without roles.
   *
   * @throws IllegalArgumentException if the password is empty, or longer than 72 bytes in UTF-8
   */
  void addUser(String user, String password);

  /** Adds a user who authenticates only by a client certificate. */
  void addUserWithoutPassword(String user);

  /**
   * Replaces a user's password. If this store is connected as that user, it goes on with the new
   * password. The user's other clients must connect again.
   *
   * @throws IllegalArgumentException if the password is empty, or longer than 72 bytes in UTF-8
   */
  void changePassword(String user, String password);

  /** Deletes a user. */
  void deleteUser(String user);

  /** Returns the roles of a user, sorted. */
  List<String> rolesOf(String user);

  /** Gives a role to a user. */
  void grantRole(String user, String role);

  /** Takes a role from a user. */
  void revokeRole(String user, String role);

  /** Returns the names of all roles, sorted. */
  List<String> roles();

  /** Adds a role without permissions. */
  void addRole(String role);

  /** Deletes a role, and takes it from all users. */
  void deleteRole(String role);

  /** Returns the permissions of a role, in the order of their first keys. */
  List<KeyPermission> permissionsOf(String role);

  /**
   * Gives a permission to a role. It replaces a permission for exactly the same keys.
   *
   * @throws IllegalArgumentException if the key or the range is empty
   */
  void grantPermission(String role, KeyPermission permission);

  /** Takes the permission for exactly these keys from a role. */
  void revokePermission(String role, Keys keys);

  /**
   * Returns the operations that were allowed to a role, in the order of their constants. The role
   * {@code root} has none, because it permits everything.
   */
  List<ClusterOperation> operationsOf(String role);

  /**
   * Lets the users of a role run an operation without the role {@code root}. Allowing it twice is
   * harmless.
   *
   * @throws RefusedException with {@link ErrorCode#NOT_CAPABLE} from etcd, and below cluster
   *     version 8; with {@link ErrorCode#INVALID_AUTH_MGMT} for the role {@code root}
   */
  void allowOperation(String role, ClusterOperation operation);

  /**
   * Takes an operation from a role. A snapshot that is being sent breaks off, unless another role
   * of its user allows it.
   *
   * @throws RefusedException with {@link ErrorCode#PERMISSION_NOT_GRANTED} if the role lacks it,
   *     and as {@link #allowOperation} does
   */
  void disallowOperation(String role, ClusterOperation operation);
}

package io.metastore.core.auth;

import io.metastore.core.message.Role;
import io.metastore.core.message.User;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Users, roles and permissions at one moment, as a copy of the AUTH keyspace on the heap.
 *
 * <p>Immutable, and so thread-safe. A change makes a new object, which costs a copy of the tables'
 * entries but not of the objects in them. The rights of a user are computed when they are first
 * needed.
 */
public final class AuthState {
  /** Name of the user, and of the role, with all permissions. */
  public static final String ROOT = "root";

  private static final AuthState EMPTY =
      new AuthState(false, 1, Collections.emptySortedMap(), Collections.emptySortedMap());

  private final boolean enabled;
  private final long revision;
  private final SortedMap<String, User> users;
  private final SortedMap<String, Role> roles;
  private final Map<String, Rights> rights = new ConcurrentSkipListMap<>();
  private final Map<String, Rights> rightsOfRoles = new ConcurrentSkipListMap<>();

  /** Returns the state of a new store, in which authentication is off. */
  public static AuthState none() {
    return EMPTY;
  }

  /** Creates a state. The maps must not be changed afterwards. */
  AuthState(
      boolean enabled,
      long revision,
      SortedMap<String, User> users,
      SortedMap<String, Role> roles) {
    this.enabled = enabled;
    this.revision = revision;
    this.users = Collections.unmodifiableSortedMap(users);
    this.roles = Collections.unmodifiableSortedMap(roles);
  }

  /** Returns true if authentication is on. */
  public boolean enabled() {
    return enabled;
  }

  /**
   * Returns the auth revision: the number of changes of users, roles and permissions, starting at
   * 1.
   */
  public long revision() {
    return revision;
  }

  /** Returns all users by name. */
  public SortedMap<String, User> users() {
    return users;
  }

  /** Returns all roles by name. */
  public SortedMap<String, Role> roles() {
    return roles;
  }

  /** Returns a user by name. */
  public Optional<User> user(String name) {
    return Optional.ofNullable(users.get(name));
  }

  /** Returns a role by name. */
  public Optional<Role> role(String name) {
    return Optional.ofNullable(roles.get(name));
  }

  /** Returns the rights of a user; empty if there is no such user. */
  Optional<Rights> rights(String user) {
    User known = users.get(user);
    return known == null
        ? Optional.empty()
        : Optional.of(rights.computeIfAbsent(user, name -> Rights.of(known, rightsOfRoles(known))));
  }

  private List<Rights> rightsOfRoles(User user) {
    return user.getRolesList().stream()
        // The role root can be granted without a record of its own.
        .flatMap(name -> role(name).map(role -> rightsOf(name, role)).stream())
        .toList();
  }

  private Rights rightsOf(String name, Role role) {
    return rightsOfRoles.computeIfAbsent(name, _ -> Rights.of(role));
  }

  AuthState switched(boolean on, long newRevision) {
    return new AuthState(on, newRevision, users, roles);
  }

  AuthState withUser(User user) {
    SortedMap<String, User> changed = new TreeMap<>(users);
    changed.put(user.getName().toStringUtf8(), user);
    return new AuthState(enabled, revision, changed, roles);
  }

  AuthState withoutUser(String name) {
    SortedMap<String, User> changed = new TreeMap<>(users);
    changed.remove(name);
    return new AuthState(enabled, revision, changed, roles);
  }

  AuthState withRole(Role role) {
    SortedMap<String, Role> changed = new TreeMap<>(roles);
    changed.put(role.getName().toStringUtf8(), role);
    return new AuthState(enabled, revision, users, changed);
  }

  AuthState withoutRole(String name) {
    SortedMap<String, Role> changed = new TreeMap<>(roles);
    changed.remove(name);
    return new AuthState(enabled, revision, users, changed);
  }
}

package io.metastore.core.fair;

import org.jspecify.annotations.Nullable;

/**
 * The requests of one caller on one connection. All parts are compared by {@code equals}. A flow
 * decides the order of service, and never a permission.
 *
 * @param user equal for all callers of one user, and unequal to every caller; null unless a token
 *     or a certificate has proved the user
 * @param caller equal for all connections of one user, host and program
 */
public record Flow(@Nullable Object user, Object caller, Object connection) {
  /** Creates the flow of a caller without a user. */
  public Flow(Object caller, Object connection) {
    this(null, caller, connection);
  }

  /** Returns who gets one of the equal parts of a member: the user, or a caller without a user. */
  public Object userOrCaller() {
    return user == null ? caller : user;
  }
}

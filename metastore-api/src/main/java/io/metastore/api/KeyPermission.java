package io.metastore.api;

import java.util.Objects;

/**
 * Permission of a role for some keys. Immutable.
 *
 * @param access the calls that are permitted
 * @param keys the keys for which they are permitted
 */
public record KeyPermission(Access access, Keys keys) {
  /** Kinds of calls. */
  public enum Access {
    /** Reads and watches. */
    READ,
    /** Puts and deletes. */
    WRITE,
    /** Both. */
    READ_WRITE
  }

  /**
   * Checks that no component is null, and that all keys are not permitted by accident.
   *
   * @throws IllegalArgumentException for an empty prefix; {@link Keys#all()} selects every key
   */
  public KeyPermission {
    Objects.requireNonNull(access, "access");
    Objects.requireNonNull(keys, "keys");
    EmptyPrefix.refuse(keys);
  }

  /** Returns the permission to read and watch keys. */
  public static KeyPermission read(Keys keys) {
    return new KeyPermission(Access.READ, keys);
  }

  /** Returns the permission to put and delete keys. */
  public static KeyPermission write(Keys keys) {
    return new KeyPermission(Access.WRITE, keys);
  }

  /** Returns the permission for all calls on keys. */
  public static KeyPermission readWrite(Keys keys) {
    return new KeyPermission(Access.READ_WRITE, keys);
  }
}

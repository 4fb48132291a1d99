package io.metastore.api;

import io.metastore.api.host.CheckReturnValue;

/**
 * Deletion of one key or of a range of keys, in one revision. Immutable.
 *
 * @param keys the keys to delete
 * @param returnsPrevious true if the result shall contain the deleted entries
 */
@CheckReturnValue
public record Delete(Keys keys, boolean returnsPrevious) implements Operation {
  /**
   * Checks that all keys are not deleted by accident.
   *
   * @throws IllegalArgumentException for an empty prefix; {@link Keys#all()} selects every key
   */
  public Delete {
    EmptyPrefix.refuse(keys);
  }

  /** Returns an operation that deletes these keys. */
  public static Delete of(Keys keys) {
    return new Delete(keys, false);
  }

  /** Returns an operation that deletes one key. */
  public static Delete of(Bytes key) {
    return of(Keys.one(key));
  }

  /** Returns an operation that deletes one key. */
  public static Delete of(String key) {
    return of(Keys.one(key));
  }

  /** Returns the same operation, whose result contains the deleted entries. */
  public Delete returningPrevious() {
    return new Delete(keys, true);
  }
}

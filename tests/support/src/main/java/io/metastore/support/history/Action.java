package io.metastore.support.history;

import java.util.Optional;

/** Request of a client for one key. */
public sealed interface Action {
  /** Action that writes a value. */
  record Put(String value) implements Action {}

  /** Action that reads the value. */
  record Get() implements Action {}

  /** Action that deletes the key. */
  record Delete() implements Action {}

  /**
   * Action that writes a value if the key has an expected one.
   *
   * @param expected the expected value; empty if the key must not exist
   */
  record CompareAndSwap(Optional<String> expected, String value) implements Action {}

  /** Returns whether the action may change the key. */
  default boolean isWrite() {
    return !(this instanceof Get);
  }
}

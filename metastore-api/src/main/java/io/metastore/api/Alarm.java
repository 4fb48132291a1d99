package io.metastore.api;

import java.util.Objects;

/**
 * Alarm that restricts a cluster until it is disarmed. Immutable.
 *
 * @param memberId id of the member that it was raised for
 * @param kind the cause
 */
public record Alarm(long memberId, Kind kind) {
  /** Causes of alarms. */
  public enum Kind {
    /** The store has reached its quota, or a disk is nearly full. Puts are refused. */
    NO_SPACE,
    /** The data of the members differ. Reads and writes are refused. */
    CORRUPT
  }

  /** Checks that no component is null. */
  public Alarm {
    Objects.requireNonNull(kind, "kind");
  }
}

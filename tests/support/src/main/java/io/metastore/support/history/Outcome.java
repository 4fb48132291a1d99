package io.metastore.support.history;

import java.util.Optional;

/** Outcome of an operation, as far as its client knows it. */
public sealed interface Outcome {
  /** Outcome of an acknowledged put. */
  record Written() implements Outcome {}

  /** Outcome of an answered get; empty when the key did not exist. */
  record Read(Optional<String> value) implements Outcome {}

  /** Outcome of an acknowledged delete, with whether the key existed. */
  record Deleted(boolean existed) implements Outcome {}

  /** Outcome of an acknowledged compare-and-swap, with whether it wrote the value. */
  record Swapped(boolean done) implements Outcome {}

  /** Outcome of an operation that had no effect and will have none. */
  record Failed(String reason) implements Outcome {}

  /** Outcome of an operation that may have had its effect, may have it later, or never. */
  record Unknown(String reason) implements Outcome {}

  /** Returns whether the client got an answer of success. */
  default boolean isAcknowledged() {
    return !(this instanceof Failed) && !(this instanceof Unknown);
  }
}

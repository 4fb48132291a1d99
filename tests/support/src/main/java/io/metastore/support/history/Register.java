package io.metastore.support.history;

import java.util.Optional;

/** Model of a key, which has a value or does not exist. */
final class Register {
  private Register() {}

  /** State of the key. */
  record State(Optional<String> value) {
    static final State ABSENT = new State(Optional.empty());

    static State of(String value) {
      return new State(Optional.of(value));
    }
  }

  /** Returns the state after an operation; empty if its outcome contradicts the state before. */
  static Optional<State> step(State state, Action action, Outcome outcome) {
    return switch (action) {
      case Action.Put put -> Optional.of(State.of(put.value()));
      case Action.Get get ->
          !(outcome instanceof Outcome.Read read) || read.value().equals(state.value())
              ? Optional.of(state)
              : Optional.empty();
      case Action.Delete delete ->
          !(outcome instanceof Outcome.Deleted deleted)
                  || deleted.existed() == state.value().isPresent()
              ? Optional.of(State.ABSENT)
              : Optional.empty();
      case Action.CompareAndSwap swap -> {
        boolean done = swap.expected().equals(state.value());
        State after = done ? State.of(swap.value()) : state;
        yield !(outcome instanceof Outcome.Swapped swapped) || swapped.done() == done
            ? Optional.of(after)
            : Optional.empty();
      }
    };
  }
}

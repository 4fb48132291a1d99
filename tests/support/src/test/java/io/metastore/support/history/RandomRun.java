package io.metastore.support.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Generator of a linearizable history of several clients on one key. Each operation takes effect at
 * one moment between its start and end. Some operations get no answer, and of these some have no
 * effect.
 */
final class RandomRun {
  /** Average number of overlapping operations; small, as the checker may try all their orders. */
  private static final int OPEN = 3;

  private static final int LENGTH_MAX = 40;

  private RandomRun() {}

  static List<RecordedOperation> of(Random random, int count) {
    List<RecordedOperation> history = new ArrayList<>();
    Optional<String> value = Optional.empty();
    long effect = LENGTH_MAX;
    for (int i = 0; i < count; i++) {
      // The loop puts the effects in order; the start and end times around them overlap.
      effect += 1 + random.nextInt(2 * LENGTH_MAX / OPEN);
      long from = effect - random.nextInt(LENGTH_MAX);
      long to = effect + random.nextInt(LENGTH_MAX);
      Action action = action(random, i, value);
      boolean answered = random.nextInt(60) > 0;
      boolean happens = answered || random.nextBoolean();
      Outcome outcome = answered ? outcome(action, value) : new Outcome.Unknown("no answer");
      if (happens) {
        value = Register.step(new Register.State(value), action, outcome).orElseThrow().value();
      }
      history.add(new RecordedOperation("c" + i, "k", action, outcome, from, to));
    }
    return history;
  }

  private static Action action(Random random, int i, Optional<String> value) {
    return switch (random.nextInt(6)) {
      case 0, 1 -> new Action.Put("v" + i);
      case 2 -> new Action.Delete();
      case 3 -> new Action.CompareAndSwap(value, "v" + i);
      default -> new Action.Get();
    };
  }

  private static Outcome outcome(Action action, Optional<String> value) {
    return switch (action) {
      case Action.Put put -> new Outcome.Written();
      case Action.Get get -> new Outcome.Read(value);
      case Action.Delete delete -> new Outcome.Deleted(value.isPresent());
      case Action.CompareAndSwap swap -> new Outcome.Swapped(swap.expected().equals(value));
    };
  }
}

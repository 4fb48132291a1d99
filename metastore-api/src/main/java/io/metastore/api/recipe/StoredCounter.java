package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.SharedCounter;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.api.host.Arguments;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** Counter whose concurrent additions share their writes through {@link Additions}. Thread-safe. */
final class StoredCounter extends SharedCounter implements CounterWriter.Counter {

  private final RecipeHost store;
  private final String key;
  private final Identity identity;
  private final Additions additions;

  StoredCounter(RecipeHost store, String key) {
    this.store = store;
    this.key = Arguments.notEmpty(key, "key");
    identity = new Identity(store.wholeKey(Bytes.of(key)), store.timeout());
    additions = RecipeSession.of(store).additions();
  }

  @Override
  public long get() {
    return store.get(key).map(entry -> parse(entry.valueText())).orElse(0L);
  }

  @Override
  public long increment() {
    return add(1);
  }

  @Override
  public long add(long delta) {
    // Before the addition shares a write with those of other threads.
    FunctionScope.refuseWrite(store.recipeSlot());
    return additions.add(this, delta);
  }

  @Override
  public boolean compareAndSet(long expected, long number) {
    AtomicBoolean matched = new AtomicBoolean();
    store.update(
        key,
        old -> {
          String present = old.orElse("0");
          matched.set(parse(present) == expected);
          return matched.get() ? Long.toString(number) : present;
        });
    return matched.get();
  }

  @Override
  public Identity identity() {
    return identity;
  }

  @Override
  public boolean tryAdd(List<Addition> batch) {
    List<Runnable> answers = new ArrayList<>();
    boolean written =
        KeyUpdate.attempt(
            store,
            Bytes.of(key),
            old -> {
              additions.answered();
              batch.removeIf(call -> !call.enter(Addition.Stage.IN_WRITE));
              if (batch.isEmpty()) {
                throw Addition.notSent();
              }
              long number = old.map(value -> parse(value.utf8())).orElse(0L);
              return Bytes.of(Long.toString(addAll(number, batch, answers)));
            });
    additions.answered();
    if (written) {
      answers.forEach(Runnable::run);
    }
    return written;
  }

  /** Returns the last sum. A call that would overflow is left out, and fails alone. */
  private long addAll(long first, List<Addition> batch, List<Runnable> answers) {
    long number = first;
    for (Addition call : batch) {
      try {
        long sum = sum(number, call.delta());
        answers.add(() -> call.sum().complete(sum));
        number = sum;
      } catch (ArithmeticException e) {
        answers.add(() -> call.sum().completeExceptionally(e));
      }
    }
    return number;
  }

  private long sum(long number, long delta) {
    try {
      return Math.addExact(number, delta);
    } catch (ArithmeticException e) {
      throw new ArithmeticException(
          "delta " + delta + " overflows the counter " + key + ", which is " + number);
    }
  }

  private long parse(String text) {
    try {
      // A value from a shell often ends with a line break.
      return Long.parseLong(text.strip());
    } catch (NumberFormatException e) {
      throw new RefusedException(
          ErrorCode.OTHER,
          "the value of the counter "
              + key
              + " is not a decimal number of 64 bits: put a number, or delete the key");
    }
  }
}

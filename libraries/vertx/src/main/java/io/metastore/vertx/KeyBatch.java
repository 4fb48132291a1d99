package io.metastore.vertx;

import io.metastore.api.Bytes;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Consecutive calls on one key of a map, which share a write. Of {@code put(1)}, {@code get()} and
 * {@code put(2)}, only 2 is stored, and the {@code get} returns 1. No call ends before that write.
 *
 * <p>{@link StoreCalls} adds calls under its lock. Afterwards one thread runs the batch.
 */
final class KeyBatch<V> {
  /** One call. Its action may run several times, on different drafts. */
  record Call<V, T>(Function<MapEntries<V>, T> action, CompletableFuture<T> result) {
    /** Runs the action, and returns the step that ends the call. Throws a failure of the store. */
    Runnable run(MapEntries<V> entries) {
      try {
        T value = action.apply(entries);
        return () -> result.complete(value);
      } catch (MetastoreException e) {
        throw e;
      } catch (RuntimeException | LinkageError e) {
        return () -> result.completeExceptionally(e);
      }
    }
  }

  private final StoredMap<?, V> map;
  private final Bytes key;
  private final ClassLoader loader = ValueCodec.loader();
  private final List<Call<V, ?>> calls = new ArrayList<>();

  KeyBatch(StoredMap<?, V> map, Bytes key, Call<V, ?> first) {
    this.map = map;
    this.key = key;
    calls.add(first);
  }

  /** Adds a call and returns true, unless its values need another class loader. */
  // The type of the values is only a cast of what the codec returns.
  @SuppressWarnings("unchecked")
  boolean tryAdd(Call<?, ?> call) {
    return loader.equals(ValueCodec.loader()) && calls.add((Call<V, ?>) call);
  }

  /** Runs and ends the calls. */
  void run() {
    run(calls);
  }

  private void run(List<Call<V, ?>> part) {
    try {
      if (part.size() == 1) {
        part.getFirst().run(map).run();
      } else if (!runTogether(part)) {
        // A single call loses no race, and is refused alone.
        run(part.subList(0, part.size() / 2));
        run(part.subList(part.size() / 2, part.size()));
      }
    } catch (MetastoreException e) {
      part.forEach(call -> call.result().completeExceptionally(e));
    }
  }

  /** Returns false if the calls have had no effect, because of a rival or a refusal. */
  private boolean runTogether(List<Call<V, ?>> part) {
    EntryDraft<V> draft = new EntryDraft<>(map);
    try {
      List<Runnable> answers = part.stream().map(call -> call.run(draft)).toList();
      if (!draft.commit(key)) {
        return false;
      }
      answers.forEach(Runnable::run);
      return true;
    } catch (RefusedException e) {
      return false;
    }
  }

  /** Fails the calls that have not ended. */
  void fail(Throwable failure) {
    calls.forEach(call -> call.result().completeExceptionally(failure));
  }
}

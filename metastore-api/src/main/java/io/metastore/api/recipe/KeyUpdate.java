package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.host.Arguments;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** Compare-and-set of one key, as a transaction. */
final class KeyUpdate {
  /** An update has only one key, so it waits longer for its turn than other transactions do. */
  private static final Duration PATIENCE_MIN = Duration.ofMinutes(1);

  private KeyUpdate() {}

  static KeyValue run(RecipeHost store, Bytes key, Function<Optional<Bytes>, Bytes> change) {
    if (Arguments.present(key, "key").isEmpty()) {
      throw new IllegalArgumentException("key must not be empty");
    }
    Arguments.present(change, "change");
    Bytes whole = store.wholeKey(key);
    TransactionLoop loop =
        new TransactionLoop(store, Collections.max(List.of(store.timeout(), PATIENCE_MIN)));
    Bytes value = loop.run("update", run -> apply(run, whole, change));
    KeyValue entry = loop.committed().entry(whole).orElseThrow();
    return new KeyValue(
        key, value, entry.createRevision(), entry.modRevision(), entry.version(), entry.lease());
  }

  /** Reads and writes once. Returns false if another write came first. */
  static boolean attempt(RecipeHost store, Bytes key, Function<Optional<Bytes>, Bytes> change) {
    Metastore whole = store.wholeStore();
    TransactionRun run = new TransactionRun(new ReadSet(whole, KnownKeys.NONE, List.of()));
    apply(run, store.wholeKey(key), change);
    return new TransactionCommit(whole, run).send(false).committed();
  }

  private static Bytes apply(
      TransactionRun run, Bytes key, Function<Optional<Bytes>, Bytes> change) {
    Optional<Bytes> old = run.get(key);
    Bytes value = result(change.apply(old));
    if (old.isEmpty()) {
      run.put(key, Put.of(key, value));
    } else if (!old.get().equals(value)) {
      run.put(key, Put.of(key, value).keepingLease());
    }
    return value;
  }

  /** Checks the result of the caller's function. */
  static <T> T result(T value) {
    return Objects.requireNonNull(value, "change must not return null");
  }
}

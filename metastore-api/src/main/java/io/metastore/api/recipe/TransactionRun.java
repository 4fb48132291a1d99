package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.Compare;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Put;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * One run of a transaction's function: its reads, the writes that wait for the commit, and its
 * required conditions. All keys are whole keys. Not thread-safe.
 */
final class TransactionRun {
  private final ReadSet reads;
  private final WriteSet writes = new WriteSet();
  private final List<Compare> required = new ArrayList<>();
  private final List<Runnable> afterCommit = new ArrayList<>();
  private boolean ended;

  TransactionRun(ReadSet reads) {
    this.reads = reads;
  }

  /** Runs the function. The failure of a read takes the place of its result or its exception. */
  <T> T call(Function<TransactionRun, T> function) {
    T result;
    try {
      result = function.apply(this);
    } catch (RuntimeException e) {
      reads.requireComplete();
      throw e;
    } finally {
      ended = true;
    }
    reads.requireComplete();
    return result;
  }

  Optional<Bytes> get(Bytes key) {
    requireRunning();
    return writes.changes(key)
        ? writes.putOf(key).flatMap(Put::value)
        : reads.get(key).map(KeyValue::value);
  }

  SortedMap<Bytes, Bytes> list(Keys keys) {
    requireRunning();
    SortedMap<Bytes, Bytes> values = new TreeMap<>();
    for (KeyValue entry : reads.list(keys)) {
      if (!writes.changes(entry.key())) {
        values.put(entry.key(), entry.value());
      }
    }
    writes.putsIn(keys).forEach(put -> values.put(put.key(), put.value().orElseThrow()));
    return values;
  }

  void prefetch(Collection<Bytes> keys) {
    requireRunning();
    reads.prefetch(keys);
  }

  void put(Bytes key, Put put) {
    requireRunning();
    Optional<Bytes> value = put.value();
    OptionalLong lease = put.lease();
    if (value.isEmpty() || lease.isEmpty()) {
      Bytes present = get(key).orElseThrow(() -> nothingToKeep(key));
      value = Optional.of(value.orElse(present));
      if (lease.isEmpty()) {
        lease = writes.putOf(key).map(Put::lease).orElse(lease);
      }
    }
    writes.put(new Put(key, value, lease, false));
  }

  private static RefusedException nothingToKeep(Bytes key) {
    return new RefusedException(
        ErrorCode.KEY_NOT_FOUND, key + " does not exist, so a put cannot keep its value or lease");
  }

  void delete(Keys keys) {
    requireRunning();
    writes.delete(keys);
  }

  void require(Compare condition) {
    requireRunning();
    required.add(condition);
  }

  /** Adds an action that runs if this run is known to be committed. */
  void onCommit(Runnable action) {
    afterCommit.add(action);
  }

  void committed() {
    afterCommit.forEach(Runnable::run);
  }

  private void requireRunning() {
    if (ended) {
      throw new IllegalStateException("the transaction has ended: use it only inside its function");
    }
  }

  ReadSet reads() {
    return reads;
  }

  WriteSet writes() {
    return writes;
  }

  List<Compare> required() {
    return required;
  }

  /** Returns the keys that were both read and written. Two such runs cannot both commit. */
  Set<Bytes> contested() {
    return reads.seen().entries().keySet().stream()
        .filter(writes::changes)
        .collect(Collectors.toSet());
  }

  /** Returns the keys that were read, as the commit at a revision has left them. */
  KnownKeys afterCommit(long revision) {
    KnownKeys before = reads.seen();
    Map<Bytes, Optional<KeyValue>> after = new HashMap<>(before.entries());
    after.replaceAll(
        (key, old) ->
            writes.changes(key)
                ? writes.putOf(key).map(put -> stored(put, before, revision))
                : old);
    return new KnownKeys(revision, after);
  }

  private static KeyValue stored(Put put, KnownKeys before, long revision) {
    Optional<KeyValue> old = before.entry(put.key());
    return new KeyValue(
        put.key(),
        put.value().orElseThrow(),
        old.map(KeyValue::createRevision).orElse(revision),
        revision,
        old.map(KeyValue::version).orElse(0L) + 1,
        put.lease().orElse(old.map(KeyValue::lease).orElse(0L)));
  }
}

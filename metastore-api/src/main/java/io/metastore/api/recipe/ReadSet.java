package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.Compare;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Operation;
import io.metastore.api.Range;
import io.metastore.api.RangeResult;
import io.metastore.api.Txn;
import io.metastore.api.TxnResult;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The reads of one run of a transaction, all at one revision, and the conditions under which their
 * results are still current. All keys are whole keys. Not thread-safe.
 *
 * <p>A list of {@code q/} at revision 9 that finds {@code q/a} and {@code q/b} gives three
 * conditions. One says that no key in {@code q/} is newer than revision 9, which notices a key that
 * enters or changes. It cannot notice a key that leaves, so each key has a condition of its own.
 */
final class ReadSet {
  /** Default limit of a server for the conditions or the operations of one request. */
  static final int OPERATIONS_MAX = 128;

  private final Metastore store;
  private final Collection<Bytes> expected;
  // Also has keys that were fetched, but that the function has not seen.
  private final Map<Bytes, Optional<KeyValue>> fetched;
  private final Map<Bytes, Optional<KeyValue>> seen = new HashMap<>();
  private final Set<Bytes> singleKeys = new LinkedHashSet<>();
  private final Set<Keys> ranges = new LinkedHashSet<>();
  // 0 until the first read has chosen it.
  private long revision;
  private @Nullable MetastoreException failure;

  /**
   * Begins the reads of a run.
   *
   * @param expected keys that the first request fetches too, because the last run has read them
   */
  ReadSet(Metastore store, KnownKeys known, Collection<Bytes> expected) {
    this.store = store;
    this.expected = expected;
    fetched = new HashMap<>(known.entries());
    revision = known.revision();
  }

  Optional<KeyValue> get(Bytes key) {
    prefetch(List.of(key));
    Optional<KeyValue> entry = Objects.requireNonNull(fetched.get(key));
    singleKeys.add(key);
    seen.put(key, entry);
    return entry;
  }

  List<KeyValue> list(Keys keys) {
    List<KeyValue> entries = range(keys).entries();
    ranges.add(keys);
    for (KeyValue entry : entries) {
      fetched.put(entry.key(), Optional.of(entry));
      seen.put(entry.key(), Optional.of(entry));
    }
    return entries;
  }

  void prefetch(Collection<Bytes> keys) {
    if (fetched.keySet().containsAll(keys)) {
      return;
    }
    Set<Bytes> wanted = new LinkedHashSet<>(keys);
    wanted.addAll(expected);
    wanted.removeIf(fetched::containsKey);
    List<Bytes> missing = List.copyOf(wanted);
    for (int from = 0; from < missing.size(); from += OPERATIONS_MAX) {
      fetch(missing.subList(from, Math.min(from + OPERATIONS_MAX, missing.size())));
    }
  }

  private void fetch(List<Bytes> keys) {
    if (keys.size() == 1) {
      fetched.put(keys.getFirst(), range(Keys.one(keys.getFirst())).first());
      return;
    }
    TxnResult reads =
        read(
            form -> {
              List<Operation> each =
                  keys.stream().<Operation>map(key -> form.keys(Keys.one(key))).toList();
              return store.txn(Txn.of(List.of(), each, List.of()));
            });
    revision = revision == 0 ? reads.revision() : revision;
    fetched.putAll(KnownKeys.of(revision, keys, reads).entries());
  }

  private RangeResult range(Keys keys) {
    RangeResult result = read(form -> store.range(form.keys(keys)));
    revision = revision == 0 ? result.revision() : revision;
    return result;
  }

  /** Sends a request, which gets the form of its ranges. Remembers a failure. */
  private <R> R read(Function<Range, R> request) {
    Range linearizable = Range.of(Keys.all()).at(revision);
    try {
      if (revision != 0) {
        try {
          // The past is the same on all members, so the member need not ask the leader.
          return request.apply(linearizable.serializable());
        } catch (RefusedException e) {
          // A member that lags does not have the revision yet. A linearizable read waits for it.
          if (e.code() != ErrorCode.FUTURE_REV) {
            throw e;
          }
        }
      }
      return request.apply(linearizable);
    } catch (MetastoreException e) {
      failure = e;
      throw e;
    }
  }

  /** Throws the failure of a read, which the function may have caught. */
  void requireComplete() {
    if (failure != null) {
      throw failure;
    }
  }

  boolean hasFailed() {
    return failure != null;
  }

  /** Returns what the function has seen, by a get or in a list. */
  KnownKeys seen() {
    return new KnownKeys(revision, seen);
  }

  /** Returns the keys of the gets. */
  List<Bytes> singleKeys() {
    return List.copyOf(singleKeys);
  }

  /** Returns conditions that all hold only if each read would have the same result again. */
  List<Compare> unchanged() {
    List<Compare> conditions = new ArrayList<>();
    ranges.forEach(keys -> conditions.add(Compare.modRevision(keys).lessThan(revision + 1)));
    seen.forEach(
        (key, entry) ->
            conditions.add(
                Compare.modRevision(Keys.one(key))
                    .equalTo(entry.map(KeyValue::modRevision).orElse(0L))));
    return conditions;
  }
}

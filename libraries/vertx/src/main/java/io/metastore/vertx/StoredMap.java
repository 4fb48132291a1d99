package io.metastore.vertx;

import io.metastore.api.Bytes;
import io.metastore.api.Compare;
import io.metastore.api.Delete;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Operation;
import io.metastore.api.Put;
import io.metastore.api.Range;
import io.metastore.api.Txn;
import io.metastore.api.TxnResult;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.host.LastingLog;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One map in the store. Keys and values are passed as the bytes of {@link ValueCodec}, and returned
 * as objects. Methods block, and each is atomic. Thread-safe.
 *
 * <p>An entry with a time to live has a lease of its own. The call that replaces or removes the
 * entry revokes that lease, so that empty leases do not pile up.
 */
final class StoredMap<K, V> implements MapEntries<V> {
  /** TTL of an entry that never expires. */
  static final long FOREVER = 0;

  private static final System.Logger LOG = LastingLog.of(StoredMap.class);

  private final Metastore store;

  /** Creates the map with this name in a folder of {@link KeyLayout}. */
  StoredMap(Metastore store, String folder, String name) {
    this.store = store.namespace(prefix(folder, name));
  }

  static String prefix(String folder, String name) {
    return folder + KeyLayout.escape(name) + "/";
  }

  @Override
  public Optional<V> get(Bytes key) {
    return store.get(key).map(this::value);
  }

  /**
   * Returns the key of an entry. Releases up to 0.8.0 have stored the fields of JSON in the given
   * order, and such an entry stays where it is.
   */
  Bytes locate(Bytes given, Bytes sorted) {
    return given.equals(sorted) || entry(given).isPresent() ? given : sorted;
  }

  Optional<KeyValue> entry(Bytes key) {
    return store.get(key);
  }

  @Override
  public void set(Bytes key, Bytes value, long ttlSeconds) {
    write(key, value, ttlSeconds);
  }

  /** Writes an entry. Returns the former one, whose class this node need not have. */
  Optional<KeyValue> put(Bytes key, Bytes value, long ttlSeconds) {
    return previous(write(key, value, ttlSeconds));
  }

  @Override
  public Optional<V> putIfAbsent(Bytes key, Bytes value, long ttlSeconds) {
    return previous(write(key, value, ttlSeconds, Compare.missing(key))).map(this::value);
  }

  @Override
  public Optional<V> replace(Bytes key, Bytes value, long ttlSeconds) {
    return previous(write(key, value, ttlSeconds, Compare.exists(key))).map(this::value);
  }

  @Override
  public boolean replaceIfPresent(Bytes key, Bytes expected, Bytes value, long ttlSeconds) {
    for (var same = unchanged(key, expected); same.isPresent(); same = unchanged(key, expected)) {
      if (write(key, value, ttlSeconds, same.get()).succeeded()) {
        return true;
      }
    }
    return false;
  }

  @Override
  public Optional<V> remove(Bytes key) {
    return previous(change(key, Delete.of(key))).map(this::value);
  }

  @Override
  public boolean removeIfPresent(Bytes key, Bytes expected) {
    for (var same = unchanged(key, expected); same.isPresent(); same = unchanged(key, expected)) {
      if (change(key, Delete.of(key), same.get()).succeeded()) {
        return true;
      }
    }
    return false;
  }

  /** Returns a condition that holds until the entry changes; empty if it has another value. */
  private Optional<Compare> unchanged(Bytes key, Bytes expected) {
    return entry(key)
        .filter(entry -> areEqual(entry.value(), expected))
        .map(entry -> Compare.modRevision(Keys.one(key)).equalTo(entry.modRevision()));
  }

  /** Equal objects can have different bytes, such as JSON objects with another order of fields. */
  static boolean areEqual(Bytes value, Bytes other) {
    return value.equals(other)
        || Objects.deepEquals(ValueCodec.decode(value), ValueCodec.decode(other));
  }

  long clear() {
    return store.delete(Delete.of(Keys.all())).deleted();
  }

  int size() {
    return Math.toIntExact(store.range(Range.of(Keys.all()).countOnly()).count());
  }

  Set<K> keys() {
    return store.stream(Range.of(Keys.all()).keysOnly())
        .map(this::key)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** Reads the entries that were created up to a revision; all entries for revision 0. */
  Map<K, V> entries(long createdMax) {
    Map<K, V> entries = new LinkedHashMap<>();
    store.stream(Range.of(Keys.all()))
        .filter(entry -> createdMax == 0 || entry.createRevision() <= createdMax)
        .forEach(entry -> entries.put(key(entry), value(entry)));
    return entries;
  }

  TxnResult write(Bytes key, Bytes value, long ttlSeconds, Compare... conditions) {
    long lease = ttlSeconds == FOREVER ? 0 : store.grantLease(0, Duration.ofSeconds(ttlSeconds));
    TxnResult result;
    try {
      result = change(key, Put.of(key, value).withLease(lease), conditions);
    } catch (RefusedException | UnavailableException e) {
      // Not after an unknown outcome: the entry may be on the lease then.
      revoke(lease);
      throw e;
    }
    if (!result.succeeded()) {
      revoke(lease);
    }
    return result;
  }

  /** Changes an entry if the conditions hold. The first result is the entry before the change. */
  TxnResult change(Bytes key, Operation change, Compare... conditions) {
    TxnResult result =
        store.txn(Txn.when(conditions).then(Range.of(key), change).otherwise(Range.of(key)));
    if (result.succeeded()) {
      previous(result).ifPresent(entry -> revoke(entry.lease()));
    }
    return result;
  }

  private static Optional<KeyValue> previous(TxnResult result) {
    return result.range(0).first();
  }

  private void revoke(long lease) {
    try {
      if (lease != 0) {
        store.revokeLease(lease);
      }
    } catch (MetastoreException e) {
      // The caller needs the outcome of its own change.
      LOG.log(System.Logger.Level.DEBUG, "an empty lease stays until its TTL has passed", e);
    }
  }

  // The program has chosen the type of the map's keys.
  @SuppressWarnings("unchecked")
  private K key(KeyValue entry) {
    return (K) ValueCodec.decode(entry.key());
  }

  // The program has chosen the type of the map's values.
  @SuppressWarnings("unchecked")
  V decode(Bytes value) {
    return (V) ValueCodec.decode(value);
  }

  V value(KeyValue entry) {
    return decode(entry.value());
  }
}

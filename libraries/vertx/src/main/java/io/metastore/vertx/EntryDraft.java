package io.metastore.vertx;

import io.metastore.api.Bytes;
import io.metastore.api.Compare;
import io.metastore.api.Delete;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One entry of a map, which several calls change in memory before one write stores the result. The
 * stored entry is read only if a call needs it. The write then requires that it is unchanged. All
 * calls must have the same key. Not thread-safe.
 */
final class EntryDraft<V> implements MapEntries<V> {
  private final StoredMap<?, V> map;
  private @Nullable Bytes present;
  private long presentTtlSeconds;
  private boolean changed;
  // Empty until the stored entry is read.
  private Compare[] conditions = {};

  EntryDraft(StoredMap<?, V> map) {
    this.map = map;
  }

  /** Stores the result. Returns false, without an effect, if another write came first. */
  boolean commit(Bytes key) {
    if (!changed) {
      return true;
    }
    return present != null
        ? map.write(key, present, presentTtlSeconds, conditions).succeeded()
        : map.change(key, Delete.of(key), conditions).succeeded();
  }

  private Optional<Bytes> read(Bytes key) {
    if (!changed && conditions.length == 0) {
      Optional<KeyValue> stored = map.entry(key);
      long revision = stored.map(KeyValue::modRevision).orElse(0L);
      conditions = new Compare[] {Compare.modRevision(Keys.one(key)).equalTo(revision)};
      present = stored.map(KeyValue::value).orElse(null);
    }
    return Optional.ofNullable(present);
  }

  @Override
  public Optional<V> get(Bytes key) {
    return read(key).map(map::decode);
  }

  @Override
  public void set(Bytes key, Bytes value, long ttlSeconds) {
    present = value;
    presentTtlSeconds = ttlSeconds;
    changed = true;
  }

  @Override
  public Optional<V> putIfAbsent(Bytes key, Bytes value, long ttlSeconds) {
    Optional<Bytes> former = read(key);
    if (former.isEmpty()) {
      set(key, value, ttlSeconds);
    }
    return former.map(map::decode);
  }

  @Override
  public Optional<V> replace(Bytes key, Bytes value, long ttlSeconds) {
    Optional<Bytes> former = read(key);
    if (former.isPresent()) {
      set(key, value, ttlSeconds);
    }
    return former.map(map::decode);
  }

  @Override
  public boolean replaceIfPresent(Bytes key, Bytes expected, Bytes value, long ttlSeconds) {
    boolean matches = has(key, expected);
    if (matches) {
      set(key, value, ttlSeconds);
    }
    return matches;
  }

  @Override
  public Optional<V> remove(Bytes key) {
    Optional<Bytes> former = read(key);
    delete();
    return former.map(map::decode);
  }

  @Override
  public boolean removeIfPresent(Bytes key, Bytes expected) {
    boolean matches = has(key, expected);
    if (matches) {
      delete();
    }
    return matches;
  }

  private boolean has(Bytes key, Bytes expected) {
    return read(key).filter(value -> StoredMap.areEqual(value, expected)).isPresent();
  }

  private void delete() {
    changed |= present != null;
    present = null;
  }
}

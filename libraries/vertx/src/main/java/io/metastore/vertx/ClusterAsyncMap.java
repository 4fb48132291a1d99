package io.metastore.vertx;

import static io.metastore.vertx.StoredMap.FOREVER;
import static io.metastore.vertx.ValueCodec.encode;

import io.metastore.api.Bytes;
import io.vertx.core.Future;
import io.vertx.core.shareddata.AsyncMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Vert.x's asynchronous map. Arguments are encoded on the calling thread, so the caller may change
 * them as soon as a method has returned. Thread-safe.
 */
final class ClusterAsyncMap<K, V> implements AsyncMap<K, V> {
  /** A larger value has a write of its own, so that the store can refuse it. */
  private static final int BATCHED_BYTES_MAX = 256 << 10;

  private interface Change<V, T> {
    T apply(MapEntries<V> entries, Bytes key, Bytes value);
  }

  private final StoredMap<K, V> map;
  private final StoreCalls calls;
  private final CallOrder.Target whole;

  ClusterAsyncMap(StoredMap<K, V> map, StoreCalls calls, String name) {
    whole = new CallOrder.Target(KeyLayout.MAPS + name, null);
    this.map = map;
    this.calls = calls;
  }

  @Override
  public Future<@Nullable V> get(K key) {
    return orNull(onKey(key, /* writes= */ false, 0, MapEntries::get));
  }

  @Override
  public Future<Void> put(K key, V value) {
    return call(key, value, (m, k, v) -> set(m, k, v, FOREVER)).mapEmpty();
  }

  @Override
  public Future<Void> put(K key, V value, long ttlMillis) {
    return call(key, value, (m, k, v) -> set(m, k, v, seconds(ttlMillis))).mapEmpty();
  }

  @Override
  public Future<@Nullable V> putIfAbsent(K key, V value) {
    return orNull(call(key, value, (m, k, v) -> m.putIfAbsent(k, v, FOREVER)));
  }

  @Override
  public Future<@Nullable V> putIfAbsent(K key, V value, long ttlMillis) {
    return orNull(call(key, value, (m, k, v) -> m.putIfAbsent(k, v, seconds(ttlMillis))));
  }

  @Override
  public Future<@Nullable V> remove(K key) {
    return orNull(onKey(key, /* writes= */ true, 0, MapEntries::remove));
  }

  @Override
  public Future<Boolean> removeIfPresent(K key, V value) {
    return call(key, value, MapEntries::removeIfPresent);
  }

  @Override
  public Future<@Nullable V> replace(K key, V value) {
    return orNull(call(key, value, (m, k, v) -> m.replace(k, v, FOREVER)));
  }

  @Override
  public Future<@Nullable V> replace(K key, V value, long ttlMillis) {
    return orNull(call(key, value, (m, k, v) -> m.replace(k, v, seconds(ttlMillis))));
  }

  @Override
  public Future<Boolean> replaceIfPresent(K key, V oldValue, V newValue) {
    Bytes expected = encode(oldValue);
    return call(key, newValue, (m, k, v) -> m.replaceIfPresent(k, expected, v, FOREVER));
  }

  @Override
  public Future<Boolean> replaceIfPresent(K key, V oldValue, V newValue, long ttlMillis) {
    Bytes expected = encode(oldValue);
    return call(key, newValue, (m, k, v) -> m.replaceIfPresent(k, expected, v, seconds(ttlMillis)));
  }

  @Override
  public Future<Void> clear() {
    return calls.write(whole, map::clear).mapEmpty();
  }

  @Override
  public Future<Integer> size() {
    return calls.read(whole, map::size);
  }

  @Override
  public Future<Set<K>> keys() {
    return calls.read(whole, map::keys);
  }

  @Override
  public Future<List<V>> values() {
    return calls.read(whole, () -> new ArrayList<>(map.entries(0).values()));
  }

  @Override
  public Future<Map<K, V>> entries() {
    return calls.read(whole, () -> map.entries(0));
  }

  private <T> Future<T> call(K key, V value, Change<V, T> change) {
    Bytes v = encode(value);
    return onKey(key, /* writes= */ true, v.size(), (m, k) -> change.apply(m, k, v));
  }

  private <T> Future<T> onKey(
      K key, boolean writes, int valueBytes, BiFunction<MapEntries<V>, Bytes, T> action) {
    Bytes given = encode(key);
    Bytes sorted = ValueCodec.encodeKey(key);
    if (valueBytes <= BATCHED_BYTES_MAX && given.equals(sorted)) {
      return calls.batched(map, whole.name(), sorted, writes, m -> action.apply(m, sorted));
    }
    CallOrder.Target target = new CallOrder.Target(whole.name(), sorted);
    Callable<T> alone = () -> action.apply(map, map.locate(given, sorted));
    return writes ? calls.write(target, alone) : calls.read(target, alone);
  }

  private Bytes set(MapEntries<V> entries, Bytes key, Bytes value, long ttlSeconds) {
    entries.set(key, value, ttlSeconds);
    return value;
  }

  // The function of Future.map may return null, which its signature does not say to NullAway.
  @SuppressWarnings("NullAway")
  private Future<@Nullable V> orNull(Future<Optional<V>> result) {
    return result.map(value -> value.orElse(null));
  }

  private static long seconds(long ttlMillis) {
    if (ttlMillis <= 0) {
      throw new IllegalArgumentException("ttl must be positive: " + ttlMillis + " ms");
    }
    return Math.ceilDiv(ttlMillis, TimeUnit.SECONDS.toMillis(1));
  }
}

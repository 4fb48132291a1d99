package io.metastore.vertx;

import static io.metastore.vertx.ValueCodec.encode;

import io.metastore.api.Bytes;
import io.vertx.core.Context;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Vert.x's synchronous map. Its methods wait for the store, and so refuse to run on an event loop.
 * Its views are copies that cannot be changed. Thread-safe.
 */
final class ClusterSyncMap<K, V> extends AbstractMap<K, V> {
  private final StoredMap<K, V> map;
  private final LongSupplier createdMax;

  /**
   * Creates a map.
   *
   * @param createdMax revision after which new entries are left out of the views; 0 for none
   */
  ClusterSyncMap(StoredMap<K, V> map, LongSupplier createdMax) {
    this.map = map;
    this.createdMax = createdMax;
  }

  private StoredMap<K, V> blocking() {
    if (Context.isOnEventLoopThread()) {
      throw new IllegalStateException(
          "a synchronous map would block this event loop: use executeBlocking, or an AsyncMap");
    }
    return map;
  }

  private Bytes locate(Object key) {
    return blocking().locate(encode(key), ValueCodec.encodeKey(key));
  }

  @Override
  public @Nullable V get(Object key) {
    return blocking().get(locate(key)).orElse(null);
  }

  @Override
  public boolean containsKey(Object key) {
    return get(key) != null;
  }

  @Override
  public @Nullable V put(K key, V value) {
    return blocking()
        .put(locate(key), encode(value), StoredMap.FOREVER)
        .map(map::value)
        .orElse(null);
  }

  @Override
  public @Nullable V putIfAbsent(K key, V value) {
    return blocking().putIfAbsent(locate(key), encode(value), StoredMap.FOREVER).orElse(null);
  }

  @Override
  public @Nullable V remove(Object key) {
    return blocking().remove(locate(key)).orElse(null);
  }

  @Override
  public void clear() {
    blocking().clear();
  }

  @Override
  public int size() {
    return blocking().size();
  }

  @Override
  public Set<Entry<K, V>> entrySet() {
    return Collections.unmodifiableMap(blocking().entries(createdMax.getAsLong())).entrySet();
  }
}

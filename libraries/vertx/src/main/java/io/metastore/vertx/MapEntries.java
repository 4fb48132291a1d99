package io.metastore.vertx;

import io.metastore.api.Bytes;
import java.util.Optional;

/** The calls on one key of a map, in the store or in a draft. They return the former value. */
interface MapEntries<V> {
  Optional<V> get(Bytes key);

  /** Does not decode the former value, whose class this node need not have. */
  void set(Bytes key, Bytes value, long ttlSeconds);

  Optional<V> putIfAbsent(Bytes key, Bytes value, long ttlSeconds);

  Optional<V> replace(Bytes key, Bytes value, long ttlSeconds);

  boolean replaceIfPresent(Bytes key, Bytes expected, Bytes value, long ttlSeconds);

  Optional<V> remove(Bytes key);

  boolean removeIfPresent(Bytes key, Bytes expected);
}

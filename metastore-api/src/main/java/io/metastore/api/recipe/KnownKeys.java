package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.api.TxnResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Some keys as they were at one revision. A run of a transaction that begins with them reads at
 * that revision, and needs no request for these keys.
 *
 * @param revision 0 if no revision is chosen yet
 * @param entries by their whole keys; empty for a key that did not exist
 */
record KnownKeys(long revision, Map<Bytes, Optional<KeyValue>> entries) {
  static final KnownKeys NONE = new KnownKeys(0, Map.of());

  /**
   * Returns the keys that a transaction has read one by one, with its results in the same order.
   */
  static KnownKeys of(long revision, List<Bytes> keys, TxnResult reads) {
    Map<Bytes, Optional<KeyValue>> entries = new HashMap<>();
    for (int i = 0; i < keys.size(); i++) {
      entries.put(keys.get(i), reads.range(i).first());
    }
    return new KnownKeys(revision, entries);
  }

  /** Returns the entry of a key; empty if the key is unknown, or did not exist. */
  Optional<KeyValue> entry(Bytes key) {
    return entries.getOrDefault(key, Optional.empty());
  }
}

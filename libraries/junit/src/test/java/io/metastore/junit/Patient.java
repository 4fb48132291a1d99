package io.metastore.junit;

import io.metastore.api.Metastore;
import io.metastore.testkit.Await;

/**
 * Calls that are repeated until they succeed. The election timeout of a {@link TestStore} is short,
 * so a busy machine may cause an election at any time.
 */
final class Patient {
  private Patient() {}

  /** Puts a key, perhaps more than once. */
  static void put(Metastore store, String key, String value) {
    var _ = Await.answer("put " + key, () -> store.put(key, value));
  }

  /** Returns the value of a key that exists. */
  static String get(Metastore store, String key) {
    return Await.answer("get " + key, () -> store.get(key)).orElseThrow().valueText();
  }
}

package io.metastore.api;

import java.util.Arrays;

/** Selection of keys for a request: one key, or a range. Immutable. */
public sealed interface Keys {
  /**
   * Selection of one key.
   *
   * @param key the key, not empty
   */
  record One(Bytes key) implements Keys {}

  /**
   * Range of keys with an upper bound.
   *
   * @param from the first key, included
   * @param to the upper bound, excluded; greater than the smallest possible key, which is one zero
   *     byte
   */
  record Between(Bytes from, Bytes to) implements Keys {
    private static final Bytes SMALLEST = Bytes.copyOf(new byte[] {0});

    /**
     * Checks the upper bound: in etcd's messages an empty end, or a single zero byte, has another
     * meaning.
     *
     * @throws IllegalArgumentException if no key can be below the upper bound
     */
    public Between {
      if (to.compareTo(SMALLEST) <= 0) {
        throw new IllegalArgumentException(
            "the range is empty, because no key sorts before its end: " + to);
      }
    }
  }

  /**
   * Range of keys without an upper bound.
   *
   * @param from the first key, included; empty for every key
   */
  record From(Bytes from) implements Keys {}

  /** Selects one key. */
  static Keys one(Bytes key) {
    return new One(key);
  }

  /** Selects one key. */
  static Keys one(String key) {
    return new One(Bytes.of(key));
  }

  /**
   * Selects the keys that begin with these bytes. An empty prefix selects every key for reads and
   * watches. A {@link Delete} and a {@link KeyPermission} refuse it, and need {@link #all()}.
   */
  static Keys prefix(Bytes prefix) {
    byte[] end = prefix.toByteArray();
    for (int i = end.length - 1; i >= 0; i--) {
      if (end[i] != (byte) 0xff) {
        byte[] next = Arrays.copyOf(end, i + 1);
        next[i]++;
        return new Between(prefix, Bytes.copyOf(next));
      }
    }
    return new From(prefix);
  }

  /** Selects the keys that begin with this text; see {@link #prefix(Bytes)}. */
  static Keys prefix(String prefix) {
    return prefix(Bytes.of(prefix));
  }

  /** Selects the keys from {@code from}, included, to {@code to}, excluded. */
  static Keys between(String from, String to) {
    return new Between(Bytes.of(from), Bytes.of(to));
  }

  /** Selects every key. */
  static Keys all() {
    // The smallest possible key, so that it differs from an empty prefix.
    return new From(Between.SMALLEST);
  }
}

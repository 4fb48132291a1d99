package io.metastore.support.model;

/**
 * Keys that a command applies to, given by a first key and an end as in etcd's requests.
 *
 * @param key the first key
 * @param end empty for the first key only, {@code "\0"} for all keys from the first on, else the
 *     first key after the interval
 */
public record KeyInterval(String key, String end) {
  /** End of an interval that has no upper bound. */
  public static final String NO_END = "\0";

  /** Returns a single key. */
  public static KeyInterval of(String key) {
    return new KeyInterval(key, "");
  }

  /** Returns all keys. */
  public static KeyInterval all() {
    return new KeyInterval(NO_END, NO_END);
  }

  /** Returns whether a key is in the interval. */
  public boolean contains(String candidate) {
    return end.equals(NO_END) ? candidate.compareTo(key) >= 0 : containsLiterally(candidate);
  }

  /**
   * Does the same with {@link #NO_END} as an ordinary key, as etcd's check of transactions does.
   */
  boolean containsLiterally(String candidate) {
    return end.isEmpty()
        ? candidate.equals(key)
        : candidate.compareTo(key) >= 0 && candidate.compareTo(end) < 0;
  }
}

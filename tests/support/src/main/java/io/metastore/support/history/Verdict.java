package io.metastore.support.history;

/** Result of a check of a history. */
public sealed interface Verdict {
  /** Result for a history with an order that explains all outcomes. */
  record Linearizable() implements Verdict {}

  /**
   * Result for a history without such an order.
   *
   * @param key the first key without an order
   * @param explanation the longest order that was found, and the operations that cannot follow it
   */
  record Violation(String key, String explanation) implements Verdict {}

  /**
   * Result of a search that was given up because it took too long.
   *
   * @param key the key whose search was given up
   * @param steps the number of steps until then
   */
  record Undecided(String key, long steps) implements Verdict {}
}

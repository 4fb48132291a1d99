package io.metastore.raft.divergence;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Rule by which a member finds out whether it or another one is wrong: a value is right if more
 * than half of all voters have it.
 *
 * @param voters number of voters, with this member if it is one
 * @param voter true if this member is a voter
 */
record Majority(int voters, boolean voter) {
  /**
   * Value of other members that opposes this member's, which has no majority.
   *
   * @param right true if a majority has the other value; false if no value has one
   */
  record Opposition<T>(T value, boolean right) {}

  /**
   * Compares a value with those of the other voters that have answered.
   *
   * @return empty if all are equal, or a majority has this member's value
   */
  <T> Optional<Opposition<T>> against(T own, List<T> others) {
    Map<T, Integer> counts = new HashMap<>();
    others.forEach(other -> counts.merge(other, 1, Integer::sum));
    int agreeing = counts.getOrDefault(own, 0) + (voter ? 1 : 0);
    return counts.entrySet().stream()
        .filter(other -> !other.getKey().equals(own) && !isMajority(agreeing))
        // The most frequent one; two of them cannot both have a majority.
        .max(Map.Entry.comparingByValue())
        .map(other -> new Opposition<>(other.getKey(), isMajority(other.getValue())));
  }

  /** Returns the number of voters without this member. */
  int others() {
    return voter ? voters - 1 : voters;
  }

  private boolean isMajority(int count) {
    return 2 * count > voters;
  }
}

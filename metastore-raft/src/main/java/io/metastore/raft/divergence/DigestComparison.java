package io.metastore.raft.divergence;

import io.metastore.core.digest.DigestWindow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Comparison of a member's digests with those of the voters.
 *
 * <pre>
 *   window       12  13  14      voters: 3
 *   this member   a   b   c
 *   second        a   b   x      12: equal      13: equal, the third has not finished it
 *   third         a       x      14: two of three agree on x, so this member's store is wrong
 * </pre>
 *
 * @param place returns the place of one of this member's windows in the history
 */
record DigestComparison(Majority majority, Function<DigestWindow, String> place) {
  /**
   * Returns the first window that shows this member's store to be wrong, else the first in which no
   * majority agrees.
   *
   * @param own digests of this member
   * @param others digests of the other voters that have answered
   */
  Optional<Divergence> compare(List<DigestWindow> own, List<List<DigestWindow>> others) {
    Map<Long, List<DigestWindow>> byNumber = new HashMap<>();
    for (List<DigestWindow> windows : others) {
      for (DigestWindow window : windows) {
        byNumber.computeIfAbsent(window.number(), number -> new ArrayList<>()).add(window);
      }
    }
    Optional<Divergence> undecided = Optional.empty();
    for (DigestWindow window : own) {
      Optional<Divergence> found =
          majority
              .against(window, byNumber.getOrDefault(window.number(), List.of()))
              .map(
                  other ->
                      new Divergence(
                          place.apply(window), window.differences(other.value()), other.right()));
      if (found.filter(Divergence::wrongHere).isPresent()) {
        return found;
      }
      undecided = undecided.or(() -> found);
    }
    return undecided;
  }
}

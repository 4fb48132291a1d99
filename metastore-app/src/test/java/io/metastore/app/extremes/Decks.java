package io.metastore.app.extremes;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Source of choices that leaves none out for long. Each kind of choice is a shuffled deck, which is
 * dealt to its end before it is shuffled again. Used by one thread.
 */
final class Decks {
  private final Random random;
  private final Map<String, List<Integer>> undealt = new HashMap<>();

  Decks(long seed) {
    random = new Random(new SplittableRandom(seed).nextLong());
  }

  /**
   * Deals the next card of a deck. If the deck's name contains an earlier choice, all pairs of the
   * two choices occur.
   */
  <T> T deal(String deck, List<T> cards) {
    List<Integer> left = undealt.computeIfAbsent(deck, name -> new ArrayList<>());
    if (left.isEmpty()) {
      IntStream.range(0, cards.size()).forEach(left::add);
      Collections.shuffle(left, random);
    }
    return cards.get(left.removeLast());
  }

  boolean either(String deck) {
    return deal(deck, List.of(false, true));
  }
}

package io.metastore.raft.explorer;

import java.util.List;
import java.util.SplittableRandom;

/** Random numbers for one purpose of a schedule. For one thread. */
final class Dice {
  private final SplittableRandom random;

  Dice(long seed, String purpose) {
    // Mixed first, or the next seed would repeat the numbers of the next point.
    random = new SplittableRandom(new SplittableRandom(seed).nextLong() ^ purpose.hashCode());
  }

  boolean chance(double probability) {
    return random.nextDouble() < probability;
  }

  /** Returns a number between two positive ones; each order of magnitude is equally likely. */
  long between(long min, long max) {
    return Math.round(min * Math.pow((double) max / min, random.nextDouble()));
  }

  <T> T oneOf(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}

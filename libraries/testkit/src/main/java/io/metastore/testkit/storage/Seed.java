package io.metastore.testkit.storage;

import java.util.Random;

/**
 * Source of the seeds of random tests.
 *
 * <p>Each test always has the same seed, so that the same code gets the same result on every
 * machine. {@code -Dmetastore.seed=N} sets another seed, to try other cases or to repeat a run.
 */
public final class Seed {
  private static final String PROPERTY = "metastore.seed";

  private Seed() {}

  /** Returns a generator for a test, and prints the test's name with the seed. */
  public static Random random(String test) {
    long seed = of(test);
    System.out.println(test + ": seed " + seed + ", repeat with -D" + PROPERTY + "=" + seed);
    return new Random(seed);
  }

  /** Returns the seed of a test, from 0 to 2^32 - 1 unless the property sets it. Prints nothing. */
  public static long of(String test) {
    return Long.getLong(PROPERTY, test.hashCode() & 0xFFFF_FFFFL);
  }
}

package io.metastore.raft.paths;

import java.util.function.IntPredicate;

/** Record of the paths that one copy of the classes has entered, by their numbers. */
public final class Entered implements IntPredicate {
  // Not atomic, which would add steps to the simulation. It is read after the members have ended.
  private static final boolean[] PATHS = new boolean[1 << 10];

  /** Called by the marked classes. */
  public static void mark(int path) {
    PATHS[path] = true;
  }

  @Override
  public boolean test(int path) {
    return PATHS[path];
  }
}

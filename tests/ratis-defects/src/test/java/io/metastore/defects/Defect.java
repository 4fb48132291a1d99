package io.metastore.defects;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.Callable;

/** Verdict of a reproduction. */
final class Defect {
  /** All that can go with a defect that has no workaround. */
  static final String ENTRY = "its entry in this module's README";

  private Defect() {}

  /** Fails if a defect has not shown. */
  static void shown(boolean shown, String workaround) {
    assertTrue(shown, "Ratis has corrected this: " + workaround + " can go");
  }

  /** Fails if a defect does not show before the deadline. */
  static void shownSoon(Callable<Boolean> shown, String workaround) throws Exception {
    shown(Threads.holdsSoon(shown), workaround);
  }
}

package io.metastore.app;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Pace of clients that call while a test does something else. Without pauses they would take the
 * processors from the starts and the scripts that the test waits for. {@code
 * -Dmetastore.it.pace-millis=0} lets them call as fast as they can.
 */
public final class BackgroundLoad {
  private static final int PAUSE_MILLIS = Integer.getInteger("metastore.it.pace-millis", 100);

  private BackgroundLoad() {}

  /** Waits between two calls of a client. An interrupt ends the pause and stays set. */
  public static void pause() {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
  }
}

package io.metastore.s3;

import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/**
 * Takes the place of SLF4J's {@code LoggerFactory} in the relocated SDK, whose debug lines contain
 * session tokens. A failed request reaches the log as an exception of the target.
 */
public final class SilentLoggers {
  private SilentLoggers() {}

  /** Returns a logger that drops everything. */
  public static Logger getLogger(String name) {
    return NOPLogger.NOP_LOGGER;
  }

  /** Returns a logger that drops everything. */
  public static Logger getLogger(Class<?> type) {
    return NOPLogger.NOP_LOGGER;
  }
}

package io.metastore.app.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import io.metastore.app.account.SlowRequestLog;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.event.KeyValuePair;

/**
 * Limit for the number of warnings and errors of one kind per minute. Without it, a client could
 * fill the disk with log lines by repeating a request that fails. The next line of the kind
 * contains the number of suppressed lines.
 *
 * <p>Lines with the same message are of one kind. Messages of libraries often contain numbers, so
 * all lines of one library logger are of one kind. Thread-safe.
 */
final class RepetitionLimit extends Filter<ILoggingEvent> {
  /** Maximum number of lines of one kind in a window. */
  static final int LINES_MAX = 10;

  static final Duration WINDOW = Duration.ofMinutes(1);

  private static final class Kind {
    // All fields are guarded by lock.
    private long windowStartMillis;
    private int lines;
    private long suppressed;
  }

  private final Object lock = new Object();
  // Guarded by lock. Bounded by the number of loggers and of messages in MetaStore's sources.
  private final Map<String, Kind> kinds = new HashMap<>();

  RepetitionLimit() {}

  @Override
  public FilterReply decide(ILoggingEvent event) {
    // The log of slow requests has a limit of its own, which prefers large requests.
    if (!event.getLevel().isGreaterOrEqual(Level.WARN)
        || SlowRequestLog.class.getName().equals(event.getLoggerName())) {
      return FilterReply.NEUTRAL;
    }
    String logger = event.getLoggerName();
    String name = Logging.isOurs(logger) ? logger + ' ' + event.getMessage() : logger;
    long suppressed;
    synchronized (lock) {
      Kind kind = kinds.computeIfAbsent(name, unseen -> new Kind());
      long age = event.getTimeStamp() - kind.windowStartMillis;
      // The age is negative if the clock was set back.
      if (age < 0 || age >= WINDOW.toMillis()) {
        kind.windowStartMillis = event.getTimeStamp();
        kind.lines = 0;
      }
      if (kind.lines == LINES_MAX) {
        kind.suppressed++;
        return FilterReply.DENY;
      }
      kind.lines++;
      suppressed = kind.suppressed;
      kind.suppressed = 0;
    }
    if (suppressed > 0 && event instanceof LoggingEvent logged) {
      logged.addKeyValuePair(new KeyValuePair("suppressed", suppressed));
    }
    return FilterReply.NEUTRAL;
  }
}

package io.metastore.protocol.logging;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.CallerBoundaryAware;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Builder of a log line, in place of SLF4J's {@code atInfo()} and its like. Those came with SLF4J
 * 2, and a program that embeds MetaStore may have 1.7. With 1.7 the keys and values follow the
 * message as text, and so they do with the system property {@code metastore.log.inline}. Belongs to
 * one thread.
 */
public final class LogLine {
  private static final boolean FLUENT =
      !Boolean.getBoolean("metastore.log.inline")
          && Arrays.stream(Logger.class.getMethods())
              .anyMatch(one -> one.getName().equals("atLevel"));

  private record Pair(String key, @Nullable Object value, boolean logOnly) {}

  private final Logger logger;
  private final Level level;
  private final List<Pair> pairs = new ArrayList<>();
  private @Nullable Throwable cause;
  private boolean isEvent;

  private LogLine(Logger logger, Level level) {
    this.logger = logger;
    this.level = level;
  }

  /** Begins a line. */
  public static LogLine at(Logger logger, Level level) {
    return new LogLine(logger, level);
  }

  /** Begins a line at level DEBUG. */
  public static LogLine debug(Logger logger) {
    return at(logger, Level.DEBUG);
  }

  /** Begins a line at level INFO. */
  public static LogLine info(Logger logger) {
    return at(logger, Level.INFO);
  }

  /** Begins a line at level WARN. */
  public static LogLine warn(Logger logger) {
    return at(logger, Level.WARN);
  }

  /** Begins a line at level ERROR. */
  public static LogLine error(Logger logger) {
    return at(logger, Level.ERROR);
  }

  /** Adds a key and its value. */
  public LogLine addKeyValue(String key, @Nullable Object value) {
    pairs.add(new Pair(key, value, /* logOnly= */ false));
    return this;
  }

  /** Adds a value that may contain clients' keys or values. An event only refers to the log. */
  public LogLine addLogOnly(String key, @Nullable Object value) {
    pairs.add(new Pair(key, value, /* logOnly= */ true));
    return this;
  }

  /**
   * Also adds the line to its member's {@link EventLog}, whatever levels the log has enabled. Every
   * user of the cluster can read it there.
   */
  public LogLine asEvent() {
    isEvent = true;
    return this;
  }

  /** Sets the exception whose stack trace belongs to the line. */
  public LogLine setCause(@Nullable Throwable thrown) {
    cause = thrown;
    return this;
  }

  /**
   * Writes the line, if its level is enabled.
   *
   * @param message text with a {@code {}} for each argument
   */
  public void log(String message, @Nullable Object... arguments) {
    EventLog events = isEvent ? EventLog.current() : null;
    if (events != null) {
      events.add(level, MessageFormatter.arrayFormat(message, arguments).getMessage(), details());
    }
    if (FLUENT) {
      logFluently(message, arguments);
    } else {
      logAsText(message, arguments);
    }
  }

  private Map<String, String> details() {
    Map<String, String> details = new LinkedHashMap<>();
    for (Pair pair : pairs) {
      details.put(pair.key(), pair.logOnly() ? "(in the log)" : String.valueOf(pair.value()));
    }
    details.remove("name"); // that of the member, which has the event
    return details;
  }

  // The JVM resolves the types of SLF4J 2 only when this method runs.
  private void logFluently(String message, @Nullable Object[] arguments) {
    LoggingEventBuilder event = logger.atLevel(level);
    if (event instanceof CallerBoundaryAware aware) {
      aware.setCallerBoundary(LogLine.class.getName());
    }
    for (Pair pair : pairs) {
      event = event.addKeyValue(pair.key(), pair.value());
    }
    event.setCause(cause).log(message, arguments);
  }

  private void logAsText(String message, @Nullable Object[] arguments) {
    StringBuilder text =
        new StringBuilder(MessageFormatter.arrayFormat(message, arguments).getMessage());
    pairs.forEach(pair -> text.append(' ').append(pair.key()).append('=').append(pair.value()));
    switch (level) {
      case TRACE -> logger.trace(text.toString(), cause);
      case DEBUG -> logger.debug(text.toString(), cause);
      case INFO -> logger.info(text.toString(), cause);
      case WARN -> logger.warn(text.toString(), cause);
      case ERROR -> logger.error(text.toString(), cause);
    }
  }
}

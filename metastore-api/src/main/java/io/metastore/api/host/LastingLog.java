package io.metastore.api.host;

import java.text.MessageFormat;
import java.util.ResourceBundle;
import org.jspecify.annotations.Nullable;

/**
 * System logger whose warnings also appear while the JVM ends. By default, system loggers write to
 * {@code java.util.logging}, which removes its handlers in a shutdown hook of its own. A program's
 * hooks run at the same time, so their warnings would be lost. Such warnings go to standard error
 * too. Thread-safe.
 */
public final class LastingLog implements System.Logger {
  private final System.Logger log;

  private LastingLog(System.Logger log) {
    this.log = log;
  }

  /** Returns the logger with the name of a class. */
  public static System.Logger of(Class<?> type) {
    return new LastingLog(System.getLogger(type.getName()));
  }

  @Override
  public String getName() {
    return log.getName();
  }

  @Override
  public boolean isLoggable(Level level) {
    return log.isLoggable(level);
  }

  @Override
  public void log(
      Level level, @Nullable ResourceBundle bundle, String message, @Nullable Throwable thrown) {
    log.log(level, bundle, message, thrown);
    if (mayBeLost(level)) {
      print(level, thrown == null ? message : message + ": " + thrown);
    }
  }

  @Override
  public void log(
      Level level, @Nullable ResourceBundle bundle, String format, Object @Nullable ... values) {
    log.log(level, bundle, format, values);
    if (mayBeLost(level)) {
      print(
          level,
          values == null || values.length == 0 ? format : MessageFormat.format(format, values));
    }
  }

  /** Asked after the line is logged, because the JVM may begin to end between the two steps. */
  private static boolean mayBeLost(Level level) {
    return level.getSeverity() >= Level.WARNING.getSeverity()
        && isJvmEnding()
        && "java.logging"
            .equals(System.LoggerFinder.getLoggerFinder().getClass().getModule().getName());
  }

  private static boolean isJvmEnding() {
    try {
      // Java has no other way to ask. Until the JVM ends, the current thread is no hook.
      Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
      return false;
    } catch (IllegalStateException ending) {
      return true;
    }
  }

  private void print(Level level, String message) {
    System.err.println(level.getName() + " " + getName() + ": " + message);
  }
}

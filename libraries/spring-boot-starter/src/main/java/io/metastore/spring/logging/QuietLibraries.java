package io.metastore.spring.logging;

import java.util.Map;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationListener;

/**
 * Default level of gRPC and Netty inside MetaStore. They warn with stack traces about errors of
 * clients; MetaStore logs what matters of that itself.
 *
 * <p>This listener has no order, so it runs after Boot has configured the log.
 */
final class QuietLibraries implements ApplicationListener<ApplicationEnvironmentPreparedEvent> {
  private static final String RELOCATED = "io.metastore.embedded.shaded.";

  private static final Map<String, LogLevel> DEFAULTS =
      Map.of(
          RELOCATED + "io.grpc", LogLevel.ERROR,
          RELOCATED + "io.netty", LogLevel.ERROR);

  @Override
  public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
    // Boot's pattern leaves out the keys and values of a line, which hold all its facts.
    System.getProperties().putIfAbsent("metastore.log.inline", "true");
    apply(LoggingSystem.get(event.getSpringApplication().getClassLoader()));
  }

  /** Sets the default, unless a property or a file of the logging library has set a level. */
  static void apply(LoggingSystem logging) {
    DEFAULTS.forEach(
        (logger, level) -> {
          LoggerConfiguration present = logging.getLoggerConfiguration(logger);
          if (present == null || present.getConfiguredLevel() == null) {
            logging.setLogLevel(logger, level);
          }
        });
  }
}

package io.metastore.app.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.Layout;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import io.metastore.app.config.value.LogFormat;
import io.metastore.app.config.value.LogLevel;
import io.metastore.app.config.value.LogRotation;
import io.metastore.core.task.TaskScope;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** Configuration of the log of the process. */
public final class Logging {
  private static final String OURS = "io.metastore";
  private static final String RATIS = "org.apache.ratis";
  private static final String RATIS_LOG = RATIS + ".server.raftlog.RaftLog";

  /**
   * Logger of a warning on machines without a network card, such as containers. Netty then uses
   * random ids, which is no problem.
   */
  private static final String NETTY_MACHINE_ID = "io.netty.util.internal.MacAddressUtil";

  /** Logger for exceptions that end a thread. Only threads of libraries end in this way. */
  private static final String UNCAUGHT = "uncaught";

  private Logging() {}

  /** Returns true for loggers of MetaStore's classes, false for those of libraries. */
  static boolean isOurs(String logger) {
    return logger.startsWith(OURS);
  }

  /** Returns a line of the JSON log with the reason why the process ends. Needs no started log. */
  public static String fatalJson(String reason) {
    return JsonLayout.fatal(reason, new Throwable().getStackTrace()[1]);
  }

  /**
   * Configures the log, including uncaught exceptions.
   *
   * @param outputs {@code stderr}, {@code stdout} and paths of files, to which the log is appended
   * @param rotation the rules for these files; null to let them grow
   * @throws IOException if a file cannot be written; the log is then unchanged
   */
  public static void start(
      LogLevel level, LogFormat format, List<String> outputs, @Nullable LogRotation rotation)
      throws IOException {
    OutputStream[] streams = new OutputStream[outputs.size()];
    for (int i = 0; i < streams.length; i++) {
      streams[i] =
          switch (outputs.get(i)) {
            case "stderr" -> ProcessOutput.err();
            case "stdout" -> ProcessOutput.out();
            default -> open(Path.of(outputs.get(i)), rotation);
          };
    }
    start(level, format, streams);
  }

  /** The stream and its scope are never closed, because the log ends with the process. */
  private static OutputStream open(Path file, @Nullable LogRotation rotation) throws IOException {
    OutputStream standard = ProcessOutput.at(file).orElse(null);
    if (standard != null) {
      return standard;
    }
    if (rotation == null || (Files.exists(file) && !Files.isRegularFile(file))) {
      return RotatingFile.append(file);
    }
    RotatingFile rotating = new RotatingFile(file, rotation, InstantSource.system());
    // A platform thread, because a compression takes seconds. The next start repeats an unfinished
    // one.
    TaskScope.open("log").forkPlatformRetrying("rotation", rotating::run);
    return rotating;
  }

  private static void start(LogLevel level, LogFormat format, OutputStream... outputs) {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      context.reset();
      configure(context, level, format, outputs);
    }
    // gRPC, Guava and the JDK log through java.util.logging.
    SLF4JBridgeHandler.removeHandlersForRootLogger();
    SLF4JBridgeHandler.install();
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, thrown) ->
            LoggerFactory.getLogger(UNCAUGHT)
                .atError()
                .addKeyValue("thread", thread.getName())
                .setCause(thrown)
                .log("thread ended by an exception"));
  }

  static void configure(
      LoggerContext context, LogLevel level, LogFormat format, OutputStream... outputs) {
    Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    root.setLevel(level == LogLevel.ERROR ? Level.ERROR : Level.WARN);
    for (OutputStream out : outputs) {
      root.addAppender(appender(context, level, format, out));
    }
    // gRPC logs errors of clients as warnings with a stack trace.
    context.getLogger("io.grpc").setLevel(Level.ERROR);
    context.getLogger(NETTY_MACHINE_ID).setLevel(Level.ERROR);
    // Ratis logs repeated warnings with stack traces about failed members and leader changes.
    // MetaStore logs these events itself.
    context.getLogger(RATIS).setLevel(level == LogLevel.DEBUG ? Level.WARN : Level.ERROR);
    // Ratis logs each failed write to the Raft log. MetaStore logs the reason once when it stops.
    context.getLogger(RATIS_LOG).setLevel(level == LogLevel.DEBUG ? Level.WARN : Level.OFF);
    context
        .getLogger(OURS)
        .setLevel(
            switch (level) {
              case DEBUG -> Level.DEBUG;
              case INFO -> Level.INFO;
              case WARN -> Level.WARN;
              case ERROR -> Level.ERROR;
            });
  }

  private static Appender<ILoggingEvent> appender(
      LoggerContext context, LogLevel level, LogFormat format, OutputStream out) {
    boolean traced = level == LogLevel.DEBUG;
    Layout<ILoggingEvent> layout =
        switch (format) {
          case CONSOLE -> new ConsoleLayout(traced);
          case JSON -> new JsonLayout(traced);
        };
    layout.setContext(context);
    layout.start();
    LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
    encoder.setContext(context);
    encoder.setCharset(StandardCharsets.UTF_8);
    encoder.setLayout(layout);
    encoder.start();
    OutputStreamAppender<ILoggingEvent> appender = new OutputStreamAppender<>();
    appender.setContext(context);
    appender.setEncoder(encoder);
    appender.setOutputStream(new NeverClosed(out));
    appender.addFilter(new ExpectedRefusals());
    appender.addFilter(new RepetitionLimit());
    appender.start();
    return appender;
  }

  /** Wrapper that keeps standard error open when the appender closes it. */
  private static final class NeverClosed extends FilterOutputStream {
    NeverClosed(OutputStream out) {
      super(out);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      out.write(bytes, offset, length);
    }

    @Override
    public void close() throws IOException {
      flush();
    }
  }
}

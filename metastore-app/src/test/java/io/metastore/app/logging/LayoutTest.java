package io.metastore.app.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import io.metastore.app.config.value.LogFormat;
import io.metastore.app.config.value.LogLevel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.Logger;

final class LayoutTest {
  private static final String TIME = "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z";

  private final LoggerContext context = new LoggerContext();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  @AfterEach
  void stop() {
    context.stop();
  }

  private Logger logger(LogLevel level, LogFormat format, String name) {
    context.setMDCAdapter(new LogbackMDCAdapter()); // SLF4J sets it in its own context only
    Logging.configure(context, level, format, out);
    return context.getLogger(name);
  }

  private String lines() {
    return out.toString(StandardCharsets.UTF_8);
  }

  @Test
  void consoleLineHasKeysAndQuotesWhereNeeded() {
    logger(LogLevel.INFO, LogFormat.CONSOLE, "io.metastore.x")
        .atInfo()
        .addKeyValue("name", "a")
        .addKeyValue("why", "two words")
        .log("it happened");
    assertTrue(lines().matches(TIME + " INFO  it happened name=a why=\"two words\"\n"), lines());
  }

  @Test
  void jsonLineIsOneObjectWithEtcdsKeys() {
    logger(LogLevel.INFO, LogFormat.JSON, "io.metastore.x")
        .atError()
        .addKeyValue("count", 3)
        .addKeyValue("text", "a\"b\nc")
        .setCause(new IllegalStateException("broken"))
        .log("it \u0001 happened");
    assertTrue(
        lines()
            .matches(
                "\\{\"level\":\"error\",\"ts\":\""
                    + TIME
                    + "\",\"logger\":\"io\\.metastore\\.x\","
                    + "\"caller\":\"logging/LayoutTest\\.java:\\d+\",\"msg\":\"it \\\\u0001 happened\","
                    + "\"count\":3,\"text\":\"a\\\\\"b\\\\nc\",\"error\":\"broken\","
                    + "\"stacktrace\":\".*\"\\}\n"),
        lines());
    assertEquals(1, lines().lines().count());
  }

  @Test
  void librariesAreSilentBelowWarn() {
    logger(LogLevel.DEBUG, LogFormat.CONSOLE, "io.grpc.netty").info("not to be seen");
    assertEquals("", lines());
    context.getLogger("io.metastore.raft").debug("to be seen");
    assertTrue(lines().contains("to be seen"));
  }

  @Test
  void ofRatisOnlyErrorsAreToldUnlessAllIs() {
    logger(LogLevel.INFO, LogFormat.CONSOLE, "org.apache.ratis.grpc").warn("follower failed");
    assertEquals("", lines());
    context.getLogger("org.apache.ratis.server").error("to be seen");
    assertTrue(lines().contains("to be seen"));
    logger(LogLevel.DEBUG, LogFormat.CONSOLE, "org.apache.ratis.grpc").warn("follower failed");
    assertTrue(lines().contains("follower failed"));
  }

  @Test
  void requestToAStoppingMemberIsNoError() throws ReflectiveOperationException {
    // Only the adapter may import Ratis.
    Object refusal =
        Class.forName("org.apache.ratis.protocol.exceptions.ServerNotReadyException")
            .getConstructor(String.class)
            .newInstance("CLOSING");
    logger(LogLevel.INFO, LogFormat.CONSOLE, "org.apache.ratis.server")
        .error("Failed appendEntries", (Throwable) refusal);
    assertEquals("", lines());
  }

  @Test
  void levelIsKept() {
    Logger logger = logger(LogLevel.ERROR, LogFormat.CONSOLE, "io.metastore.x");
    logger.warn("not to be seen");
    logger.error("to be seen");
    assertEquals(1, lines().lines().count());
  }

  private static IOException brokenConnection() {
    return new IOException("connection failed", new SocketException("Broken pipe"));
  }

  @ParameterizedTest
  @EnumSource
  void exceptionOfALibraryIsInTheLineAtEveryLevel(LogLevel level) {
    for (LogFormat format : LogFormat.values()) {
      for (String library : List.of("io.netty.channel", "org.apache.ratis.server", "io.grpc.x")) {
        logger(level, format, library).error("flushing\n\tfailed", brokenConnection());
        assertEquals(1, lines().lines().count(), lines());
        assertTrue(
            lines().contains("java.io.IOException: connection failed, caused by ")
                && lines().contains("java.net.SocketException: Broken pipe")
                && lines().contains("LayoutTest.brokenConnection"),
            lines());
        // With the level debug, the line has all frames.
        assertEquals(level == LogLevel.DEBUG, lines().contains(" < "), lines());
        out.reset();
        context.reset();
      }
    }
  }

  @Test
  void onlyAnErrorOfOursHasAStackTrace() {
    Logger ours = logger(LogLevel.INFO, LogFormat.CONSOLE, "io.metastore.x");
    ours.warn("tried again", brokenConnection());
    assertTrue(lines().matches(TIME + " WARN  tried again because=.* at=.*\n"), lines());
    ours.error("defect", brokenConnection());
    assertTrue(lines().contains("\n\tat "), lines());
  }

  @Test
  void repeatedWarningIsSuppressedAndCounted() {
    context.setMDCAdapter(new LogbackMDCAdapter());
    Logging.configure(context, LogLevel.INFO, LogFormat.CONSOLE, out);
    ch.qos.logback.classic.Logger netty = context.getLogger("io.netty.channel");
    Instant start = Instant.parse("2026-01-01T00:00:00Z");
    for (int i = 0; i < 1000; i++) {
      warn(netty, "connection " + i + " broke", start.plusMillis(i));
    }
    assertEquals(RepetitionLimit.LINES_MAX, lines().lines().count(), lines());
    warn(netty, "connection broke", start.plus(RepetitionLimit.WINDOW));
    assertTrue(lines().endsWith(" suppressed=990\n"), lines());
    // Each kind of line has a limit of its own.
    warn(context.getLogger("io.metastore.x"), "member is slow", start.plusMillis(1));
    assertTrue(lines().endsWith(" member is slow\n"), lines());
  }

  private static void warn(ch.qos.logback.classic.Logger logger, String message, Instant at) {
    LoggingEvent event = new LoggingEvent("test", logger, Level.WARN, message, null, null);
    event.setInstant(at);
    logger.callAppenders(event);
  }

  @Test
  void everyOutputGetsEveryLine() {
    ByteArrayOutputStream second = new ByteArrayOutputStream();
    context.setMDCAdapter(new LogbackMDCAdapter());
    Logging.configure(context, LogLevel.INFO, LogFormat.CONSOLE, out, second);
    context.getLogger("io.metastore.x").warn("once");
    assertTrue(lines().matches(TIME + " WARN  once\n"), lines());
    assertEquals(lines(), second.toString(StandardCharsets.UTF_8));
  }

  @ParameterizedTest
  @EnumSource(LogFormat.class)
  void invisibleCharactersAreEscapedInEveryPartOfALine(LogFormat format) {
    String text = "a\u202e\u2066\u200b\ufeff" + Character.toString(0xe0041) + "b";
    logger(LogLevel.INFO, format, "io.metastore.x")
        .atError()
        .addKeyValue("user", text)
        .setCause(new IllegalStateException(text + "\033"))
        .log(text);
    assertTrue(
        lines().chars().allMatch(c -> c == '\n' || c == '\t' || (c >= ' ' && c < 127)), lines());
    assertTrue(lines().contains("a\\u202e\\u2066\\u200b\\ufeff\\udb40\\udc41b"), lines());
  }
}

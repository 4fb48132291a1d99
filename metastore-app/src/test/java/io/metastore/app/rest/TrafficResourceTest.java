package io.metastore.app.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.metastore.app.account.SlowRequestLog;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Callers over HTTP in the report and in the log. Requests are repeated, as a report forgets. */
final class TrafficResourceTest {
  private static final String FORWARDED = "x-forwarded-for";

  @TempDir Path folder;

  @Test
  void clientsBehindAProxyAreToldApart() throws Exception {
    Logger logger = (Logger) LoggerFactory.getLogger(SlowRequestLog.class);
    ListAppender<ILoggingEvent> events = new ListAppender<>();
    events.list = new CopyOnWriteArrayList<>();
    events.start();
    logger.setLevel(Level.WARN);
    logger.addAppender(events);
    try (var server = new RestServer(folder, Map.of("warning-apply-duration", List.of("1ns")))) {
      for (String row :
          List.of(
              "rest via[^}]*'call':'(Put|Txn)','key':'a'",
              "json via[^}]*'call':'Range','key':'b'")) {
        Await.until(row, () -> Pattern.compile(row).matcher(reportAfterCalls(server)).find());
      }
      Await.until(
          "a slow request is logged",
          () ->
              !reportAfterCalls(server).isEmpty()
                  && events.list.stream()
                      .anyMatch(line -> line.getKeyValuePairs().toString().contains(" via ")));
      assertEquals(400, server.send("GET", "/top?by=colour").status());
    } finally {
      logger.detachAppender(events);
      logger.setLevel(null);
    }
  }

  private static String reportAfterCalls(RestServer server) {
    try {
      server.sendText("PUT", "/kv/a", "value", FORWARDED, "rest");
      server.sendText("POST", "/v3/kv/range", "{\"key\":\"Yg==\"}", FORWARDED, "json");
      return server.send("GET", "/top").text().replace('"', '\'');
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

package io.metastore.client;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.metastore.testkit.Await;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** Warnings of all clients in this JVM, from now until this is closed. */
final class Warnings implements AutoCloseable {
  private final Logger log = (Logger) LoggerFactory.getLogger("io.metastore.client");
  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

  Warnings() {
    // The clients add lines while the test reads them.
    lines.list = new CopyOnWriteArrayList<>();
    lines.start();
    log.addAppender(lines);
  }

  /** Waits for a line that has a text in one of its values, and returns its message. */
  String await(String value) {
    Await.until("the log has " + value, () -> find(value).isPresent());
    return find(value).orElseThrow();
  }

  private Optional<String> find(String value) {
    return lines.list.stream()
        .filter(line -> String.valueOf(line.getKeyValuePairs()).contains(value))
        .map(ILoggingEvent::getMessage)
        .findFirst();
  }

  @Override
  public void close() {
    log.detachAppender(lines);
  }
}

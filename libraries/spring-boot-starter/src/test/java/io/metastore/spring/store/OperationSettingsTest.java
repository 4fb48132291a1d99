package io.metastore.spring.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.metastore.api.Metastore;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

@Tag("long")
final class OperationSettingsTest {
  @Test
  void anEmptyTargetOfBackupsGetsAWarning() {
    String target = "metastore.embedded.archive.target";
    StandardEnvironment environment = new StandardEnvironment();
    environment
        .getPropertySources()
        .addFirst(new MapPropertySource("test", Map.of(target, "${UNSET_TARGET:}")));
    Logger log = (Logger) LoggerFactory.getLogger(OperationSettings.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    log.addAppender(lines);
    log.setLevel(Level.WARN);
    try {
      assertEquals(
          List.of(),
          OperationSettings.apply(Metastore.inMemory(), environment).options().backups());
    } finally {
      log.detachAppender(lines);
      log.setLevel(null);
    }
    assertEquals(
        List.of(target + " is empty, so these backups are off"),
        lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList());
  }
}

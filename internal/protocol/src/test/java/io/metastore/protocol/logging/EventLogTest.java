package io.metastore.protocol.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;

class EventLogTest {
  private final EventLog events = EventLog.of(Path.of("a"));

  private static LogLine line() {
    return LogLine.info(NOPLogger.NOP_LOGGER);
  }

  private List<EventLog.Event> all() {
    return events.newest(Integer.MAX_VALUE);
  }

  @Test
  void onlyEventsOfTheMembersThreadsAreKeptAndWithoutWhatIsForTheLog() {
    line().asEvent().log("of another thread");
    EventLog.runFor(
        events,
        () -> {
          line().log("no event");
          line()
              .asEvent()
              .addKeyValue("name", "a")
              .addKeyValue("disk", "log")
              .addLogOnly("because", "key top-secret")
              .log("damage in {}", "store");
        });

    assertNull(EventLog.current());
    assertEquals(List.of("damage in store"), all().stream().map(EventLog.Event::text).toList());
    assertEquals(Map.of("disk", "log", "because", "(in the log)"), all().getFirst().details());
  }

  @Test
  void repetitionsDisplaceOnlyTheirOwnKind() {
    EventLog.runFor(
        events,
        () -> {
          line().asEvent().log("no snapshot saved");
          for (int term = 1; term <= 2 * EventLog.EVENTS_MAX; term++) {
            line().asEvent().addKeyValue("term", term).log("leader elected");
          }
        });

    assertEquals(EventLog.EVENTS_MAX, all().size());
    assertEquals(EventLog.EVENTS_MAX + 1, events.dropped());
    assertEquals("no snapshot saved", all().getFirst().text());
    assertEquals(Map.of("term", "502"), all().get(1).details());
    assertEquals(Map.of("term", "1000"), events.newest(1).getFirst().details());
  }

  @Test
  void differentAndLongTextsAreBoundedToo() {
    String wide = "😀".repeat(EventLog.CHARS_MAX);
    EventLog.runFor(
        events,
        () -> {
          for (int i = 0; i <= EventLog.EVENTS_MAX; i++) {
            line().asEvent().addKeyValue("path", wide + "x").log("text " + i);
          }
        });

    assertEquals("text 1", all().getFirst().text());
    assertEquals(Map.of("path", wide + "..."), all().getLast().details());
  }

  @Test
  void aMemberThatAnotherMembersThreadStartsHasItsOwnList() {
    EventLog.runFor(
        events,
        () -> {
          assertSame(events, EventLog.of(Path.of("a")));
          assertNotSame(events, EventLog.of(Path.of("b")));
        });
  }
}

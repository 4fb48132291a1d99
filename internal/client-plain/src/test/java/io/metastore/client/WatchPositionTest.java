package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.core.message.Event;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.message.WatchResponse;
import org.junit.jupiter.api.Test;

/** Tests of the revision at which a watch continues. */
final class WatchPositionTest {
  private static final long INTERVAL = WatchPosition.PROGRESS_INTERVAL.toNanos();

  private final WatchPosition position = new WatchPosition(5);

  private static ResponseHeader at(long revision) {
    return ResponseHeader.newBuilder().setRevision(revision).build();
  }

  @Test
  void progressCountsAfterAnIntervalWithoutEvents() {
    position.progress(at(10), 0);
    position.progress(at(10), 1);
    assertEquals(5, position.startRevision());
    Event overtaken = Event.newBuilder().setKv(KeyValue.newBuilder().setModRevision(7)).build();
    position.advance(WatchResponse.newBuilder().addEvents(overtaken).build());
    position.progress(at(20), INTERVAL);
    assertEquals(8, position.startRevision());
    position.progress(at(30), 2 * INTERVAL);
    assertEquals(21, position.startRevision());
  }

  @Test
  void eventCorrectsTheProgressThatHasOvertakenIt() {
    position.advance(WatchResponse.newBuilder().setHeader(at(10)).build());
    Event overtaken = Event.newBuilder().setKv(KeyValue.newBuilder().setModRevision(7)).build();
    position.advance(WatchResponse.newBuilder().addEvents(overtaken).build());
    assertEquals(8, position.startRevision());
  }

  @Test
  void progressOfALaggingMemberRepeatsNoEvents() {
    position.advance(WatchResponse.newBuilder().setHeader(at(2)).build());
    assertEquals(5, position.startRevision());
  }
}

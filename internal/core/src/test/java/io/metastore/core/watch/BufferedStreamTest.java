package io.metastore.core.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.core.message.Event;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.WatchResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests of a stream whose hub is not running. The test makes the calls of the hub's tasks itself,
 * in the order that it needs.
 */
final class BufferedStreamTest {
  private static final List<Event> EVENTS = List.of(Event.getDefaultInstance());

  @TempDir Path directory;
  private WatchedStore store;
  private WatchHub hub;
  private Client client;
  private BufferedStream stream;
  private Watcher watch;

  @BeforeEach
  void open() throws Exception {
    store = new WatchedStore(directory, WatchedStore.options());
    store.put("a", "");
    hub = WatchHub.open(store, WatchedStore::header, WatchedStore.options(), MemoryBudget.ofHeap());
    client = new Client(hub);
    client.request(Client.key("a").setStartRevision(2));
    HubMessage.SyncRequested arrived = (HubMessage.SyncRequested) hub.mailbox().take();
    watch = arrived.watch();
    stream = watch.stream();
    stream.drain();
    assertTrue(client.next().getCreated());
    client.stop();
  }

  @AfterEach
  void close() {
    store.close();
  }

  private CatchUpResult offer(long from, long through) {
    return stream.offerHistory(watch, from, through, EVENTS, 1000);
  }

  /** Makes the stream stuck, as if its client had taken nothing for a long time. */
  private List<Watcher> getStuck() {
    List<Watcher> unsynced = new ArrayList<>();
    stream.checkStuck(1, unsynced);
    return unsynced;
  }

  @Test
  void anOfferIsRefusedAfterTheEventsBeforeItWereDropped() {
    assertEquals(CatchUpResult.ADVANCED, offer(2, 5));
    getStuck();
    assertEquals(2, stream.positionOf(watch));
    assertEquals(CatchUpResult.MOVED, offer(6, 9));
    assertEquals(
        CatchUpResult.MOVED,
        stream.offerHistory(watch, 6, 9, List.of(), 0),
        "an offer without events is refused too");
    assertEquals(2, stream.positionOf(watch));
  }

  @Test
  void aStuckStreamGetsNoEventsUntilItsClientContinues() throws Exception {
    assertEquals(CatchUpResult.ADVANCED, offer(2, 5));
    getStuck();
    assertEquals(0, hub.statistics().waitingBytes());
    assertEquals(CatchUpResult.GONE, offer(2, 5));
    assertEquals(Watcher.State.PARKED, watch.state);
    client.go();
    stream.drain();
    HubMessage message = hub.mailbox().take();
    while (!(message instanceof HubMessage.Resumed)) {
      message = hub.mailbox().take();
    }
    assertEquals(List.of(watch), stream.resume());
    assertEquals(CatchUpResult.ADVANCED, offer(2, 5));
  }

  @Test
  void aSyncedWatchGoesBackToItsFirstDroppedEvent() {
    assertTrue(stream.sync(watch, 1, List.of(), 0));
    assertTrue(stream.offerLive(watch, 2, 4, EVENTS, 1000));
    assertTrue(stream.offerLive(watch, 5, 6, EVENTS, 1000));
    assertEquals(List.of(watch), getStuck());
    assertFalse(stream.offerLive(watch, 7, 7, EVENTS, 1000));
    assertEquals(List.of(watch), stream.resume());
    assertEquals(2, stream.positionOf(watch));
  }

  @Test
  void noNoticeOfProgressIsOlderThanTheCreationOfAWatch() throws Exception {
    client.go();
    client.request(Client.key("b").setProgressNotify(true));
    Watcher later = ((HubMessage.SyncRequested) hub.mailbox().take()).watch();
    assertTrue(stream.sync(later, 1, List.of(), 0));
    stream.reportProgressOfQuiet(1);
    stream.reportProgressOfQuiet(2);
    stream.drain();
    assertEquals(2, client.next().getHeader().getRevision(), "created at");
    assertEquals(List.of(2L), revisionsOfNotices());
  }

  @Test
  void noNoticeOfProgressIsOlderThanTheHistoryThatAWatchHasRead() {
    client.go();
    assertEquals(CatchUpResult.ADVANCED, stream.offerHistory(watch, 2, 5, List.of(), 0));
    assertTrue(stream.sync(watch, 3, List.of(), 0));
    for (long position = 3; position <= 6; position++) {
      stream.reportProgressOfAll(position);
    }
    stream.drain();
    assertEquals(List.of(5L, 6L), revisionsOfNotices());
  }

  private List<Long> revisionsOfNotices() {
    return client.drain().stream().map(notice -> notice.getHeader().getRevision()).toList();
  }

  @Test
  void noticesOfProgressAreDroppedWithTheEventsBeforeThem() {
    assertTrue(stream.sync(watch, 1, List.of(), 0));
    assertTrue(stream.offerLive(watch, 2, 4, EVENTS, 1000));
    client.take(1);
    stream.reportProgressOfAll(4);
    client.stop();
    getStuck();
    client.go();
    stream.drain();
    assertEquals(0, client.unread());
    assertEquals(List.of(watch), stream.resume());
    assertEquals(CatchUpResult.ADVANCED, offer(2, 4));
    stream.reportProgressOfAll(4);
    stream.drain();
    WatchResponse events = client.next();
    assertEquals(1, events.getEventsCount());
    assertEquals(0, client.unread(), "a lagging watcher gets no notice of progress");
  }

  @Test
  void aHandoverWaitsForALaggingWatch() {
    client.go();
    stream.handOverAt(4, false);
    stream.drain();
    assertEquals(Optional.empty(), client.ended());
    assertTrue(stream.sync(watch, 4, List.of(), 0));
    stream.handOverAt(4, false);
    stream.drain();
    assertEquals(List.of(4L), revisionsOfNotices());
    assertEquals(Optional.of(ErrorCode.STOPPED), client.ended());
  }

  @Test
  void aHandoverSendsNoticesOnlyToWatchesThatWouldResumeTooEarly() throws Exception {
    client.go();
    client.request(Client.key("from now").setWatchId(7));
    client.request(Client.key("from later").setWatchId(8).setStartRevision(9));
    for (int i = 0; i < 2; i++) {
      Watcher added = ((HubMessage.SyncRequested) hub.mailbox().take()).watch();
      assertTrue(stream.sync(added, 2, List.of(), 0));
    }
    assertTrue(stream.sync(watch, 2, List.of(), 0));
    Event event = Event.newBuilder().setKv(KeyValue.newBuilder().setModRevision(4)).build();
    assertTrue(stream.offerLive(watch, 3, 4, List.of(event), 1000));
    stream.handOverAt(4, false);
    stream.drain();
    assertEquals(
        List.of("0 has 1 at 4", "7 has 0 at 4"),
        client.drain().stream()
            .filter(sent -> !sent.getCreated())
            .map(
                sent ->
                    "%d has %d at %d"
                        .formatted(
                            sent.getWatchId(),
                            sent.getEventsCount(),
                            sent.getHeader().getRevision()))
            .toList());
    assertEquals(Optional.of(ErrorCode.STOPPED), client.ended());
  }

  @Test
  void aSilentHandoverWaitsUntilNoWatchNeedsAnUnaskedNotice() throws Exception {
    client.go();
    client.request(Client.key("notified").setWatchId(7).setProgressNotify(true));
    Watcher notified = ((HubMessage.SyncRequested) hub.mailbox().take()).watch();
    assertTrue(stream.sync(notified, 2, List.of(), 0));
    assertTrue(stream.sync(watch, 2, List.of(), 0));
    stream.handOverAt(3, true);
    stream.drain();
    assertTrue(client.next().getCreated());
    assertEquals(0, client.unread());
    assertEquals(Optional.empty(), client.ended());

    Event event = Event.newBuilder().setKv(KeyValue.newBuilder().setModRevision(4)).build();
    assertTrue(stream.offerLive(watch, 4, 4, List.of(event), 1000));
    stream.handOverAt(4, true);
    stream.drain();
    assertEquals(1, client.next().getEventsCount());
    assertEquals(7, client.next().getWatchId());
    assertEquals(0, client.unread());
    assertEquals(Optional.of(ErrorCode.STOPPED), client.ended());
  }

  @Test
  void aHandoverIsDroppedWithTheEventsBeforeIt() {
    assertTrue(stream.sync(watch, 1, List.of(), 0));
    assertTrue(stream.offerLive(watch, 2, 4, EVENTS, 1000));
    client.take(1);
    stream.handOverAt(4, false);
    client.stop();
    getStuck();
    client.go();
    stream.drain();
    assertEquals(Optional.empty(), client.ended());
  }

  @Test
  void beyondTheLimitOfAllStreamsOnlyAReadyClientGetsEvents() {
    hub.addWaitingBytes(Integer.MAX_VALUE);
    assertEquals(CatchUpResult.GONE, offer(2, 5));
    client.go();
    assertEquals(List.of(watch), stream.resume());
    assertEquals(CatchUpResult.ADVANCED, offer(2, 5));
  }

  @Test
  void theFirstEntryHasRoomWhateverItsSize() {
    assertEquals(
        CatchUpResult.ADVANCED, stream.offerHistory(watch, 2, 2, EVENTS, Integer.MAX_VALUE / 2));
    assertEquals(CatchUpResult.GONE, offer(3, 3));
    assertEquals(Watcher.State.PARKED, watch.state);
  }

  @Test
  void anEndedStreamIsResumableAtItsFirstUnsentEvents() {
    stream.offerHistory(watch, 2, 3, List.of(), 0);
    offer(4, 5);
    offer(6, 9);
    stream.end(ErrorCode.STOPPED);
    stream.drain();
    assertEquals(4, client.resumableAt);
  }
}

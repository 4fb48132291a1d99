package io.metastore.core.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.core.model.Answers;
import io.metastore.core.model.Messages;
import io.metastore.support.model.Command.Watch;
import io.metastore.support.model.KeyChange;
import io.metastore.support.model.KeyInterval;
import io.metastore.support.watch.EventHistory;
import io.metastore.support.watch.RecordedWatch;
import io.metastore.support.watch.RecordedWatch.Part;
import io.metastore.support.watch.RecordedWatch.Response;
import io.metastore.support.watch.WatchGuarantee;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Client with several watches. At random it stops, continues, or resumes on a new stream after the
 * last event that it received. It records the responses to its watches.
 */
final class RandomWatchClient {
  private static final int WATCHES_MAX = 6;

  /** Watch id in responses that concern all watches of a stream. */
  private static final long ALL = -1;

  /** Record of one watch, over all its streams. */
  private static final class Seen {
    final Watch asked;
    final WatchCreateRequest request;
    final List<Part> parts = new ArrayList<>();
    List<Response> responses = new ArrayList<>();
    long from;
    // The last revision that the watch has received completely.
    long complete;
    // The revision in the header of the last whole response.
    long claimed;

    Seen(Watch asked, WatchCreateRequest request) {
      this.asked = asked;
      this.request = request;
      this.from = asked.from();
      this.complete = asked.from() - 1;
    }

    void add(Response response) {
      responses.add(response);
      long newest =
          response.isBookmark() ? response.revision() : response.events().getLast().revision();
      complete = Math.max(complete, response.fragment() ? newest - 1 : newest);
    }

    /** Ends the present stream. The next one continues after the last complete revision. */
    void broken() {
      parts.add(new Part(from, responses));
      responses = new ArrayList<>();
      from = complete + 1;
    }

    RecordedWatch recorded() {
      List<Part> all = new ArrayList<>(parts);
      all.add(new Part(from, responses));
      return new RecordedWatch(asked, all);
    }
  }

  private final WatchedStore store;
  private final List<Seen> all = new ArrayList<>();
  private final Map<Long, Seen> open = new HashMap<>();
  private Client client;

  RandomWatchClient(WatchedStore store, Random random) {
    this.store = store;
    client = store.client();
    watch(random);
  }

  void act(Random random) {
    read();
    switch (random.nextInt(7)) {
      case 0 -> client.stop();
      case 1 -> client.take(1 + random.nextInt(3));
      case 2, 3 -> client.go();
      case 4 -> client.askForProgress();
      case 5 -> comeBack();
      default -> {
        if (all.size() < WATCHES_MAX) {
          watch(random);
        }
      }
    }
  }

  private void watch(Random random) {
    String key = "k" + random.nextInt(12);
    KeyInterval keys =
        switch (random.nextInt(3)) {
          case 0 -> KeyInterval.of(key);
          case 1 -> new KeyInterval(key, KeyInterval.NO_END);
          default -> new KeyInterval(key, key + "~");
        };
    int filter = random.nextInt(8);
    long now = store.state().revision();
    long start =
        switch (random.nextInt(4)) {
          case 0 -> 0;
          case 1 -> now + 1 + random.nextInt(20);
          default -> 1 + random.nextInt(Math.toIntExact(now));
        };
    Watch asked =
        new Watch(
            keys, start == 0 ? now + 1 : start, random.nextBoolean(), filter > 0, filter != 1);
    WatchCreateRequest.Builder request =
        Messages.of(asked).toBuilder()
            .setStartRevision(start)
            .setFragment(random.nextInt(3) == 0)
            .setProgressNotify(random.nextInt(3) == 0);
    Seen seen = new Seen(asked, request.build());
    create(seen, seen.request);
    all.add(seen);
  }

  private void create(Seen seen, WatchCreateRequest request) {
    client.go();
    client.request(request.toBuilder());
    WatchResponse response = client.next();
    while (!response.getCreated()) {
      see(response);
      response = client.next();
    }
    assertFalse(response.getCanceled());
    open.put(response.getWatchId(), seen);
  }

  /** Resumes every watch on a new stream, after the last revision that it received completely. */
  private void comeBack() {
    client.stream().close();
    open.clear();
    client = store.client();
    for (Seen seen : all) {
      seen.broken();
      create(seen, seen.request.toBuilder().setStartRevision(seen.from).build());
    }
  }

  private void read() {
    client.drain().forEach(this::see);
  }

  private void see(WatchResponse message) {
    assertFalse(message.getCanceled(), message::toString);
    List<KeyChange> events = message.getEventsList().stream().map(Answers::event).toList();
    Response response =
        new Response(message.getHeader().getRevision(), events, message.getFragment());
    if (message.getWatchId() == ALL) {
      open.values().forEach(seen -> seen.add(response));
      return;
    }
    Seen seen = open.get(message.getWatchId());
    if (seen == null) {
      throw new AssertionError("a response for an unknown watch: " + message);
    }
    assertTrue(
        !response.isBookmark() || seen.request.getProgressNotify(),
        "a notice of progress without the option");
    assertTrue(
        events.stream().allMatch(event -> event.revision() <= response.revision()),
        "an event is newer than the header");
    assertTrue(
        events.stream().allMatch(event -> event.revision() > seen.claimed),
        "an earlier header has claimed the revision of an event");
    if (!message.getFragment()) {
      seen.claimed = response.revision();
    }
    seen.add(response);
  }

  /** Waits for the end of the history and checks every guarantee for every watch. */
  void finish(EventHistory history) {
    client.go();
    // A notice of progress means that all earlier events have arrived. A request that comes too
    // early is not answered.
    Eventually.is(
        () -> {
          client.askForProgress();
          read();
          return all.stream().allMatch(seen -> seen.complete >= history.revision());
        });
    for (Seen seen : all) {
      RecordedWatch recorded = seen.recorded();
      assertEquals(Map.of(), WatchGuarantee.broken(recorded, history), () -> "watch " + seen.asked);
    }
  }
}

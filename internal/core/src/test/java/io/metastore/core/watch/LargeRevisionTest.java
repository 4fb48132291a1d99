package io.metastore.core.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of a delete whose events, with their previous records, exceed the memory for events. */
final class LargeRevisionTest {
  private static final String VALUE = "v".repeat(512 << 10);
  private static final List<String> KEYS = IntStream.range(10, 50).mapToObj(i -> "k" + i).toList();

  private WatchedStore store;
  private Client client;

  @BeforeEach
  void fill(@TempDir Path directory) {
    WatchHubOptions options =
        new WatchHubOptions(Duration.ofHours(1), 2 << 20, 4 << 20, 4 << 20, Duration.ofMillis(20));
    store =
        new WatchedStore(directory, options, WatchedStore.memory(16 << 20), WatchLimits.DEFAULT);
    KEYS.forEach(key -> store.put(key, VALUE));
    client = store.client();
  }

  @AfterEach
  void close() {
    assertEquals(Optional.empty(), store.failure());
    store.close();
  }

  /** The hub gets the smaller delete from the apply thread, and reads the other from the store. */
  @ParameterizedTest
  @ValueSource(ints = {20, 40})
  void onlyTheWatcherWithLargeEventsGetsFragments(int keys) {
    Client other = store.client();
    other.create(Client.range("k", "l"));
    client.create(withPrevious());
    store.apply(WatchedStore.deleting("k", "k" + (10 + keys)));
    store.put("k-after", "v");

    assertEquals(KEYS.subList(0, keys), keysOfFragments(client.next()));
    assertEquals(List.of("k-after"), keys(client.next()));
    WatchResponse whole = other.next();
    assertFalse(whole.getFragment());
    assertEquals(KEYS.subList(0, keys), keys(whole).subList(0, keys));
  }

  @Test
  void anUnknownClientGetsFragmentsOnlyIfItAsks() {
    Client asking = store.client();
    asking.joinsFragments = false;
    asking.create(withPrevious().setFragment(true));
    client.joinsFragments = false;
    client.create(withPrevious());
    long deleted = store.apply(WatchedStore.deleting("k", "l"));

    WatchResponse end = client.next();
    assertTrue(end.getCanceled());
    assertEquals(deleted + 1, end.getCompactRevision());
    assertTrue(asking.next().getFragment());
  }

  /** A client that does not join fragments would lose the rest if its stream broke. */
  @Test
  void eventsOfOtherWatchersCauseNoFragments() {
    Client other = store.client();
    other.create(Client.range("k2", "k3").setPrevKv(true));
    client.create(Client.range("k1", "k2").setPrevKv(true));
    client.create(Client.range("k3", "k4").setPrevKv(true));
    store.apply(WatchedStore.deleting("k", "l"));
    for (Client receiver : List.of(other, client, client)) {
      WatchResponse whole = receiver.next();
      assertFalse(whole.getFragment());
      assertEquals(10, whole.getEventsCount());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/watch-", "/watch-catch-up", "/watch-send-large"})
  void damageEndsOnlyTheStreamThatNeedsTheRecord(String tasks) {
    Client other = store.client();
    other.create(Client.key("k10").setPrevKv(true));
    client.create(withPrevious());
    Eventually.is(() -> store.statistics().synced() == 2);
    store
        .disk()
        .damage(key -> key.contains("k11") && Thread.currentThread().getName().contains(tasks));

    long deleted = store.apply(WatchedStore.deleting("k", "l"));

    Eventually.is(() -> client.ended().isPresent() || store.failure().isPresent());
    assertEquals(Optional.of(ErrorCode.CORRUPT), client.ended());
    assertEquals(0, client.unread());
    assertTrue(client.resumableAt <= deleted);
    assertEquals(List.of("k10"), keys(other.next()));
    Eventually.is(() -> store.statistics().synced() == 1);
    long next = store.put("k10", "again");
    assertEquals(next, other.next().getEvents(0).getKv().getModRevision());
  }

  @Test
  void anEarlierRevisionComesWholeAndFirst() {
    long before = store.put("k-before", "v");
    store.apply(WatchedStore.deleting("k1", "l"));
    client.create(withPrevious().setStartRevision(before));

    WatchResponse first = client.next();
    assertFalse(first.getFragment());
    assertEquals(List.of("k-before"), keys(first));
    assertEquals(KEYS, keysOfFragments(client.next()));
  }

  @Test
  void noOtherResponseComesBetweenFragments() {
    WatchResponse first = stopAfterFirstFragment();
    client.go();

    assertEquals(KEYS, keysOfFragments(first));
    assertTrue(client.next().getCreated());
  }

  @Test
  void aCancellationFollowsTheFragmentsAtOnce() {
    client.cancel(stopAfterFirstFragment().getWatchId());
    client.go();

    assertTrue(client.next().getCanceled());
    assertTrue(client.next().getCreated());
  }

  @Test
  void aCompactionEndsTheFragments() {
    stopAfterFirstFragment();
    long mark = store.put("a", "v");
    store.compact(mark);
    client.go();

    assertEquals(mark, client.next().getCompactRevision());
    assertTrue(client.next().getCreated());
  }

  /** Returns the first fragment. The response to another request waits behind the rest. */
  private WatchResponse stopAfterFirstFragment() {
    client.create(withPrevious());
    client.take(1);
    store.apply(WatchedStore.deleting("k", "l"));
    WatchResponse first = client.next();
    assertTrue(first.getFragment());
    client.request(Client.key("other"));
    return first;
  }

  private static WatchCreateRequest.Builder withPrevious() {
    return Client.range("k", "l").setPrevKv(true);
  }

  private List<String> keysOfFragments(WatchResponse first) {
    List<String> keys = new ArrayList<>();
    for (WatchResponse part = first; ; part = client.next()) {
      assertTrue(part.getSerializedSize() < 2 << 20, "a fragment is too large");
      part.getEventsList()
          .forEach(event -> assertEquals(VALUE.length(), event.getPrevKv().getValue().size()));
      keys.addAll(keys(part));
      if (!part.getFragment()) {
        return keys;
      }
    }
  }

  private static List<String> keys(WatchResponse response) {
    return response.getEventsList().stream().map(e -> e.getKv().getKey().toStringUtf8()).toList();
  }
}

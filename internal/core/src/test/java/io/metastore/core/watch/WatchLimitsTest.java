package io.metastore.core.watch;

import static io.metastore.core.watch.Client.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.message.Event;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.task.TaskScope;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of full queues. Each fills one while the hub is not running, and then starts the hub. */
final class WatchLimitsTest {
  private static final int MANY = 1000;

  @TempDir Path directory;
  private final TaskScope scope = TaskScope.open("watch-limits");
  private WatchedStore store;

  @BeforeEach
  void open() {
    store = new WatchedStore(directory, WatchedStore.options());
  }

  @AfterEach
  void close() {
    assertEquals(Optional.empty(), scope.failure());
    scope.close();
    store.close();
  }

  private WatchHub hub(WatchLimits limits) {
    return WatchHub.open(
        store,
        WatchedStore::header,
        WatchedStore.options(),
        WatchedStore.memory(Long.MAX_VALUE),
        limits);
  }

  private void put(WatchHub hub) {
    store.put("a", "");
    try (PublishedView view = store.acquire()) {
      hub.published(view, List.of());
    }
  }

  @Test
  void changesBeyondTheMailboxAreReadFromTheStore() {
    WatchHub hub = hub(new WatchLimits(3, MANY, MANY));
    Client client = new Client(hub);
    client.request(key("a"));
    for (int i = 0; i < 10; i++) {
      put(hub);
    }
    assertEquals(3, hub.mailbox().size());
    hub.start(scope);
    assertTrue(client.next().getCreated());
    long revision = 1;
    for (Event event : client.events(10)) {
      assertEquals(++revision, event.getKv().getModRevision());
    }
    assertEquals(0, client.unread());
  }

  @Test
  void requestsWaitWhileTheMailboxIsFull() throws Exception {
    WatchHub hub = hub(new WatchLimits(1, MANY, MANY));
    Client client = new Client(hub);
    client.request(key("a"));
    ((BufferedStream) client.stream()).drain();
    assertTrue(client.next().getCreated());
    assertEquals(0, client.askedForMore());
    hub.start(scope);
    Eventually.is(() -> client.askedForMore() == 1);
  }

  @Test
  void requestsWaitWhileTooManyWatchesLag() throws Exception {
    WatchHub hub = hub(new WatchLimits(MANY, 1, MANY));
    Client client = new Client(hub);
    client.request(key("a").setStartRevision(2));
    hub.catchUp().add(((HubMessage.SyncRequested) hub.mailbox().take()).watch());
    ((BufferedStream) client.stream()).drain();
    assertTrue(client.next().getCreated());
    assertEquals(0, client.askedForMore());
    put(hub);
    hub.start(scope);
    Eventually.is(() -> client.askedForMore() == 1);
    assertEquals(2, client.events(1).getFirst().getKv().getModRevision());
    assertEquals(0, client.unread());
  }

  @Test
  void streamsBeyondTheLimitAreRefused() throws Exception {
    WatchHub hub = hub(new WatchLimits(MANY, MANY, 1));
    hub.start(scope);
    Client first = new Client(hub);
    first.create(key("a"));
    Client second = new Client(hub);
    Eventually.is(() -> second.ended().equals(Optional.of(ErrorCode.REQUEST_TOO_MANY_REQUESTS)));
    first.stream().close();
    new Client(hub).create(key("a"));
  }
}

package io.metastore.core.watch;

import static io.metastore.core.watch.Client.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.auth.Identity;
import io.metastore.core.message.WatchResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class WatchMemoryTest {
  @TempDir private Path directory;

  @Test
  void watchBeyondTheMemoryIsRefusedUntilOthersEnd() {
    // Room for three watches of short keys.
    WatchMemory memory = WatchedStore.memory(700);
    try (WatchedStore store =
        new WatchedStore(directory, WatchedStore.options(), memory, WatchLimits.DEFAULT)) {
      Client first = store.client();
      Client second = store.client();
      first.create(key("a"));
      first.create(key("b"));
      second.create(key("c"));
      assertRefused(second, "d");
      first.cancel(0);
      assertRefused(second, "a key that is too long ".repeat(20));
      second.create(key("d"));
      assertRefused(second, "e");
      first.stream().close();
      second.create(key("e"));
    }
  }

  @Test
  void oneUserLeavesRoomToTheOthers() {
    // Room for ten watches of short keys.
    WatchMemory memory = WatchedStore.memory(2100);
    try (WatchedStore store =
        new WatchedStore(directory, WatchedStore.options(), memory, WatchLimits.DEFAULT)) {
      Client first = client(store, "greedy");
      Client second = client(store, "greedy");
      for (int i = 0; i < 8; i++) {
        first.create(key("a"));
      }
      assertRefused(second, "a");
      client(store, "other").create(key("a"));
      first.stream().close();
      for (int i = 0; i < 7; i++) {
        second.create(key("a"));
      }
    }
  }

  private static Client client(WatchedStore store, String user) {
    Client client = store.client();
    client.stream().restrictTo(Identity.of(user));
    return client;
  }

  private static void assertRefused(Client client, String key) {
    client.request(key(key));
    WatchResponse refusal = client.next();
    assertTrue(refusal.getCreated() && refusal.getCanceled(), refusal::toString);
    assertEquals(ErrorCode.REQUEST_TOO_MANY_REQUESTS.text(), refusal.getCancelReason());
  }
}

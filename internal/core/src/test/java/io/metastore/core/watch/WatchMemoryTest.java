package io.metastore.core.watch;

import static io.metastore.core.watch.Client.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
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

  private static void assertRefused(Client client, String key) {
    client.request(key(key));
    WatchResponse refusal = client.next();
    assertTrue(refusal.getCreated() && refusal.getCanceled(), refusal::toString);
    assertEquals(ErrorCode.REQUEST_TOO_MANY_REQUESTS.text(), refusal.getCancelReason());
  }
}

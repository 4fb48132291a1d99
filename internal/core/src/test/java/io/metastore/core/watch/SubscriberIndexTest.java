package io.metastore.core.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.testkit.storage.Seed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SubscriberIndexTest {
  private final Random random = new Random(Seed.of("SubscriberIndexTest"));
  @TempDir Path directory;

  /** Returns one of few keys, so that the bounds of ranges often meet single keys. */
  private ByteString key(int bytesMin) {
    byte[] key = new byte[random.nextInt(bytesMin, 3)];
    for (int i = 0; i < key.length; i++) {
      key[i] = (byte) random.nextInt(-2, 2);
    }
    return ByteString.copyFrom(key);
  }

  @Test
  void findsExactlyTheWatchersOfAKey() {
    SubscriberIndex index = new SubscriberIndex();
    List<Watcher> all = new ArrayList<>();
    try (WatchedStore store = new WatchedStore(directory, WatchedStore.options())) {
      BufferedStream stream = (BufferedStream) store.client().stream();
      for (int id = 0; id < 10_000; id++) {
        var request = WatchCreateRequest.newBuilder().setKey(key(0)).setRangeEnd(key(0)).build();
        if (random.nextInt(60) < all.size()) {
          index.remove(all.remove(random.nextInt(all.size())));
        } else if (!Watcher.isEmptyRange(request)) {
          all.add(Watcher.of(stream, id, request, 1));
          index.add(all.getLast());
        }
        byte[] key = key(1).toByteArray();
        List<Long> found = new ArrayList<>();
        index.match(key, subscriber -> found.add(subscriber.watch().id()));
        assertEquals(
            all.stream().filter(watch -> watch.covers(key)).map(Watcher::id).toList(),
            found.stream().sorted().toList());
        assertEquals(all.size(), index.size());
      }
      index.clear(subscriber -> all.remove(subscriber.watch()));
      assertEquals(List.of(), all);
      assertEquals(0, index.size());
    }
  }
}

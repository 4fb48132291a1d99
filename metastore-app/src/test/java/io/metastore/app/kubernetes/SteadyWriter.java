package io.metastore.app.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.error.MetastoreException;
import io.metastore.testkit.Await;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Thread that puts new keys through all members in turn, and remembers the acknowledged ones. */
final class SteadyWriter implements AutoCloseable {
  private static final String PREFIX = "/written/";
  private static final Duration PAUSE = Duration.ofMillis(25);

  private final Supplier<List<Metastore>> members;
  // The revision of each key.
  private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
  private final CompletableFuture<Void> ended;
  private volatile boolean closed;

  SteadyWriter(Supplier<List<Metastore>> members) {
    this.members = members;
    ended = CompletableFuture.runAsync(this::write, task -> Thread.ofPlatform().start(task));
  }

  private void write() {
    for (int number = 0; !closed; number++) {
      List<Metastore> present = members.get();
      try {
        if (!present.isEmpty()) {
          String key = PREFIX + number;
          acknowledged.put(key, present.get(number % present.size()).put(key, "x").revision());
        }
      } catch (MetastoreException notAcknowledged) {
        // The member starts or stops.
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  /**
   * Waits for further writes, and checks that each member has all acknowledged ones.
   *
   * @return the highest revision among them
   */
  long assertNothingLost() {
    int wanted = acknowledged.size() + 10;
    Await.until("writes are acknowledged", () -> acknowledged.size() >= wanted);
    Map<String, Long> expected = Map.copyOf(acknowledged);
    for (Metastore member : members.get()) {
      Map<String, Long> lost = new HashMap<>(expected);
      Await.answer("a read", () -> member.range(Range.of(Keys.prefix(PREFIX))))
          .entries()
          .forEach(entry -> lost.remove(entry.key().utf8(), entry.modRevision()));
      assertEquals(Map.of(), lost, () -> "lost at " + member.endpoints());
    }
    return expected.values().stream().mapToLong(Long::longValue).max().orElseThrow();
  }

  @Override
  public void close() {
    closed = true;
    ended.join();
  }
}

package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.core.message.Event;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToLongFunction;

/** History of the increments of a counter, with its check. Thread-safe. */
final class CountHistory {
  private final String key;
  private final Queue<Long> numbers = new ConcurrentLinkedQueue<>();
  private final AtomicInteger unknown = new AtomicInteger();

  CountHistory(String key) {
    this.key = key;
  }

  /** Runs an increment of the key, and records its outcome. */
  void record(ToLongFunction<String> increment) {
    try {
      numbers.add(increment.applyAsLong(key));
    } catch (UnknownOutcomeException e) {
      unknown.incrementAndGet();
      throw e;
    }
  }

  /** Checks that no increment was lost or doubled, and returns the figures. */
  String check(List<Event> events) {
    List<Long> written =
        events.stream()
            .filter(event -> event.getKv().getKey().toStringUtf8().equals(key))
            .map(event -> Long.parseLong(event.getKv().getValue().toStringUtf8()))
            .toList();
    assertEquals(
        written.stream().distinct().sorted().toList(), written, "the counter did not grow");
    assertEquals(numbers.size(), Set.copyOf(numbers).size(), "a number was returned twice");
    long last = written.getLast();
    String figures =
        "%d increments and %d unknown ones in %d writes up to %d"
            .formatted(numbers.size(), unknown.get(), written.size(), last);
    assertTrue(numbers.stream().allMatch(number -> number >= 1 && number <= last), figures);
    assertTrue(last <= (long) numbers.size() + unknown.get(), figures);
    return figures;
  }
}

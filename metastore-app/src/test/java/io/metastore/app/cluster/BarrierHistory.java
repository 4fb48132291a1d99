package io.metastore.app.cluster;

import io.metastore.core.message.Event;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/** History of the calls of a barrier, with its check. Thread-safe. */
final class BarrierHistory {
  /** Call that has passed in a round, with a time before the call and a time after it. */
  record Pass(long round, long fromNanos, long untilNanos) {}

  private final String name;
  private final int parties;
  private final Queue<Pass> passes = new ConcurrentLinkedQueue<>();
  private final AtomicInteger failures = new AtomicInteger();

  BarrierHistory(String name, int parties) {
    this.name = name;
    this.parties = parties;
  }

  void add(Pass pass) {
    passes.add(pass);
  }

  /** Records a call that has thrown, and that a round may have counted. */
  void addFailure() {
    failures.incrementAndGet();
  }

  /** Returns the number of rounds that all their parties have passed. */
  int wholeRounds() {
    return (int) rounds().values().stream().filter(round -> round.size() == parties).count();
  }

  private Map<Long, List<Pass>> rounds() {
    return passes.stream().collect(Collectors.groupingBy(Pass::round));
  }

  /**
   * Checks that each round had exactly its number of waiting parties, that nobody passed before the
   * last arrival, and that only a call that failed was counted without passing.
   *
   * @param events all events of the keys of the barrier, in order; others are ignored
   */
  void check(List<Event> events) {
    Map<Long, Integer> counted = counted(events);
    counted.forEach(
        (round, keys) -> require(keys == parties, "round " + round + " counted " + keys + " keys"));
    rounds()
        .forEach(
            (round, passed) -> {
              require(
                  passed.size() <= counted.getOrDefault(round, 0),
                  "parties passed without being counted: " + passed);
              for (Pass pass : passed) {
                require(
                    passed.stream().allMatch(other -> other.fromNanos() < pass.untilNanos()),
                    "a party passed before the last arrival: " + passed);
              }
            });
    int missing = counted.size() * parties - passes.size();
    require(missing <= failures.get(), missing + " counted parties did not pass");
  }

  /** Returns the number of keys that each revision has marked as passed. */
  private Map<Long, Integer> counted(List<Event> events) {
    Map<Long, Integer> counted = new TreeMap<>();
    for (Event event : events) {
      if (event.getKv().getKey().toStringUtf8().startsWith(name + "/")
          && event.getKv().getValue().toStringUtf8().equals("passed")) {
        require(event.getKv().getVersion() == 2, "a party was counted that did not wait: " + event);
        counted.merge(event.getKv().getModRevision(), 1, Integer::sum);
      }
    }
    return counted;
  }

  private void require(boolean condition, String problem) {
    if (!condition) {
      throw new AssertionError(name + ": " + problem);
    }
  }
}

package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.KeyValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * Record of transactions, and the check that one serial order explains them all. Thread-safe.
 *
 * <p>Each run that writes also writes a marker, a key of its own. The store's markers show which
 * runs were committed, and their revisions give the order. The check repeats these runs on a map,
 * where each read must have the result that it had in the store.
 */
final class TransactionHistory {
  /** Prefix of the markers. */
  static final String MARKERS = "run/";

  /** Step of a run. */
  sealed interface Access {
    /** Read of the keys with a prefix; a whole key is the prefix of no other key. */
    record Read(String prefix, Map<String, String> found) implements Access {}

    /** Put of a key. */
    record Write(String key, String value) implements Access {}

    /** Deletion of the keys with a prefix. */
    record Removal(String prefix) implements Access {}

    /** Offer of the run's marker to the queue. */
    record Offer() implements Access {}
  }

  /** What the caller was told. */
  enum Told {
    COMMITTED,
    NOT_COMMITTED,
    UNKNOWN
  }

  /**
   * One run of a function.
   *
   * @param marker the key that it has written, unless it only reads
   * @param began tick before the call; ticks order the calls' beginnings and ends
   * @param ended tick after the call
   */
  record Run(
      String marker, boolean writes, List<Access> steps, Told told, long began, long ended) {}

  private final AtomicLong ticks = new AtomicLong();
  private final Map<String, Run> runs = new ConcurrentHashMap<>();

  long tick() {
    return ticks.incrementAndGet();
  }

  void add(Run run) {
    runs.put(run.marker(), run);
  }

  long count(Told told) {
    return runs.values().stream().filter(run -> run.told() == told).count();
  }

  /** Checks the history against the keys before it, and all keys of the store after it. */
  void check(SortedMap<String, String> first, List<KeyValue> last) {
    List<Run> order = committed(last);
    List<SortedMap<String, String>> states = new ArrayList<>(List.of(first));
    long latestBeginning = 0;
    for (Run run : order) {
      SortedMap<String, String> state = new TreeMap<>(states.getLast());
      assertEquals(Optional.empty(), replay(run, state), run.marker() + " is not serializable");
      states.add(state);
      latestBeginning = Math.max(latestBeginning, run.began());
      assertTrue(
          run.told() == Told.UNKNOWN || run.ended() > latestBeginning,
          run.marker() + " is committed after a call that began later");
    }
    SortedMap<String, String> stored = new TreeMap<>();
    last.stream()
        .filter(entry -> !entry.keyText().startsWith(MARKERS))
        .forEach(entry -> stored.put(entry.keyText(), entry.valueText()));
    assertEquals(states.getLast(), stored, "the keys at the end");
    runs.values().stream()
        .filter(run -> !run.writes() && run.told() == Told.COMMITTED)
        .forEach(run -> checkReadOnly(run, order, states));
  }

  /** Returns the markers that the committed runs have offered to the queue. */
  List<String> offered(List<KeyValue> last) {
    return committed(last).stream()
        .filter(run -> run.steps().contains(new Access.Offer()))
        .map(Run::marker)
        .toList();
  }

  private List<Run> committed(List<KeyValue> last) {
    List<Run> order = new ArrayList<>();
    for (KeyValue entry :
        last.stream().sorted(Comparator.comparingLong(KeyValue::modRevision)).toList()) {
      if (entry.keyText().startsWith(MARKERS)) {
        Run run = Objects.requireNonNull(runs.get(entry.keyText()), entry.keyText());
        assertEquals(1, entry.version(), "commits of " + run.marker());
        assertNotEquals(Told.NOT_COMMITTED, run.told(), run.marker() + " is committed");
        order.add(run);
      }
    }
    Set<String> markers = order.stream().map(Run::marker).collect(Collectors.toSet());
    for (Run run : runs.values()) {
      boolean promised = run.writes() && run.told() == Told.COMMITTED;
      assertTrue(!promised || markers.contains(run.marker()), run.marker() + " is lost");
    }
    return order;
  }

  /** The run must have seen one state, with all writes that were acknowledged before its call. */
  private static void checkReadOnly(
      Run reader, List<Run> order, List<SortedMap<String, String>> states) {
    int oldest = 0;
    for (int i = 0; i < order.size(); i++) {
      if (order.get(i).told() == Told.COMMITTED && order.get(i).ended() < reader.began()) {
        oldest = i + 1;
      }
    }
    assertTrue(
        states.stream().skip(oldest).anyMatch(state -> replay(reader, state).isEmpty()),
        reader.marker() + " has read no state of its time");
  }

  /** Applies a run to a state. Returns the first read that the state does not explain. */
  private static Optional<String> replay(Run run, SortedMap<String, String> state) {
    for (Access step : run.steps()) {
      switch (step) {
        case Access.Write(String key, String value) -> state.put(key, value);
        case Access.Removal(String prefix) ->
            state.subMap(prefix, prefix + Character.MAX_VALUE).clear();
        case Access.Offer() -> {}
        case Access.Read(String prefix, Map<String, String> found) -> {
          Map<String, String> serial = state.subMap(prefix, prefix + Character.MAX_VALUE);
          if (!serial.equals(found)) {
            Set<String> differing = new TreeSet<>(serial.keySet());
            differing.addAll(found.keySet());
            differing.removeIf(key -> Objects.equals(serial.get(key), found.get(key)));
            return Optional.of("its read of " + prefix + " was outdated in " + differing);
          }
        }
      }
    }
    return Optional.empty();
  }
}

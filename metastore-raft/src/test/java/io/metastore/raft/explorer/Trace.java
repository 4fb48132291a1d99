package io.metastore.raft.explorer;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * Record of one schedule: its decisions, what happened, and the first violation of each invariant.
 * A line begins with the milliseconds since the start and a mark. Thread-safe.
 *
 * <pre>
 *   812 ! step #3: isolate n1 600
 *   990 ! n1&gt;n2 APPEND #41: before-next-term
 *  1104 . n3&gt;n2 VOTE term 2, last 1:57
 *  1131 X NO_OLD_CONFIRMATION …
 * </pre>
 */
final class Trace {
  private final long startNanos = System.nanoTime();
  private final Queue<String> lines = new ConcurrentLinkedQueue<>();
  private final Guarded guarded = new Guarded();
  // Guarded, in the order of their discovery.
  private final Map<Invariant, String> violations = new LinkedHashMap<>();
  private final Map<String, Long> counts = new ConcurrentHashMap<>();
  private volatile Set<Invariant> checked = Set.of(Invariant.values());

  void decision(String point, Decision decision) {
    add("!", point + ": " + decision);
    count(decision.verb());
  }

  void event(String text) {
    add(".", text);
  }

  /** Counts something that shows how much a schedule has covered. */
  void count(String what) {
    counts.merge(what, 1L, Long::sum);
  }

  /** Ignores the violations of all other invariants from now on. */
  void checkOnly(Invariant invariant) {
    checked = Set.of(invariant);
  }

  void violation(Invariant invariant, String evidence) {
    guarded.run(
        () -> {
          if (checked.contains(invariant) && violations.putIfAbsent(invariant, evidence) == null) {
            add("X", invariant + " " + evidence);
          }
        });
  }

  private void add(String mark, String text) {
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    lines.add("%6d %s %s".formatted(millis, mark, text));
  }

  static boolean isDecision(String line) {
    return line.matches("(?s) *\\d+ ! .*");
  }

  static boolean isViolation(String line) {
    return line.matches("(?s) *\\d+ X .*");
  }

  Map<Invariant, String> violations() {
    return guarded.get(() -> new LinkedHashMap<>(violations));
  }

  boolean isViolated() {
    return guarded.get(() -> !violations.isEmpty());
  }

  Map<String, Long> counts() {
    return Map.copyOf(counts);
  }

  List<String> lines() {
    return List.copyOf(lines);
  }
}

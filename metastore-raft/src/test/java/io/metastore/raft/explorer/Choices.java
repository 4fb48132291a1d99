package io.metastore.raft.explorer;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Source of all decisions of a schedule. A point has a name and a number, such as the 41st APPEND
 * from n1 to n2. Its random numbers depend on these and on the seed alone, and not on the order in
 * which threads reach other points. In a replay the recorded decisions take their place.
 *
 * <p>Thread-safe.
 */
final class Choices {
  private static final Pattern RECORDED = Pattern.compile(" *\\d* *! (.+ #\\d+): (.+)");

  private final long seed;
  private final Optional<Map<String, Decision>> recorded;
  private final Trace trace;
  private final Map<String, Integer> visits = new ConcurrentHashMap<>();
  private volatile boolean open;
  private volatile boolean calm;

  /**
   * Creates choices that are not open yet.
   *
   * @param replayed lines of an earlier trace; empty to let the seed decide
   */
  Choices(long seed, Optional<List<String>> replayed, Trace trace) {
    this.seed = seed;
    this.recorded = replayed.map(Choices::decisions);
    this.trace = trace;
  }

  private static Map<String, Decision> decisions(List<String> lines) {
    return lines.stream()
        .map(RECORDED::matcher)
        .filter(Matcher::matches)
        .collect(Collectors.toMap(line -> line.group(1), line -> Decision.parse(line.group(2))));
  }

  /** Begins or ends the time of faults. Outside of it every decision is {@link Decision#NONE}. */
  void setOpen(boolean value) {
    open = value;
  }

  /** Begins or ends a time without new decisions. Faults that have begun go on. */
  void setCalm(boolean value) {
    calm = value;
  }

  boolean isOpen() {
    return open;
  }

  /** Returns the decision at the next point with a name, and records it. */
  Decision at(String name, Function<Dice, Decision> choice) {
    if (!open || calm) {
      return Decision.NONE;
    }
    String point = name + " #" + visits.merge(name, 1, Integer::sum);
    Decision decision =
        recorded
            .map(decisions -> decisions.getOrDefault(point, Decision.NONE))
            .orElseGet(() -> choice.apply(new Dice(seed, point)));
    if (!decision.equals(Decision.NONE)) {
      trace.decision(point, decision);
    }
    return decision;
  }
}

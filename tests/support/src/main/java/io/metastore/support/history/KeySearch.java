package io.metastore.support.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Search for an order of one key's operations that explains all their outcomes (Wing and Gong,
 * 1993). It never continues twice from the same set of operations with the same state after them
 * (Lowe, 2017).
 *
 * <p>An operation can be next if no other remaining operation ended before it began. An operation
 * with an unknown outcome never ends and need not be in the order at all. The search places it only
 * where the next operation needs its effect, as most of them had no effect that was seen.
 *
 * <pre>
 *   A  |--put 1--|                     next may be: A or B, not C, because A ended before C began
 *   B     |-----put 2------|           A, B: 2      A, B, C: "1" does not fit 2     back
 *   C               |--get 1--|        B, A: 1      B, A, C: fits, done
 * </pre>
 *
 * <p>Used by one thread, once.
 */
final class KeySearch {
  private static final int LEFT_SHOWN_MAX = 10;

  /** Operation at its place in the order, with the candidates that could take its place. */
  private record Placed(Register.State before, List<Integer> candidates, int chosen) {
    int operation() {
      return candidates.get(chosen);
    }
  }

  /**
   * State that the search has visited, with the last operation if its outcome is unknown: such an
   * operation restricts what can be next.
   */
  private record Seen(BitSet placed, Register.State state, int lastUnknown) {}

  private final String key;
  // Ordered by start time.
  private final List<RecordedOperation> operations;
  private final long stepsMax;
  private final BitSet placed = new BitSet();
  private final Deque<Placed> order = new ArrayDeque<>();
  private final Set<Seen> seen = new HashSet<>();
  private Register.State state = Register.State.ABSENT;
  private int acknowledgedLeft;
  private List<Integer> longest = List.of();
  private Register.State longestState = Register.State.ABSENT;

  KeySearch(String key, List<RecordedOperation> operations, long stepsMax) {
    this.key = key;
    this.operations = operations;
    this.stepsMax = stepsMax;
    acknowledgedLeft =
        (int) operations.stream().filter(one -> one.outcome().isAcknowledged()).count();
  }

  Verdict run() {
    Optional<Integer> invented = inventedValue();
    if (invented.isPresent()) {
      StringBuilder text = new StringBuilder("no operation wrote the value that was read:\n");
      line(text, invented.get());
      return new Verdict.Violation(key, text.toString());
    }
    return search();
  }

  /**
   * Returns the first read of a value that no operation writes. The search would also find it, but
   * only after it has tried every order of the operations before.
   */
  private Optional<Integer> inventedValue() {
    Set<String> written = new HashSet<>();
    for (RecordedOperation operation : operations) {
      switch (operation.action()) {
        case Action.Put put -> written.add(put.value());
        case Action.CompareAndSwap swap -> written.add(swap.value());
        case Action.Get get -> {}
        case Action.Delete delete -> {}
      }
    }
    for (int i = 0; i < operations.size(); i++) {
      if (operations.get(i).outcome() instanceof Outcome.Read read
          && read.value().isPresent()
          && !written.contains(read.value().get())) {
        return Optional.of(i);
      }
    }
    return Optional.empty();
  }

  private Verdict search() {
    List<Integer> candidates = candidates();
    int next = 0;
    long steps = 0;
    while (acknowledgedLeft > 0) {
      if (++steps > stepsMax) {
        return new Verdict.Undecided(key, stepsMax);
      }
      if (next < candidates.size()) {
        if (place(candidates, next)) {
          candidates = candidates();
          next = 0;
        } else {
          next++;
        }
      } else if (order.isEmpty()) {
        return new Verdict.Violation(key, explanation());
      } else {
        Placed last = removeLast();
        candidates = last.candidates();
        next = last.chosen() + 1;
      }
    }
    return new Verdict.Linearizable();
  }

  private boolean place(List<Integer> candidates, int chosen) {
    int index = candidates.get(chosen);
    RecordedOperation operation = operations.get(index);
    Optional<Register.State> after = Register.step(state, operation.action(), operation.outcome());
    if (after.isEmpty() || isLastUnneeded(operation, after.get())) {
      return false;
    }
    placed.set(index);
    int lastUnknown = operation.outcome().isAcknowledged() ? -1 : index;
    if (!seen.add(new Seen((BitSet) placed.clone(), after.get(), lastUnknown))) {
      placed.clear(index);
      return false;
    }
    order.push(new Placed(state, candidates, chosen));
    state = after.get();
    if (operation.outcome().isAcknowledged()) {
      acknowledgedLeft--;
    }
    if (order.size() > longest.size()) {
      longest = new ArrayList<>();
      order.descendingIterator().forEachRemaining(one -> longest.add(one.operation()));
      longestState = state;
    }
    return true;
  }

  /**
   * Returns whether the last placed operation has an unknown outcome and is not needed here: the
   * order would be as good with it after this operation, or without it. If there is an order, there
   * is also one in which each unknown operation is needed by the next one. Without this rule, n
   * unknown operations without a visible effect would make 2^n cases.
   */
  private boolean isLastUnneeded(RecordedOperation operation, Register.State after) {
    Placed last = order.peek();
    if (last == null || operations.get(last.operation()).outcome().isAcknowledged()) {
      return false;
    }
    Optional<Register.State> without =
        Register.step(last.before(), operation.action(), operation.outcome());
    if (without.isEmpty()) {
      return false;
    }
    RecordedOperation unknown = operations.get(last.operation());
    return without.get().equals(after)
        || Register.step(without.get(), unknown.action(), unknown.outcome())
            .equals(Optional.of(after));
  }

  private Placed removeLast() {
    Placed last = order.pop();
    placed.clear(last.operation());
    state = last.before();
    if (operations.get(last.operation()).outcome().isAcknowledged()) {
      acknowledgedLeft++;
    }
    return last;
  }

  /** Returns the indexes of the operations that can be next, unknown outcomes last. */
  private List<Integer> candidates() {
    long firstEnd = Long.MAX_VALUE;
    List<Integer> next = new ArrayList<>();
    List<Integer> unknown = new ArrayList<>();
    for (int i = placed.nextClearBit(0); i < operations.size(); i = placed.nextClearBit(i + 1)) {
      RecordedOperation operation = operations.get(i);
      if (operation.invokedNanos() > firstEnd) {
        break;
      }
      if (operation.outcome().isAcknowledged()) {
        next.add(i);
        firstEnd = Math.min(firstEnd, operation.returnedNanos());
      } else {
        unknown.add(i);
      }
    }
    next.addAll(unknown);
    return next;
  }

  private String explanation() {
    StringBuilder text = new StringBuilder("no order explains all operations on ").append(key);
    text.append("; the longest order found:\n");
    for (int index : longest) {
      line(text, index);
    }
    text.append("after it the key has ")
        .append(longestState.value())
        .append(", which contradicts each of:\n");
    int shown = 0;
    for (int i = 0; i < operations.size() && shown < LEFT_SHOWN_MAX; i++) {
      if (!longest.contains(i) && operations.get(i).outcome().isAcknowledged()) {
        line(text, i);
        shown++;
      }
    }
    return text.toString();
  }

  private void line(StringBuilder text, int index) {
    RecordedOperation operation = operations.get(index);
    long origin = operations.getFirst().invokedNanos();
    text.append(
            "  %10.3f–%.3f ms  "
                .formatted(
                    (operation.invokedNanos() - origin) / 1e6,
                    (operation.returnedNanos() - origin) / 1e6))
        .append(operation.client())
        .append("  ")
        .append(operation.action())
        .append(" → ")
        .append(operation.outcome())
        .append('\n');
  }
}

package io.metastore.support.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checker of the linearizability of a history. A history is linearizable if each operation can have
 * had its effect at one moment between its start and its end. This holds if it holds for each key
 * (Herlihy and Wing, 1990), so {@link KeySearch} checks each key on its own. Stateless.
 */
public final class LinearizabilityChecker {
  /** Far above the need of a few thousand operations; takes some seconds and 100 MB. */
  private static final long STEPS_MAX = 2_000_000;

  private LinearizabilityChecker() {}

  /** Checks a history of keys that did not exist when it began. */
  public static Verdict check(List<RecordedOperation> history) {
    return check(history, STEPS_MAX);
  }

  /**
   * Checks a history with another limit.
   *
   * @param stepsMax the maximum number of steps for each key
   */
  public static Verdict check(List<RecordedOperation> history, long stepsMax) {
    Map<String, List<RecordedOperation>> byKey = new TreeMap<>();
    for (RecordedOperation operation : history) {
      boolean isRelevant =
          operation.outcome().isAcknowledged()
              || (operation.outcome() instanceof Outcome.Unknown && operation.action().isWrite());
      if (isRelevant) {
        byKey.computeIfAbsent(operation.key(), key -> new ArrayList<>()).add(operation);
      }
    }
    for (Map.Entry<String, List<RecordedOperation>> key : byKey.entrySet()) {
      key.getValue().sort(Comparator.comparingLong(RecordedOperation::invokedNanos));
      Verdict verdict = new KeySearch(key.getKey(), key.getValue(), stepsMax).run();
      if (!(verdict instanceof Verdict.Linearizable)) {
        return verdict;
      }
    }
    return new Verdict.Linearizable();
  }
}

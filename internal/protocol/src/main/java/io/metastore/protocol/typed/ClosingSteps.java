package io.metastore.protocol.typed;

import java.util.List;
import java.util.Optional;

/** Runs the steps that close a store. */
final class ClosingSteps {
  private ClosingSteps() {}

  /**
   * Runs all steps even if one fails, because a skipped step would leave its resources open for
   * ever. Throws the first failure.
   */
  static void runAll(List<Runnable> steps) {
    Optional<RuntimeException> first = Optional.empty();
    for (Runnable step : steps) {
      try {
        step.run();
      } catch (RuntimeException e) {
        first.ifPresent(failure -> failure.addSuppressed(e));
        first = first.or(() -> Optional.of(e));
      }
    }
    if (first.isPresent()) {
      throw first.get();
    }
  }
}

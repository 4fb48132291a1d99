package io.metastore.support.model;

import io.metastore.testkit.storage.Seed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/**
 * Check of a subject against the model. {@code -Dmetastore.model.programs=N} sets the number of
 * programs, {@code -Dmetastore.model.seed=N} repeats the one program of a failure.
 */
public final class ModelCheck {
  private static final int STEPS = 300;
  private static final Duration SHRINK = Duration.ofSeconds(30);

  private final Subject.Limits limits;
  private final Supplier<Subject> subjects;

  private ModelCheck(Subject.Limits limits, Supplier<Subject> subjects) {
    this.limits = limits;
    this.subjects = subjects;
  }

  /**
   * Runs random programs, each on a new subject.
   *
   * @param name the name of the test, which is printed with the first seed
   * @param programs the number of programs, unless the property sets it
   * @param subjects returns a new, empty subject at each call
   * @throws AssertionError when an answer differs, with the seed and a shortened program
   */
  public static void run(
      String name, int programs, Subject.Limits limits, Supplier<Subject> subjects) {
    Long only = Long.getLong("metastore.model.seed");
    long first = only == null ? Seed.of(name) : only;
    int count = only == null ? Integer.getInteger("metastore.model.programs", programs) : 1;
    System.out.println(name + ": " + count + " programs from seed " + first);
    ModelCheck check = new ModelCheck(limits, subjects);
    for (long seed = first; seed < first + count; seed++) {
      check.program(name, seed);
    }
  }

  private void program(String name, long seed) {
    List<Long> program = new SplittableRandom(seed).longs(STEPS).boxed().toList();
    Optional<Difference> difference = findDifference(program);
    if (difference.isPresent()) {
      Difference found = difference.get();
      Difference small = shrink(found);
      throw new AssertionError(
          "%s: repeat with -Dmetastore.model.seed=%d; %d steps are left of %d:%s"
              .formatted(name, seed, small.steps().size(), found.steps().size(), small.text()),
          small.cause());
    }
  }

  private Optional<Difference> findDifference(List<Long> program) {
    try (Subject subject = subjects.get()) {
      return ModelRun.of(program, subject, limits);
    }
  }

  /** Removes steps while a difference remains, first many at once, then single ones. */
  private Difference shrink(Difference found) {
    long start = System.nanoTime();
    Difference smallest = found;
    for (int chunk = found.program().size() / 2; chunk > 0; chunk /= 2) {
      int from = 0;
      while (from < smallest.program().size() && System.nanoTime() - start < SHRINK.toNanos()) {
        List<Long> shorter = new ArrayList<>(smallest.program());
        shorter.subList(from, Math.min(from + chunk, shorter.size())).clear();
        Optional<Difference> remaining = findDifference(shorter);
        if (remaining.isPresent()) {
          smallest = remaining.get();
        } else {
          from += chunk;
        }
      }
    }
    return smallest;
  }
}

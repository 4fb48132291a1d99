package io.metastore.raft.explorer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.paths.SpecialPaths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Runs the {@link Explorer}, and checks that it enters the {@link SpecialPaths}. It is alone in its
 * JVM, because its members elect in milliseconds.
 */
@Isolated
@Tag("faults")
class ExplorerIT {
  /** True if the paths that only some schedules enter are required too. */
  private static final boolean ALL_PATHS = Boolean.getBoolean("metastore.explorer.all-paths");

  /** Time for further schedules, which run only while a required path is missing. */
  private static final Duration FURTHER_MAX = Duration.ofMinutes(ALL_PATHS ? 60 : 4);

  private final SpecialPaths paths = SpecialPaths.read();
  private final ProbedClasses classes = new ProbedClasses(paths);

  @Test
  void everyInvariantHoldsOnEverySchedule() throws Exception {
    explore(System.getProperties());
    if (System.getProperty("metastore.explorer.replay") != null
        || Boolean.getBoolean("metastore.explorer.instances")) {
      return;
    }
    long end = System.nanoTime() + FURTHER_MAX.toNanos();
    for (long seed = 0; !missed().isEmpty() && System.nanoTime() - end < 0; seed++) {
      System.out.println("explorer: a further schedule for " + missed());
      Properties one = new Properties(System.getProperties());
      one.setProperty("metastore.seed", String.valueOf(seed));
      one.setProperty("metastore.explorer.seconds", "0");
      explore(one);
    }
    System.out.println(
        "explorer: rare paths not entered: " + paths.missed(classes, SpecialPaths.LONG_EXPLORER));
    assertEquals(List.of(), missed(), "special paths that no schedule has entered");
  }

  private void explore(Properties settings) throws Exception {
    List<String> reports = classes.explore(settings);
    assertTrue(reports.isEmpty(), () -> String.join("\n", reports));
  }

  private List<String> missed() throws ReflectiveOperationException {
    List<String> missed = new ArrayList<>(paths.missed(classes, SpecialPaths.EXPLORER));
    if (ALL_PATHS) {
      missed.addAll(paths.missed(classes, SpecialPaths.LONG_EXPLORER));
    }
    return missed;
  }
}

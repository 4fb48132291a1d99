package io.metastore.raft.explorer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.paths.SpecialPaths;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Runs an {@link Exploration}, and checks that it enters the {@link SpecialPaths}. It is alone in
 * its JVM, because its members elect in milliseconds.
 */
@Isolated
@Tag("faults")
class ExplorerIT {
  /** True if the paths that only some schedules enter are required too. */
  private static final boolean ALL_PATHS = Boolean.getBoolean("metastore.explorer.all-paths");

  /** Number of further schedules, which run only while a required path is missing. */
  private static final int FURTHER_MAX = ALL_PATHS ? 500 : 20;

  private final SpecialPaths paths = SpecialPaths.read();
  private final ProbedClasses classes = new ProbedClasses(paths);

  @Test
  void everyInvariantHoldsOnEverySchedule() throws Exception {
    explore(System.getProperties());
    if (System.getProperty("metastore.explorer.replay") != null
        || Boolean.getBoolean("metastore.explorer.instances")) {
      return;
    }
    for (long seed = 0; !missed().isEmpty() && seed < FURTHER_MAX; seed++) {
      System.out.println("explorer: a further schedule for " + missed());
      Properties one = new Properties(System.getProperties());
      one.setProperty("metastore.seed", String.valueOf(seed));
      one.setProperty("metastore.explorer.schedules", "1");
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

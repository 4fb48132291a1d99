package io.metastore.raft.explorer;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.paths.SpecialPaths;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs an {@link Exploration} with automatic membership. */
@Isolated
@Tag("faults")
class InstanceExplorerIT {
  private static final String LANES = "metastore.explorer.lanes";

  @Test
  void everyInvariantHoldsWhileInstancesComeAndGo() throws Exception {
    Properties settings = new Properties(System.getProperties());
    settings.setProperty("metastore.explorer.instances", "true");
    // Instances are idle until they have met, so the machine would seem to have room for many.
    settings.setProperty(LANES, System.getProperty(LANES, "3"));
    List<String> reports = new ProbedClasses(SpecialPaths.NONE).explore(settings);
    assertTrue(reports.isEmpty(), () -> String.join("\n", reports));
  }
}

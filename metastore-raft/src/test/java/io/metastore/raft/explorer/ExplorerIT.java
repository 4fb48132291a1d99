package io.metastore.raft.explorer;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs the {@link Explorer}. It is alone in its JVM, because its members elect in milliseconds. */
@Isolated
class ExplorerIT {
  @Test
  void everyInvariantHoldsOnEverySchedule() throws Exception {
    List<String> reports = new ProbedClasses().explore(System.getProperties());
    assertTrue(reports.isEmpty(), () -> String.join("\n", reports));
  }
}

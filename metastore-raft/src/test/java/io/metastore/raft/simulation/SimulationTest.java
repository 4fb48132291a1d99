package io.metastore.raft.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metastore.raft.paths.SpecialPaths;
import io.metastore.testkit.storage.Seed;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the simulation. {@code -Dmetastore.simulation.schedules=N} runs more schedules, and {@code
 * -Dmetastore.seed=N} begins with another one.
 */
class SimulationTest {
  private static final String COUNT = "metastore.simulation.schedules";
  private static final int COUNT_DEFAULT = 500;
  private static final int COUNT_LONG = 5000;
  private static final int COUNT_QUICK = 100;

  /** Far more schedules than it takes to find a planted fault. */
  private static final int PLANTED_MAX = 5000;

  @BeforeEach
  void codeCanBeSuspended() {
    ClassLoader simulation = new SimulatedClasses();
    assumeTrue(
        Object.class.getModule().isExported("jdk.internal.vm", simulation.getUnnamedModule()),
        "this JVM does not let tests suspend code: it needs the argLine of metastore-raft/pom.xml");
  }

  @Test
  void everyInvariantHoldsOnAFewSchedules() {
    simulate(new SimulatedClasses(), COUNT_QUICK);
  }

  @Test
  @Tag("long")
  void everyInvariantHoldsOnEverySchedule() throws ReflectiveOperationException {
    SpecialPaths paths = SpecialPaths.read();
    SimulatedClasses classes = new SimulatedClasses(paths);
    long count = Long.getLong(COUNT, COUNT_DEFAULT);
    simulate(classes, count);
    String claim = "special paths that no schedule has entered";
    if (count >= COUNT_DEFAULT) {
      assertEquals(List.of(), paths.missed(classes, SpecialPaths.SIMULATION), claim);
    }
    if (count >= COUNT_LONG) {
      assertEquals(List.of(), paths.missed(classes, SpecialPaths.LONG_SIMULATION), claim);
    }
  }

  private static void simulate(SimulatedClasses classes, long count) {
    LongFunction<String> simulation = classes.simulation();
    long first = Seed.of("SimulationTest");
    System.out.printf("SimulationTest: %d schedules from -Dmetastore.seed=%d%n", count, first);
    for (long seed = first; seed < first + count; seed++) {
      assertEquals("", simulation.apply(seed));
    }
  }

  @Test
  @Tag("long")
  void aLostWakeUpIsFoundAndRepeatedExactly() {
    String type = "io.metastore.raft.log.LeaderAppends";
    String found = find(new Planted(type, "Runnable.run", null));
    assertTrue(found.contains("nothing waits without a reason"), found);
    assertEquals(found, find(new Planted(type, "Runnable.run", null)));
  }

  @Test
  @Tag("long")
  void anAnswerWithoutACommitIsFound() {
    String type = "io.metastore.core.apply.StateMachine";
    String found = find(new Planted(type, "StorageEngine.commit", null));
    assertTrue(found.contains("acknowledged writes are durable"), found);
  }

  @Test
  @Tag("long")
  void aRemovedMemberThatLeavesTooEarlyIsFound() {
    String found =
        find(
            new Planted(
                "io.metastore.raft.membership.OwnMembership", "ConfigurationWaiter.leave", null));
    assertTrue(found.contains("a removed member stays while its vote counts"), found);
  }

  /** Returns the report on the first schedule on which a planted fault is found. */
  private static String find(Planted fault) {
    boolean ofMembers = fault.type().contains(".membership.");
    LongFunction<String> simulation = new SimulatedClasses(fault).simulation();
    for (long seed = 1; seed <= PLANTED_MAX; seed++) {
      boolean suits = Program.of(seed).has(Step.Kind.REPLACE) == ofMembers;
      String found = suits ? simulation.apply(seed) : "";
      if (!found.isEmpty()) {
        return found;
      }
    }
    throw new AssertionError(fault + " was not found on " + PLANTED_MAX + " schedules");
  }
}

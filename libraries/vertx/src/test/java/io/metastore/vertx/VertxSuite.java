package io.metastore.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.metastore.api.Metastore;
import io.metastore.testkit.Await;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.test.core.Repeat;
import io.vertx.tests.eventbus.ClusteredEventBusTest;
import io.vertx.tests.eventbus.NodeInfoTest;
import io.vertx.tests.ha.ComplexHATest;
import io.vertx.tests.ha.HATest;
import io.vertx.tests.shareddata.ClusteredAsyncMapTest;
import io.vertx.tests.shareddata.ClusteredAsynchronousLockTest;
import io.vertx.tests.shareddata.ClusteredSharedCounterTest;
import java.io.ObjectInputFilter;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.Test;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.runner.Description;
import org.junit.runner.JUnitCore;
import org.junit.runner.Request;
import org.junit.runner.Result;

/**
 * Vert.x's own suite for cluster managers, for every kind of store. The suite is written for JUnit
 * 4, which has no tags, so each of its tests runs as a dynamic test of a tagged subclass.
 *
 * <p>{@code -Dvertx.suite=REGEX} selects tests by a part of a name such as {@code
 * Locks.testAcquire}.
 */
abstract class VertxSuite {
  /** The suite does not repeat a call that has failed, so a slow machine must not fail one. */
  static final Duration PATIENT = Duration.ofMinutes(1);

  // JUnit 4 creates the instances of the suite's classes. One test runs at a time.
  private static volatile Supplier<ClusterManager> managers = MetastoreClusterManager::new;

  static {
    // The suite keeps objects of its own classes in maps.
    ObjectInputFilter.Config.setSerialFilter(ObjectInputFilter.Config.createFilter("io.vertx.**"));
  }

  /** Returns the stores of one cluster. The nodes of a test use them in turn. */
  abstract List<Metastore> stores();

  @TestFactory
  Stream<DynamicTest> suite() {
    stores().forEach(store -> Await.answer("the store serves", () -> store.get("/")));
    String selected = ".*(" + System.getProperty("vertx.suite", "") + ").*";
    return Stream.<Class<?>>of(
            Maps.class,
            Counters.class,
            Locks.class,
            Bus.class,
            Nodes.class,
            Failover.class,
            ComplexFailover.class)
        .flatMap(VertxSuite::tests)
        .filter(test -> name(test).matches(selected))
        .map(test -> DynamicTest.dynamicTest(name(test), () -> run(test)));
  }

  private static Stream<Description> tests(Class<?> type) {
    List<Description> tests = Request.aClass(type).getRunner().getDescription().getChildren();
    assertFalse(tests.isEmpty(), type::getName);
    return tests.stream();
  }

  private static String name(Description test) {
    return test.getTestClass().getSimpleName() + "." + test.getMethodName();
  }

  private void run(Description test) {
    String namespace = "/" + UUID.randomUUID();
    AtomicInteger nodes = new AtomicInteger();
    List<Metastore> stores = stores();
    run(
        test,
        () -> {
          Metastore store = stores.get(nodes.getAndIncrement() % stores.size());
          return new MetastoreClusterManager(
              store.withTimeout(PATIENT).namespace(namespace), PATIENT);
        });
  }

  /** Returns a new manager for the test that runs. */
  static ClusterManager manager() {
    return managers.get();
  }

  /** Runs one test of JUnit 4, which must pass. */
  static void run(Description test, Supplier<ClusterManager> managersOfTest) {
    managers = managersOfTest;
    Result result = new JUnitCore().run(Request.aClass(test.getTestClass()).filterWith(test));
    if (!result.wasSuccessful()) {
      throw new AssertionError(name(test), result.getFailures().getFirst().getException());
    }
    assertEquals(1, result.getRunCount() - result.getAssumptionFailureCount(), name(test));
  }

  public static final class Maps extends ClusteredAsyncMapTest {
    @Override
    protected ClusterManager getClusterManager() {
      return manager();
    }
  }

  public static final class Counters extends ClusteredSharedCounterTest {
    @Override
    protected ClusterManager getClusterManager() {
      return manager();
    }
  }

  // Only an override can turn on a test that its class ignores.
  @SuppressWarnings("JUnitMethodInvoked")
  public static final class Locks extends ClusteredAsynchronousLockTest {
    @Override
    protected ClusterManager getClusterManager() {
      return manager();
    }

    /** Vert.x leaves this test to real cluster managers. */
    @Test
    @Override
    public void testLockReleasedForClosedNode() throws Exception {
      super.testLockReleasedForClosedNode();
    }

    /** Vert.x leaves this test to real cluster managers. */
    @Test
    @Override
    public void testLockReleasedForKilledNode() throws Exception {
      super.testLockReleasedForKilledNode();
    }
  }

  public static final class Bus extends ClusteredEventBusTest {
    @Override
    protected ClusterManager getClusterManager() {
      return manager();
    }
  }

  public static final class Nodes extends NodeInfoTest {
    /** The tests read the list of nodes at once, but a node learns of another one from a watch. */
    @Override
    protected void startNodes(int count) {
      super.startNodes(count);
      ClusterManager first = ((VertxInternal) vertices[0]).clusterManager();
      assertWaitUntil(() -> first.getNodes().size() == count);
    }

    @Override
    protected ClusterManager getClusterManager() {
      return manager();
    }
  }

  public static final class Failover extends HATest {
    @Override
    protected ClusterManager getClusterManager() {
      return manager();
    }
  }

  // Only an override can change the number of rounds.
  @SuppressWarnings("JUnitMethodInvoked")
  public static final class ComplexFailover extends ComplexHATest {
    /** The test is random. Its ten rounds would take half as long as all other tests together. */
    @Test
    @Repeat(times = 3)
    @Override
    public void testComplexFailover() {
      super.testComplexFailover();
    }

    @Override
    protected ClusterManager getClusterManager() {
      return manager();
    }
  }
}

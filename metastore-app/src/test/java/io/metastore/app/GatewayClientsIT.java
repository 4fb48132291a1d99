package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.app.differential.OurNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The own tests of Python packages that use the JSON gateway, run against MetaStore: etcd3gw, a
 * client, and tooz, with which OpenStack's services coordinate themselves.
 */
final class GatewayClientsIT {
  /** Runs tests at the same time, because most of them wait. Prints those that fail. */
  private static final String RUNNER =
      """
      import concurrent.futures, os, sys, unittest

      port, *modules = sys.argv[1:]
      os.environ["TOOZ_TEST_ETCD_PORT"] = port
      os.environ["TOOZ_TEST_HTTP_URL"] = "http://127.0.0.1:" + port
      # Locks last longer than a process takes to start on a busy machine.
      os.environ["TOOZ_TEST_URL"] = (
          "etcd3+http://127.0.0.1:" + port + "?api_version=v3&lock_timeout=600")

      def names(suite):
          for test in suite:
              if isinstance(test, unittest.TestSuite):
                  yield from names(test)
              else:
                  yield test.id()

      def run(name):
          result = unittest.TestResult()
          unittest.defaultTestLoader.loadTestsFromName(name).run(result)
          return [name + ": " + text for _, text in result.errors + result.failures]

      # Each worker process imports this script.
      if __name__ == "__main__":
          every = list(names(unittest.defaultTestLoader.loadTestsFromNames(modules)))
          # What the tests print goes to the standard error.
          pool = concurrent.futures.ProcessPoolExecutor(12, initializer=os.dup2, initargs=(2, 1))
          with pool:
              failures = sum(pool.map(run, every), [])
          print("more than 10 tests" if len(every) > 10 else every, *failures)
      """;

  @TempDir private static Path folder;

  @SuppressWarnings("NullAway.Init") // NullAway does not know when JUnit calls start
  private static OurNode server;

  @BeforeAll
  static void start() throws Exception {
    server = OurNode.startReady(folder, "memory", Map.of());
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static String run(String module, String... tests) throws Exception {
    List<String> arguments = new ArrayList<>();
    arguments.add(String.valueOf(server.port()));
    arguments.addAll(List.of(tests));
    return Python.run(folder, module, module, RUNNER, arguments.toArray(String[]::new));
  }

  @Test
  void testsOfEtcd3gwPass() throws Exception {
    assertEquals("more than 10 tests\n", run("etcd3gw", "etcd3gw.tests.test_etcd3gw"));
  }

  @Test
  void testsOfToozPass() throws Exception {
    assertEquals(
        "more than 10 tests\n",
        run("tooz", "tooz.tests.test_coordination", "tooz.tests.test_partitioner"));
  }
}

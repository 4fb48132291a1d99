package io.metastore.vertx;

import io.metastore.api.Metastore;
import io.metastore.support.MemoryFolder;
import io.metastore.testkit.Await;
import io.metastore.testkit.ShortJvm;
import io.metastore.testkit.network.FreePorts;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.eventbus.FaultToleranceTest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.runner.Description;

/** Vert.x's suite on a server from the distribution. */
@Tag("nightly")
final class ServerSuiteIT extends VertxSuite {
  private static final String ENDPOINT = "http://127.0.0.1:" + FreePorts.next();

  private static Process server;
  private static Metastore client;

  @BeforeAll
  static void startServer(@TempDir(factory = MemoryFolder.class) Path folder) throws IOException {
    String version = System.getProperty("metastore.version");
    ProcessBuilder builder =
        new ProcessBuilder(
                "../../metastore-app/target/metastore-" + version + "/bin/metastore",
                "serve",
                "--data-dir=" + folder.resolve("data"),
                "--listen-client-urls=" + ENDPOINT,
                "--listen-peer-urls=http://127.0.0.1:" + FreePorts.next())
            .redirectErrorStream(true)
            .redirectOutput(Path.of("target/server.log").toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("METASTORE_JAVA_OPTS", ShortJvm.OPTIONS);
    server = builder.start();
    client = Metastore.remote(ENDPOINT).connect();
    Await.answer("the server serves; see target/server.log", () -> client.get("/"));
  }

  @AfterAll
  static void stopServer() throws InterruptedException {
    client.close();
    server.destroyForcibly().waitFor();
  }

  @Override
  List<Metastore> stores() {
    return List.of(client);
  }

  /** The other nodes are processes, in which Vert.x finds the manager on the class path. */
  @Test
  void consumersOfKilledProcessesDisappear() {
    run(
        Description.createTestDescription(Kills.class, "testFaultTolerance"),
        () -> new MetastoreClusterManager(client.namespace("/kills"), PATIENT));
  }

  public static final class Kills extends FaultToleranceTest {
    public Kills() {
      timeoutMs = Duration.ofMinutes(3).toMillis();
    }

    @Override
    protected ClusterManager getClusterManager() {
      return manager();
    }

    @Override
    protected List<String> getExternalNodeSystemProperties() {
      List<String> options = new ArrayList<>(List.of(ShortJvm.OPTIONS.split(" ", -1)));
      options.add("-Dvertx.metastore.endpoints=" + ENDPOINT);
      options.add("-Dvertx.metastore.namespace=/kills");
      return options;
    }
  }
}

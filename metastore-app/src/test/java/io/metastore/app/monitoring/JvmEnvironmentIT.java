package io.metastore.app.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.Command;
import io.metastore.app.ServerProcess;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The distribution among the options that platforms set for all Java programs. */
final class JvmEnvironmentIT {
  @TempDir private Path folder;

  /** Agent that needs the JDK's HTTP server, as exporters of metrics do. */
  public static final class Agent {
    private Agent() {}

    public static void premain(String className) throws ClassNotFoundException {
      System.err.println("the agent has " + Class.forName(className));
    }
  }

  private void writeAgent() throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
    manifest.getMainAttributes().putValue("Premain-Class", Agent.class.getName());
    String file = Agent.class.getName().replace('.', '/') + ".class";
    try (var jar = new JarOutputStream(Files.newOutputStream(folder.resolve("a.jar")), manifest);
        InputStream code = Objects.requireNonNull(Agent.class.getResourceAsStream("/" + file))) {
      jar.putNextEntry(new JarEntry(file));
      code.transferTo(jar);
    }
  }

  @Test
  void aMonitoredServerKeepsItsLimitAndAClientRunsBesideIt() throws Exception {
    writeAgent();
    Files.writeString(folder.resolve("options"), "-XX:+UseZGC");
    String monitoring =
        String.join(
            " -Dcom.sun.management.jmxremote.",
            "-javaagent:a.jar=com.sun.net.httpserver.HttpServer",
            "host=127.0.0.1",
            "port=" + FreePorts.next(),
            "authenticate=false",
            "ssl=false -Djava.rmi.server.hostname=127.0.0.1");
    Map<String, String> environment =
        Map.of(
            "JAVA_TOOL_OPTIONS",
            monitoring,
            "JDK_JAVA_OPTIONS",
            "-XX:+UseParallelGC -Xshare:off -XX:+PrintCommandLineFlags @options",
            "_JAVA_OPTIONS",
            "-Xmx4g -verbose:gc");
    try (ServerProcess server =
        ServerProcess.launch(folder, FreePorts.next(), environment, "--memory-limit=512MiB")) {
      server.awaitServing();
      assertTrue(server.errors().contains("the agent has class"), server.errors());
      assertFalse(server.errors().contains("may be exceeded"), server.errors());

      Command lock =
          Command.run(
              folder,
              environment,
              Command.metastore(
                  "lock",
                  "--endpoints=" + server.endpoint(),
                  "--command-timeout=60s",
                  "--ttl=5m",
                  "name",
                  "--",
                  "printenv",
                  "JAVA_TOOL_OPTIONS"));
      assertEquals(monitoring + "\n", lock.output(), lock::errors);
    }
  }
}

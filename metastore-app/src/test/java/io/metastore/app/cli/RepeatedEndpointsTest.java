package io.metastore.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.differential.OurNode;
import io.metastore.testkit.network.FreePorts;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.StandardStreams;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test of commands that get {@code --endpoints} twice, as from an alias and from their user. */
@Tag("long")
final class RepeatedEndpointsTest {
  @TempDir private Path folder;

  private String run(int exitCode, String command, String... endpoints) {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(text, true, StandardCharsets.UTF_8);
    String line = command + " --endpoints=" + String.join(" --endpoints=", endpoints);
    var variables = Map.of("METASTORE_CONTEXTS_FILE", folder.resolve("contexts").toString());
    var streams = new StandardStreams(InputStream.nullInputStream(), out, out, Set.of(), variables);
    int code = CommandLineInterface.run(line.split(" ", -1), out, streams);
    String said = text.toString(StandardCharsets.UTF_8);
    assertEquals(exitCode, code, line + ": " + said);
    return said;
  }

  private OurNode start(String name) throws Exception {
    return OurNode.startReady(
        folder.resolve(name), "memory", Map.of("initial-cluster-token", name));
  }

  @Test
  void aCommandReachesOneCluster() throws Exception {
    String patient = " --command-timeout=200s";
    String down = "127.0.0.1:" + FreePorts.next();
    try (OurNode first = start("first");
        OurNode second = start("second")) {
      for (String command :
          List.of(
              "put k v" + patient,
              "user list" + patient,
              "upgrade finalize",
              "bench put --total 1",
              "context set both")) {
        String said = run(ExitCodes.USAGE, command, first.endpoint(), second.endpoint());
        assertTrue(said.contains("different clusters"), said);
      }
      run(ExitCodes.UNAVAILABLE, "put k v --command-timeout=300ms", first.endpoint(), down);
      run(ExitCodes.NOT_FOUND, "get k" + patient, first.endpoint());

      run(0, "put k v" + patient, down, first.endpoint());
      assertEquals(
          "v", run(0, "get k" + patient, first.endpoint(), "localhost:" + first.port()).strip());
    }
  }
}

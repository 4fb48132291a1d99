package io.metastore.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.differential.OurNode;
import io.metastore.testkit.network.FreePorts;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.StandardStreams;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests of the cluster that {@code snapshot save}, {@code upgrade}, {@code bench} and {@code
 * migrate} take.
 */
final class NamedContextTest {
  private final Map<String, String> environment = new HashMap<>();
  @TempDir private Path folder;

  /** Runs a command, checks its exit code, and returns its output. */
  private String run(int exitCode, String command) {
    environment.put("METASTORE_CONTEXTS_FILE", folder.resolve("contexts.yaml").toString());
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(text, true, UTF_8);
    String[] words = command.split(" ", -1);
    for (int i = 0; i < words.length; i++) {
      words[i] = words[i].replace("FOLDER", folder.toString());
    }
    ByteArrayInputStream password = new ByteArrayInputStream("secret".getBytes(UTF_8));
    int code =
        CommandLineInterface.run(
            words, out, new StandardStreams(password, out, out, Set.of(), environment));
    assertEquals(exitCode, code, () -> command + ": " + text.toString(UTF_8));
    return text.toString(UTF_8);
  }

  @ParameterizedTest
  @ValueSource(strings = {"#", "# "})
  void aLongCommentMayConsistOfSurrogatePairs(String start) throws IOException {
    String text = start + "😀".repeat(40_000) + "\ncontexts: {prod: {endpoints: a.invalid:1}}";
    Files.writeString(folder.resolve("contexts.yaml"), text);
    assertTrue(run(0, "context list").contains("prod"));
  }

  @Test
  void anUnknownContextIsRefused() {
    for (String command :
        List.of(
            "bench put --context",
            "upgrade finalize --context",
            "snapshot save FOLDER/saved --context",
            "migrate --fence --from-context",
            "migrate --from 127.0.0.1:1 --to-context")) {
      String refusal = run(ExitCodes.USAGE, command + " absent");
      assertTrue(refusal.contains("context") && refusal.contains("absent"), refusal);
      assertFalse(refusal.contains("unknown flag"), refusal);
    }
  }

  @ParameterizedTest
  @Tag("long")
  @ValueSource(strings = {"context use", "METASTORE_CONTEXT", "ETCDCTL_ENDPOINTS"})
  void theChosenClusterIsTakenAndNamed(String choice) throws Exception {
    try (OurNode node = OurNode.startReady(folder.resolve("node"), "memory", Map.of())) {
      String url = "http://" + node.endpoint();
      String endpoints = "127.0.0.1:" + FreePorts.next() + "," + url;
      environment.put("ETCDCTL_COMMAND_TIMEOUT", "200s");
      run(0, "context set prod --command-timeout 200s --endpoints " + endpoints);
      switch (choice) {
        case "context use" -> run(0, "context use prod");
        case "METASTORE_CONTEXT" -> environment.put(choice, "prod");
        default -> environment.put(choice, endpoints);
      }
      String saved = run(0, "snapshot save FOLDER/saved --overwrite");
      assertTrue(saved.endsWith("source             " + url + "\n"), saved);
      saved = run(0, "snapshot save FOLDER/saved --overwrite --json");
      assertTrue(saved.contains("\"source\":\"" + url + "\""), saved);
      for (String command : List.of("upgrade status", "upgrade finalize")) {
        assertTrue(run(0, command).contains("Cluster at " + url));
      }
      // The wrong argument ends the command before it connects to the default port.
      String warned = run(ExitCodes.USAGE, "bench put --total 1 --cacert FOLDER/missing");
      assertTrue(warned.contains("using 127.0.0.1:2379, not the cluster of"), warned);
    }
  }

  @Test
  void ofSeveralMembersNoneIsSavedWithoutAQuorum() {
    String endpoints = "127.0.0.1:" + FreePorts.next() + ",127.0.0.1:" + FreePorts.next();
    String refusal = run(ExitCodes.FAILED, "snapshot save FOLDER/saved --endpoints " + endpoints);
    assertTrue(refusal.contains("name only that member"), refusal);
  }

  @Test
  @Tag("long")
  void aNamedContextGivesItsEndpointsAndItsUser() throws Exception {
    try (OurNode node = OurNode.start(Files.createDirectory(folder.resolve("node")), "memory")) {
      String endpoint = " --endpoints 127.0.0.1:" + node.port();
      String puts = "bench put --total 3 --warmup 0s --give-up 200s --key-prefix bench/";
      Files.writeString(folder.resolve("password"), "secret");
      run(0, "context set live --user root --password-file FOLDER/password" + endpoint);
      // The user is ignored while authentication is off.
      run(0, puts + " --context live");
      String patient = endpoint + " --command-timeout 200s";
      run(0, "user add root" + patient);
      run(0, "auth enable" + patient);
      assertTrue(run(0, puts + " --context live").contains("put: 3 requests"));
      assertTrue(run(0, "upgrade status --context live").contains("version"));
      run(0, "snapshot save FOLDER/saved --context live");
      // Beside --endpoints, only flags give a user. Without one, the member refuses these commands.
      run(0, "context use live");
      environment.putAll(Map.of("METASTORE_CONTEXT", "live", "ETCDCTL_USER", "root:secret"));
      assertTrue(run(1, puts + endpoint).contains("user name is empty"));
      run(0, "snapshot save FOLDER/context");
      assertTrue(run(1, "upgrade status" + endpoint).contains("needs a user"));
      run(1, "snapshot save FOLDER/refused" + endpoint);
      assertTrue(run(ExitCodes.USAGE, "migrate --fence").contains("--from is missing"));
      assertTrue(run(0, "migrate --fence --from-context live").contains("refuses changes"));
      assertTrue(run(1, puts + " --user root:wrong" + endpoint).contains("cannot log in as root"));
    }
  }
}

package io.metastore.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.differential.OurNode;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.StandardStreams;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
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

/** Tests of the commands that use a context only if a flag names it. */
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
      // Only a flag chooses a context. Without its user, the member refuses these commands.
      run(0, "context use live");
      environment.putAll(Map.of("METASTORE_CONTEXT", "live", "ETCDCTL_USER", "root:secret"));
      assertTrue(run(1, puts + endpoint).contains("user name is empty"));
      assertTrue(run(1, "upgrade status" + endpoint).contains("needs a user"));
      run(1, "snapshot save FOLDER/refused" + endpoint);
      assertTrue(run(ExitCodes.USAGE, "migrate --fence").contains("--from is missing"));
      assertTrue(run(0, "migrate --fence --from-context live").contains("refuses changes"));
      assertTrue(run(1, puts + " --user root:wrong" + endpoint).contains("cannot log in as root"));
    }
  }
}

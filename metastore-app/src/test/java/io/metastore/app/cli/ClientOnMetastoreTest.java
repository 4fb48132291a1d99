package io.metastore.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.differential.OurNode;
import io.metastore.testkit.network.FreePorts;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.command.ClientCommands;
import io.metastore.tools.terminal.StandardStreams;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
final class ClientOnMetastoreTest extends ClientClusterContract {
  @Override
  String start(Path folder) throws Exception {
    OurNode node = OurNode.start(folder, "memory");
    closers.add(node::close);
    return "http://127.0.0.1:" + node.port();
  }

  @Test
  void authenticationHasAStatus() {
    assertEquals("{\"enabled\":false}\n", run("auth status --json").ok());
  }

  @Test
  void theQuickParserOfGetAgreesWithPicocli() {
    store.put("/quick=", "x");
    for (String line :
        List.of(
            "/quick=",
            "--json /quick --prefix",
            "/quick= --command-timeout=1m --endpoints " + endpoint,
            "/quick= --json --json",
            "/quick= /quick=",
            "/quick= --json=false",
            "/quick= --user --json",
            "/quick= --user=a --password-file=absent",
            "/quick= --context=absent",
            "--prefix")) {
      // Only picocli knows --limit.
      assertEquals(run("get --limit=0 " + line), run("get " + line), line);
    }
  }

  @Test
  void aClusterWithoutAnAnswerHasItsOwnExitCode() {
    String nobody = " --command-timeout 200ms --endpoints 127.0.0.1:" + FreePorts.next();
    run("get a" + nobody).failed(ExitCodes.UNAVAILABLE, "http://127.0.0.1:");
    assertEquals(2, run("status" + nobody).exitCode());
    assertEquals(2, run("status --user a:b" + nobody).exitCode());
    assertEquals(2, run("status --user a --password-file absent" + nobody).exitCode());
  }

  @Test
  void theStartScriptAndTheHelpKnowEveryCommand() throws IOException {
    StandardStreams streams = StandardStreams.detached(System.out, System.err, Map.of());
    Set<String> names = new HashSet<>(ClientCommands.forKeys(streams).keySet());
    names.addAll(ClientCommands.forCluster(streams).keySet());
    names.addAll(List.of("context", "completion"));
    String script = Files.readString(Path.of("../bin/metastore"));
    String help = run("--help").ok();
    for (String name : names) {
      assertTrue(script.contains(" " + name + " |"), name);
      assertTrue(help.contains("\n  " + name + " "), name);
      assertTrue(run(name + " --help").ok().startsWith("Usage: metastore " + name), name);
    }
  }
}

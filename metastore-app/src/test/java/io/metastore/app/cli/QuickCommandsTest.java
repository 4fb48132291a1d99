package io.metastore.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.differential.OurNode;
import io.metastore.tools.command.QuickCommands;
import io.metastore.tools.terminal.StandardStreams;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the arguments that are read before picocli gets them. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class QuickCommandsTest {
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private final PrintStream out = new PrintStream(printed, true, UTF_8);
  private OurNode node;
  private Path home;
  private String endpoint;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    home = folder;
    node = OurNode.start(folder, "memory");
    endpoint = "http://127.0.0.1:" + node.port();
  }

  @AfterAll
  void stop() throws Exception {
    node.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "get /a",
        "get --prefix / --json",
        "get /none",
        "put /a list",
        "put --json /a b",
        "put /a",
        "del /a",
        "del /",
        "del --prefix /",
        "del --prefix / --yes",
        "lease grant 60s",
        "lease grant soon",
        "member list",
        "member --json list",
        "user list",
      })
  void aUsualFormDoesWithoutPicocliWhatItDoesWithIt(String line) throws IOException {
    String[] args = arguments(line);
    int quick = QuickCommands.run(args, reset()).orElseThrow();
    String quickText = withoutNumbers();

    int full = CommandLineInterface.commandLine(List.of(args), out, reset()).execute(args);

    assertEquals(full, quick);
    assertEquals(withoutNumbers(), quickText);
  }

  @Test
  void statusNeedsNoPicocli() throws IOException {
    assertTrue(QuickCommands.run(arguments("status --json"), reset()).isPresent());
    assertTrue(printed.toString(UTF_8).startsWith("{"), printed::toString);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "get",
        "get /a /b",
        "get /a --yes",
        "get /a --json --json",
        "get /a --json=false",
        "get /a --user",
        "put /a b c",
        "put /a b --prefix",
        "put /a b --ttl 5s",
        "put /a -- -b",
        "del /a --dry-run",
        "del --prefix / --yes=false",
        "del /a --help",
        "lease grant",
        "lease revoke 1",
        "member lsit",
        "member list all",
        "status -h",
        "--json status",
      })
  void everyOtherFormIsLeftToPicocli(String line) throws IOException {
    assertEquals(OptionalInt.empty(), QuickCommands.run(arguments(line), reset()));
    assertEquals("", printed.toString(UTF_8));
  }

  @Test
  void theConnectionMayBeNamedBeforeACommandWithSubcommands() {
    Path file = home.resolve("saved");
    new ClientCall(endpoint, home)
        .run("--endpoints=" + endpoint + " snapshot save", file.toString())
        .ok();
    assertTrue(Files.exists(file));
    new ClientCall(endpoint, home).run("--endpoints " + endpoint + " upgrade status").ok();
  }

  private String[] arguments(String line) {
    return (line + " --endpoints=" + endpoint + " --command-timeout 2m").split(" ");
  }

  /** Writes the key of the commands, and returns streams that have printed nothing. */
  private StandardStreams reset() {
    new ClientCall(endpoint, home).run("put /a first").ok();
    printed.reset();
    return StandardStreams.detached(out, out, Map.of("HOME", home.toString()));
  }

  /** Returns the output without revisions and ids of leases, which differ between two runs. */
  private String withoutNumbers() {
    return printed.toString(UTF_8).replaceAll("\\b[0-9a-f]*[0-9][0-9a-f]*\\b", "N");
  }
}

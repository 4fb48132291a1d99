package io.metastore.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.tools.context.AccessFlags;
import io.metastore.tools.terminal.StandardStreams;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** Every command that connects takes the same flags of the connection, around its name. */
final class ConnectionFlagsTest {
  private static final List<String> FLAGS =
      CommandSpec.forAnnotatedObject(new AccessFlags()).options().stream()
          .map(OptionSpec::longestName)
          .toList();

  private static final Set<String> WITHOUT_CONNECTION =
      Set.of(
          "serve",
          "etcd",
          "dev",
          "engines",
          "version",
          "help",
          "completion",
          "bench delay",
          // Each of its lines is a command with flags of its own.
          "bench batch",
          "snapshot status",
          "snapshot restore",
          "snapshot verify",
          "snapshot promote");

  private static CommandLine program(String command) {
    PrintStream out = new PrintStream(OutputStream.nullOutputStream());
    return CommandLineInterface.commandLine(
        List.of(command), out, StandardStreams.detached(out, out, Map.of()));
  }

  private static Stream<CommandLine> leaves(CommandLine line) {
    line.getCommandSpec().parser().collectErrors(true);
    return line.getSubcommands().isEmpty()
        ? Stream.of(line)
        : line.getSubcommands().values().stream().flatMap(ConnectionFlagsTest::leaves);
  }

  @Test
  void eachCommandTakesAllFlagsBeforeWithinAndAfterItsName() {
    List<String> flags = FLAGS.stream().flatMap(flag -> Stream.of(flag, "1s")).toList();
    assertTrue(flags.contains("--command-timeout"), flags::toString);
    CommandLine program = program("help");
    Set<String> refusing = new TreeSet<>();
    for (CommandLine command : leaves(program).toList()) {
      String name = command.getCommandSpec().qualifiedName().replace("metastore ", "");
      List<String> words = List.of(name.split(" "));
      for (int place = 0; place <= words.size(); place++) {
        List<String> line = new ArrayList<>(words);
        line.addAll(place, flags);
        ParseResult parsed =
            program.parseArgs(CommandLineInterface.normalize(line.toArray(String[]::new)));
        Set<String> taken = new TreeSet<>();
        for (ParseResult each = parsed; each != null; each = each.subcommand()) {
          each.matchedOptions().forEach(option -> taken.add(option.longestName()));
        }
        if (!taken.containsAll(FLAGS) || !parsed.asCommandLineList().contains(command)) {
          refusing.add(name);
        }
      }
    }
    assertEquals(new TreeSet<>(WITHOUT_CONNECTION), refusing);
  }

  @Test
  void theLauncherPassesOverTheSameFlags() throws IOException {
    String line =
        Files.readAllLines(Path.of("../bin/metastore")).stream()
            .filter(text -> text.contains("--endpoints |"))
            .findFirst()
            .orElseThrow();
    assertEquals(Set.copyOf(FLAGS), Set.of(line.strip().replace(")", "").split(" \\| ")));
  }
}

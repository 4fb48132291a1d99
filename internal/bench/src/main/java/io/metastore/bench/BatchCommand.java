package io.metastore.bench;

import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Command {@code metastore bench batch}. */
@Command(
    name = "batch",
    description = {
      "Run commands of bench in one process, so that the load generator stays warm.",
      "A line is a command with its options, such as: put --total 100 --key-prefix 'a b/'. After"
          + " its output comes a line 'exit' with its exit code. # begins a comment.",
    })
final class BatchCommand extends CheckedCommand {
  private static final int INVALID = 2;
  private static final String BYTE_ORDER_MARK = "\uFEFF";
  private static final Pattern WORD =
      Pattern.compile("\\s*+((?:[^\\s'\"]++|'[^']*+'|\"[^\"]*+\")++)");
  private static final Pattern QUOTED = Pattern.compile("'([^']*)'|\"([^\"]*)\"");

  @Parameters(
      paramLabel = "<file>",
      arity = "0..1",
      description = "File with the commands (standard input).")
  private @Nullable Path file;

  /** Returns the highest exit code of the commands. */
  @Override
  int run() {
    try (InputStream in = file == null ? System.in : new FileInputStream(file.toFile())) {
      return run(
          new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8.newDecoder())));
    } catch (CharacterCodingException e) {
      command().getErr().println("bench: the commands are not UTF-8: save them as UTF-8");
      return INVALID;
    } catch (IOException e) {
      command().getErr().println("bench: cannot read the commands: " + e.getMessage());
      return INVALID;
    }
  }

  private int run(BufferedReader lines) throws IOException {
    int worst = 0;
    for (String read = lines.readLine(); read != null; read = lines.readLine()) {
      String line = read.replace(BYTE_ORDER_MARK, "").strip();
      if (!line.isEmpty() && !line.startsWith("#")) {
        int exitCode = execute(line);
        command().getErr().flush();
        command().getOut().println("exit " + exitCode);
        command().getOut().flush();
        worst = Math.max(worst, exitCode);
      }
    }
    return worst;
  }

  private int execute(String line) {
    List<String> words = new ArrayList<>();
    Matcher word = WORD.matcher(line);
    for (int at = 0; at < line.length(); at = word.end()) {
      if (!word.region(at, line.length()).lookingAt()) {
        return refuse("a quote is not closed", line);
      }
      if (word.group(1).startsWith("#")) {
        break;
      }
      words.add(QUOTED.matcher(word.group(1)).replaceAll("$1$2"));
    }
    if (words.getFirst().equals("batch")) {
      return refuse("a batch cannot run another", line);
    }
    return BenchCommand.commandLine(BenchCommand.streams(command()))
        .setOut(command().getOut())
        .setErr(command().getErr())
        .execute(words.toArray(String[]::new));
  }

  private int refuse(String reason, String line) {
    command().getErr().println("bench: " + reason + ": " + line);
    return INVALID;
  }
}

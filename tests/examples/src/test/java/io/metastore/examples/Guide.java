package io.metastore.examples;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A document whose shell commands the tests run as they are written.
 *
 * @param file path below the root of the sources
 */
record Guide(String file) {
  private static final Pattern BLOCK = Pattern.compile("```sh\\n(.*?)```", Pattern.DOTALL);

  /** Returns the lines of the document's shell blocks that contain a text; at least one. */
  List<String> commands(String text) throws IOException {
    List<String> commands =
        BLOCK
            .matcher(Files.readString(Manual.file(file)))
            .results()
            .flatMap(block -> block.group(1).lines())
            .filter(line -> line.contains(text))
            .toList();
    if (commands.isEmpty()) {
      throw new AssertionError(file + " has no command with \"" + text + "\"");
    }
    return commands;
  }

  /** Returns the first command that contains a text. */
  String command(String text) throws IOException {
    return commands(text).getFirst();
  }

  /** Runs the first command that contains a text. It must succeed. Returns its output. */
  List<String> run(Path folder, String text) throws IOException, InterruptedException {
    return Program.run(folder, "sh", "-c", command(text));
  }
}

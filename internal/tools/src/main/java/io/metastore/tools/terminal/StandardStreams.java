package io.metastore.tools.terminal;

import io.metastore.api.Bytes;
import io.metastore.tools.ProgressLine;
import java.io.ByteArrayOutputStream;
import java.io.Console;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Standard streams and environment variables of a command.
 *
 * @param terminals the descriptors that are terminals: 0 for input, 1 for output, 2 for errors
 */
public record StandardStreams(
    InputStream in,
    OutputStream out,
    PrintStream err,
    Set<Integer> terminals,
    Map<String, String> environment) {

  /** Returns streams without input and without a terminal. */
  public static StandardStreams detached(
      OutputStream out, PrintStream err, Map<String, String> environment) {
    return new StandardStreams(InputStream.nullInputStream(), out, err, Set.of(), environment);
  }

  /** Returns the streams of this process. A write to its output throws if it fails. */
  public static StandardStreams ofProcess(PrintStream err) {
    Set<Integer> terminals = new HashSet<>();
    for (int descriptor = 0; descriptor <= 2; descriptor++) {
      if (ProgressLine.isTerminal(descriptor)) {
        terminals.add(descriptor);
      }
    }
    return new StandardStreams(
        System.in, new FileOutputStream(FileDescriptor.out), err, terminals, System.getenv());
  }

  /** Returns an environment variable; empty if it is not set or has no text. */
  public Optional<String> variable(String name) {
    Optional<String> value = Optional.ofNullable(environment.get(name));
    if (value.filter(text -> text.contains("\uFFFD")).isPresent()) {
      throw CommandFailure.usage(name + " has bytes that are not text in the locale: use UTF-8");
    }
    return value.filter(text -> !text.isEmpty());
  }

  /**
   * Returns the folder for temporary files, which may be as large as a snapshot. {@code /var/tmp}
   * is preferred to {@code /tmp}, which is often in memory.
   */
  public Path scratch() {
    Path system = Path.of(System.getProperty("java.io.tmpdir"));
    Path disk = Path.of("/var/tmp");
    return variable("TMPDIR")
        .map(Path::of)
        .orElse(system.equals(Path.of("/tmp")) && Files.isWritable(disk) ? disk : system);
  }

  /** Returns true if a person can answer questions. */
  public boolean isInteractive() {
    return terminals.contains(0);
  }

  /** Asks a question on standard error. Returns true if the answer is yes. */
  public boolean confirms(String question) throws IOException {
    err.print(SafeText.of(question) + " [y/N] ");
    err.flush();
    return List.of("y", "yes").contains(firstLine(in).strip().toLowerCase(Locale.ROOT));
  }

  /** Asks for a password without showing it; empty if input or output is no terminal. */
  // Without a terminal, Java 25 has no console.
  @SuppressWarnings("SystemConsoleNull")
  public Optional<String> askPassword(String prompt) {
    Console console = isInteractive() && terminals.contains(1) ? System.console() : null;
    return Optional.ofNullable(console)
        .map(terminal -> terminal.readPassword("%s: ", SafeText.of(prompt)))
        .map(String::new);
  }

  /**
   * Reads a line of UTF-8, without a byte order mark and without its end, and nothing behind it.
   */
  public static String firstLine(InputStream in) throws IOException {
    int bytesMax = 4096;
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
      line.write(next);
      if (line.size() > bytesMax) {
        throw CommandFailure.usage("a password or answer has more than " + bytesMax + " bytes");
      }
    }
    return SafeText.utf8(Bytes.copyOf(line.toByteArray()))
        .orElseThrow(() -> CommandFailure.usage("a password or answer is not UTF-8"))
        .replaceAll("^\uFEFF|\r$", "");
  }
}

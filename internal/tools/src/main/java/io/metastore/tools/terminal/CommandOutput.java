package io.metastore.tools.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.metastore.api.Bytes;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.ProgressLine;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.util.stream.Stream;

/** Buffered standard output of a command. A write that fails throws a {@link CommandFailure}. */
public final class CommandOutput {
  private final StandardStreams streams;
  private final OutputStream out;
  private final boolean json;
  private final boolean moves;
  private final boolean colours;
  private boolean listing;
  private String lastResult = "";

  /**
   * Creates the output.
   *
   * @param json true if results are lines of JSON
   */
  public CommandOutput(StandardStreams streams, boolean json) {
    this.streams = streams;
    this.json = json;
    out = new BufferedOutputStream(streams.out(), 1 << 16);
    moves = !"dumb".equals(streams.environment().get("TERM"));
    colours = isTerminal() && moves && streams.variable("NO_COLOR").isEmpty();
  }

  /** Returns true if results are lines of JSON. */
  public boolean isJson() {
    return json;
  }

  /** Returns true if the output is a terminal. */
  public boolean isTerminal() {
    return streams.terminals().contains(1);
  }

  /** Returns true if a program reads the output and has not asked for JSON. */
  public boolean isExact() {
    return !json && !isTerminal();
  }

  /** Prints one line, with escapes for control characters. */
  public void line(String text) {
    line(TextStyle.PLAIN, text);
  }

  /** Prints one line, with escapes for control characters, and on a terminal in a style. */
  public void line(TextStyle style, String text) {
    String safe = SafeText.of(text);
    write(((colours ? style.apply(safe) : safe) + "\n").getBytes(UTF_8));
  }

  /** Prints bytes as they are. A terminal gets escapes for all but line feeds and tabs. */
  public void exact(Bytes bytes) {
    write(isTerminal() ? SafeText.lines(bytes).getBytes(UTF_8) : bytes.toByteArray());
  }

  /** Prints a line of JSON. */
  public void json(OutputRow row) {
    write((row.json() + "\n").getBytes(UTF_8));
  }

  /** Prints the result of a command: as JSON on request, otherwise as a sentence. */
  public void result(OutputRow row, String sentence) {
    if (json) {
      json(row);
    } else {
      line(sentence);
    }
    lastResult = sentence;
    listing = false;
  }

  /** Returns true if output has begun that a failure would leave incomplete. */
  public boolean isListing() {
    return listing;
  }

  /** Begins a table, which must be closed. */
  public OutputTable table() {
    return new OutputTable(this);
  }

  /** Prints a whole table. */
  public void table(Stream<OutputRow> rows) {
    try (OutputTable table = table()) {
      rows.forEachOrdered(table::add);
    }
  }

  /** Empties the screen of a terminal. */
  public void clearScreen() {
    if (isTerminal() && moves && !json) {
      write("\033[H\033[2J".getBytes(UTF_8));
    }
  }

  /** Begins a progress bar on standard error, which must be closed. */
  public ProgressBar progress(String label, long total) {
    boolean visible = moves && streams.terminals().contains(2);
    return new ProgressBar(
        ProgressLine.on(new PrintWriter(streams.err(), false, UTF_8), visible), label, total);
  }

  /** Prints a line on standard error, after all output so far. */
  public void note(String text) {
    flush();
    streams.err().println(SafeText.of(text));
  }

  /** Writes what is buffered. */
  public void flush() {
    try {
      out.flush();
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private void write(byte[] bytes) {
    listing = true;
    try {
      out.write(bytes);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private CommandFailure failure(IOException e) {
    String reason = String.valueOf(e.getMessage());
    return new CommandFailure(
        reason.contains("Broken pipe") ? ExitCodes.BROKEN_PIPE : ExitCodes.DISK,
        "cannot write the output: "
            + reason
            + (lastResult.isEmpty() ? "" : ". The result was: " + lastResult));
  }
}

package io.metastore.tools.operation;

import io.metastore.client.RemoteSnapshot;
import io.metastore.tools.ProgressLine;
import io.metastore.tools.migrate.MigrationProgress;
import io.metastore.tools.terminal.SafeText;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;

/**
 * Output of a migration: a line for each step, and the lag. On a terminal the lag is one line that
 * is written anew every second; elsewhere it is a line every ten seconds. Belongs to one thread.
 */
final class MigrationOutput implements MigrationProgress, RemoteSnapshot.Progress, AutoCloseable {
  private static final long LINE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final PrintStream out;
  private final ProgressLine line;
  private long nextLine = System.nanoTime();

  MigrationOutput(PrintStream out, PrintWriter standardError) {
    this.out = out;
    line = ProgressLine.on(standardError);
  }

  @Override
  public void step(String text) {
    line.print("");
    out.println(SafeText.of(text));
  }

  @Override
  public void lag(long revision, long newest) {
    long behind = Math.max(0, newest - revision);
    show(
        "Revision "
            + revision
            + ", "
            + behind
            + (behind == 1 ? " revision" : " revisions")
            + " behind the source");
  }

  @Override
  public void copied(long versions) {
    show("Copied " + versions + " versions of keys");
  }

  private void show(String text) {
    long now = System.nanoTime();
    if (line.isVisible()) {
      line.print(text);
    } else if (now - nextLine >= 0) {
      nextLine = now + LINE_NANOS;
      out.println(text);
    }
  }

  @Override
  public void received(long received, long remaining) {
    line.received(received, remaining);
  }

  @Override
  public void close() {
    line.close();
  }
}

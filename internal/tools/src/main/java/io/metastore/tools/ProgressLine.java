package io.metastore.tools;

import io.metastore.client.RemoteSnapshot;
import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;

/**
 * Line with the progress of a transfer, which is written anew four times a second. There is none
 * unless standard error is a terminal. Belongs to one thread.
 */
public final class ProgressLine implements RemoteSnapshot.Progress, AutoCloseable {
  private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final double MEGABYTE = 1e6;
  private static final String START_OF_LINE = "\r\033[K";

  private final PrintWriter terminal;
  private final boolean visible;
  // When the first piece arrived; 0 before.
  private long started;
  private long writtenNanos;

  private ProgressLine(PrintWriter terminal, boolean visible) {
    this.terminal = terminal;
    this.visible = visible;
  }

  /** Creates a line on standard error, which is empty at first. */
  public static ProgressLine on(PrintWriter standardError) {
    return new ProgressLine(standardError, isTerminal(2));
  }

  /** Creates a line on standard error, which shows nothing unless that is a terminal. */
  public static ProgressLine on(PrintWriter standardError, boolean terminal) {
    return new ProgressLine(standardError, terminal);
  }

  /** Returns true if there is a terminal. */
  public boolean isVisible() {
    return visible;
  }

  /** Replaces the text of the line. */
  public void print(String text) {
    if (visible) {
      terminal.print(START_OF_LINE + text);
      terminal.flush();
    }
  }

  /**
   * Returns true if a file descriptor of this process is a terminal. The start script lists those.
   */
  public static boolean isTerminal(int descriptor) {
    return System.getProperty("metastore.terminals", "").contains(Integer.toString(descriptor));
  }

  @Override
  public void received(long received, long remaining) {
    long now = System.nanoTime();
    if (started == 0) {
      started = now;
      writtenNanos = now;
    }
    if (visible && now - writtenNanos > INTERVAL_NANOS) {
      writtenNanos = now;
      print(text(received, remaining, now - started));
    }
  }

  static String text(long received, long remaining, long nanos) {
    double rate = received / (nanos / 1e9);
    if (remaining == 1) {
      // The member does not know the size.
      return "%.0f MB, %.0f MB/s".formatted(received / MEGABYTE, rate / MEGABYTE);
    }
    return "%d %% of %.0f MB, %.0f MB/s, %.0f s left"
        .formatted(
            received * 100 / (received + remaining),
            (received + remaining) / MEGABYTE,
            rate / MEGABYTE,
            remaining / rate);
  }

  /** Removes the line. */
  @Override
  public void close() {
    print("");
  }
}

package io.metastore.bench.load;

import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Progress display of a run: a line that is overwritten on a terminal, and a new line every ten
 * seconds elsewhere. Used by the thread that waits for the run.
 */
public final class Progress {
  private static final long TERMINAL_PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long LOG_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final String ERASE_LINE = "\r\u001b[K";

  private final String label;
  private final PrintWriter err;
  private final boolean terminal;
  private long shownNanos;
  private long shownCount;
  private boolean dirty;

  /** Creates a display with a label. */
  public Progress(String label, PrintWriter err, boolean terminal) {
    this.label = label;
    this.err = err;
    this.terminal = terminal;
  }

  /** Shows the state if the last display is old enough. The counts are totals of the run. */
  void show(long succeeded, long failed, long elapsedNanos) {
    long period = terminal ? TERMINAL_PERIOD_NANOS : LOG_PERIOD_NANOS;
    if (elapsedNanos - shownNanos < period) {
      return;
    }
    double perSecond = (succeeded - shownCount) * 1e9 / (elapsedNanos - shownNanos);
    String line =
        String.format(
            Locale.ROOT,
            "%s: %,d done, %,.0f/s, %,d failed, %.0f s",
            label,
            succeeded,
            perSecond,
            failed,
            elapsedNanos / 1e9);
    err.print(terminal ? ERASE_LINE + line : line + System.lineSeparator());
    err.flush();
    shownNanos = elapsedNanos;
    shownCount = succeeded;
    dirty = terminal;
  }

  /** Erases the line on a terminal, so that the summary begins on an empty line. */
  void clear() {
    if (dirty) {
      err.print(ERASE_LINE);
      err.flush();
    }
  }
}

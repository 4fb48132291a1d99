package io.metastore.app.config.value;

import io.metastore.app.config.value.Setting.Refusal;
import io.metastore.tools.context.DurationText;
import java.time.Duration;

/**
 * History that automatic compaction keeps. Both values are zero if automatic compaction is
 * disabled.
 *
 * <p>Source: etcd {@code server/embed/etcd.go}, parseCompactionRetention. For a number of
 * revisions, etcd also accepts a duration and uses its nanoseconds as the number of revisions.
 *
 * @param period time for which history is kept, or zero
 * @param revisions number of revisions that are kept, or zero
 */
public record CompactionRetention(Duration period, long revisions) {
  /** Shortest period. There are ten checks per period, which would otherwise be a busy loop. */
  private static final Duration PERIOD_MIN = Duration.ofMillis(1);

  /** Longest period whose nanoseconds fit into 64 bits, as in Go. */
  private static final long HOURS_MAX = 2_562_047;

  private static final String FORMS =
      "must be a number of hours or a duration such as 30m or 1h30m, or 0 for no compaction";

  public static CompactionRetention parse(CompactionMode mode, String text) throws Refusal {
    return switch (mode) {
      case REVISION -> new CompactionRetention(Duration.ZERO, revisions(text));
      case PERIODIC -> new CompactionRetention(period(text), 0);
    };
  }

  /** Returns true if a retention has a unit of time. */
  public static boolean isDuration(String text) {
    return text.matches(".*[0-9.]\\p{L}?[smh]");
  }

  private static long revisions(String text) throws Refusal {
    return isDuration(text) ? duration(text).toNanos() : whole(text, Long.MAX_VALUE);
  }

  private static Duration period(String text) throws Refusal {
    Duration period = text.matches("\\+?[0-9]+") ? hours(text) : duration(text);
    if (period.isPositive() && period.compareTo(PERIOD_MIN) < 0) {
      throw new Refusal("must be at least 1ms, or 0 for no compaction");
    }
    return period;
  }

  private static Duration hours(String text) throws Refusal {
    return Duration.ofHours(whole(text, HOURS_MAX));
  }

  private static Duration duration(String text) throws Refusal {
    return DurationText.parse(text)
        .filter(found -> !found.isNegative())
        .orElseThrow(() -> new Refusal(FORMS));
  }

  private static long whole(String text, long max) throws Refusal {
    try {
      long number = Long.parseLong(text);
      if (number >= 0 && number <= max) {
        return number;
      }
    } catch (NumberFormatException e) {
      // Falls through to the refusal, which is the same for a word and for a number out of bounds.
    }
    throw new Refusal("must be a whole number from 0 to " + max);
  }
}

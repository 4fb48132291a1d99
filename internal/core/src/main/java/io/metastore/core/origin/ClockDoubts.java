package io.metastore.core.origin;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageView;
import io.metastore.core.message.ClockRecord;
import io.metastore.core.message.DoubtfulSpan;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.core.mvcc.StoredMessages;
import io.metastore.protocol.RevisionTimes;
import java.util.concurrent.TimeUnit;

/**
 * The times whose revision is in doubt, because the cluster's clock went back.
 *
 * <p>The times of revisions never decrease, so they hide that. The log shows it: a position is
 * earlier than the newest revision. Either the clock was ahead, or it is behind now, and nothing
 * tells which. So the doubt covers both. It begins where the clock may have jumped ahead, and ends
 * with the first position that has caught up.
 *
 * <pre>
 *   revision        2      3      4      5
 *   the clock       10:00  11:20  10:30  11:40
 *   recorded time   10:00  11:20  11:20  11:40    in doubt: after 10:00, and before 11:40
 * </pre>
 *
 * <p>The record of the doubts decides no command, and is in no digest or hash. Stateless.
 */
public final class ClockDoubts {
  private static final long STEP_MICROS = TimeUnit.MICROSECONDS.convert(RevisionTimes.STEP_MAX);

  /** A clock that loses more than this without a jump before was reset, as by a dead battery. */
  private static final long RESET_MICROS = TimeUnit.DAYS.toMicros(365);

  /** Limits the search for the jump, which runs on the apply thread. */
  private static final int SEARCH_STEPS_MAX = 256;

  private static final int SPANS_MAX = 64;

  private ClockDoubts() {}

  /** Returns the record in a view; an empty one if the store has none. */
  public static ClockRecord stored(StorageView view) {
    return view.get(Keyspace.META, StoreMeta.CLOCK_KEY)
        .map(row -> StoredMessages.decode(ClockRecord.parser(), row, "the record of the clock"))
        .orElse(ClockRecord.getDefaultInstance());
  }

  /** Returns true if a position of the log with this time would begin, widen or end a doubt. */
  public static boolean isNews(ReadState state, long clockMicros) {
    long newestMicros = new OriginReader(state).timeMicros(state.revisionToRead());
    return isNews(stored(state.view()), newestMicros, clockMicros);
  }

  static boolean isNews(ClockRecord record, long newestMicros, long clockMicros) {
    if (clockMicros <= 0) {
      return false;
    }
    return record.hasOpenMicros()
        ? clockMicros >= newestMicros || clockMicros < record.getLowestMicros() - STEP_MICROS
        : clockMicros < newestMicros - STEP_MICROS;
  }

  /** Returns the record after a position whose time {@linkplain #isNews is news}. */
  static ClockRecord after(
      ClockRecord record, OriginReader origins, long newestMicros, long clockMicros) {
    ClockRecord.Builder next = record.toBuilder();
    if (clockMicros < newestMicros) {
      long from = beginning(origins, newestMicros, clockMicros);
      return next.setOpenMicros(
              record.hasOpenMicros() ? Math.min(from, record.getOpenMicros()) : from)
          .setLowestMicros(clockMicros)
          .build();
    }
    next.addSpans(
        DoubtfulSpan.newBuilder()
            .setAfterMicros(record.getOpenMicros())
            .setBeforeMicros(clockMicros));
    if (next.getSpansCount() > SPANS_MAX) {
      DoubtfulSpan oldest = next.getSpans(0);
      DoubtfulSpan.Builder merged = next.removeSpans(0).getSpansBuilder(0);
      merged.setAfterMicros(Math.min(merged.getAfterMicros(), oldest.getAfterMicros()));
      merged.setBeforeMicros(Math.max(merged.getBeforeMicros(), oldest.getBeforeMicros()));
    }
    return next.clearOpenMicros().clearLowestMicros().build();
  }

  /**
   * Returns the last time that is not in doubt. A jump ahead leaves a pause between two revisions
   * that is as long as the error. Without such a pause the clock has drifted, or is behind now.
   */
  private static long beginning(OriginReader origins, long newestMicros, long clockMicros) {
    long error = newestMicros - clockMicros;
    long first = origins.firstAfter(clockMicros);
    long lastSure = origins.timeMicros(first - 1);
    if (lastSure == 0) {
      return error > RESET_MICROS ? newestMicros : clockMicros;
    }
    for (int step = 0; step < SEARCH_STEPS_MAX && origins.timeMicros(first - 1) != 0; step++) {
      long earlier = origins.firstAfter(origins.timeMicros(first) - error);
      if (earlier == first) {
        return origins.timeMicros(first - 1);
      }
      first = earlier;
    }
    return lastSure;
  }

  /** Returns true if the revision of a time is in doubt. */
  static boolean covers(ClockRecord record, long timeMicros) {
    return (record.hasOpenMicros() && timeMicros > record.getOpenMicros())
        || record.getSpansList().stream()
            .anyMatch(s -> s.getAfterMicros() < timeMicros && timeMicros < s.getBeforeMicros());
  }
}

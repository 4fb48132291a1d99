package io.metastore.core.mvcc;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.message.Descent;
import io.metastore.core.message.RevisionGap;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * Jump of a store's revision over all revisions that a disaster may have lost (ADR 33). Stateless.
 *
 * <p>A backup does not know what was written after it, nor whether it was restored before. Only the
 * time tells two restores apart. So the store jumps to the <em>revision of the clock</em>, which
 * grows faster than any cluster writes. No revision is above the clock's at the time when it is
 * given out, and so a jump passes all earlier revisions. Those count as {@linkplain RevisionGaps
 * compacted}, so that a client with a lost revision gets an error. Gaps need cluster version 8. An
 * automatic recovery must not raise an older version, and compacts the whole history instead.
 *
 * <p>The only founder of a cluster jumps before it starts. Several founders must have the same
 * store, but restore at different times. Their stores wait for the time of the first log entry.
 */
public final class RevisionJump {
  /** Size of a jump from a revision that is ahead of the clock, so that the clock is no guide. */
  public static final long WITHOUT_CLOCK = 1_000_000_000;

  /**
   * The clock has 100,000 revisions a second since 2025. That stays below 10^14 until 2056, and so
   * within the digits that Lua prints and JavaScript holds.
   */
  private static final long MICROS_PER_REVISION = 10;

  private static final long START_MICROS =
      Instant.parse("2025-01-01T00:00:00Z").toEpochMilli() * 1000;

  /** Longer than an epoch of origins, so that the revisions on both sides share no row. */
  private static final long LENGTH_MIN = 1 << 16;

  private RevisionJump() {}

  /**
   * Returns the revision after a jump.
   *
   * @param known highest revision that is known to have been given out
   * @param timeMicros time of the jump, since 1970
   * @param withoutClock size of the jump if {@code known} is ahead of the clock
   */
  public static long target(long known, long timeMicros, long withoutClock) {
    long ofClock = (timeMicros - START_MICROS) / MICROS_PER_REVISION;
    return known > ofClock + LENGTH_MIN
        ? known + withoutClock
        : Math.max(ofClock, known + LENGTH_MIN);
  }

  /**
   * Lets a store that no member runs on jump, durably and at once. Returns its new state.
   *
   * @param known highest revision that was given out, if that is known to be above the store's
   * @param withoutClock as for {@link #target}
   * @param knowsGaps true from cluster version 8 on
   */
  public static StoreState now(
      StorageEngine engine, long known, long timeMicros, long withoutClock, boolean knowsGaps) {
    WriteBatch batch = new WriteBatch();
    StoreState state;
    try (PublishedView view = StoreMeta.publish(engine)) {
      StoreState old = view.state();
      long target = target(Math.max(known, old.revision()), timeMicros, withoutClock);
      long mark = knowsGaps ? old.compactedRevision() : target;
      state =
          new StoreState(
              old.appliedIndex(), old.appliedTerm(), target, mark, old.keys(), old.alarms());
      batch.put(Keyspace.META, StoreMeta.STATE_KEY, state.encoded());
      batch.delete(Keyspace.META, StoreMeta.JUMP_KEY);
      StoredDescent.put(batch, descent(view.view(), old.revision(), target, mark));
    }
    engine.commit(batch);
    engine.flush();
    return state;
  }

  /** Records durably whether a store jumps at its first log entry. A jump needs version 8. */
  public static void atFirstEntry(StorageEngine engine, boolean jumps) {
    WriteBatch batch = new WriteBatch();
    if (jumps) {
      batch.put(Keyspace.META, StoreMeta.JUMP_KEY, new byte[] {1});
    } else {
      batch.delete(Keyspace.META, StoreMeta.JUMP_KEY);
    }
    engine.commit(batch);
    engine.flush();
  }

  /** Returns true if a store waits for its first log entry in order to jump. */
  public static boolean isAwaited(StorageView view) {
    return view.get(Keyspace.META, StoreMeta.JUMP_KEY).isPresent();
  }

  /** Makes the awaited jump, before the commands of an entry that has a time. */
  public static void apply(MvccWriter writer, long timeMicros) {
    long target = target(writer.revision(), timeMicros, WITHOUT_CLOCK);
    Descent descent = descent(writer.view(), writer.revision(), target, writer.compactedRevision());
    writer.continueAt(target, writer.keys());
    writer.view().delete(Keyspace.META, StoreMeta.JUMP_KEY);
    StoredDescent.put(writer.view(), descent);
  }

  private static Descent descent(StorageView view, long from, long to, long mark) {
    Descent old = StoredDescent.of(view);
    RevisionGap added = RevisionGap.newBuilder().setFrom(from).setTo(to).build();
    List<RevisionGap> gaps =
        Stream.concat(old.getGapsList().stream(), Stream.of(added))
            .filter(gap -> gap.getTo() > mark)
            .toList();
    return old.toBuilder().setFirstRevision(to).clearGaps().addAllGaps(gaps).build();
  }
}

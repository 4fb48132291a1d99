package io.metastore.protocol.history;

import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.protocol.history.BatchedWrites.TxnCount;
import io.metastore.protocol.history.BatchedWrites.Write;
import io.metastore.protocol.history.BatchedWrites.Written;
import io.metastore.protocol.typed.RestoreHeader;
import java.util.Iterator;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * Plan to give keys the values that they had at an earlier revision, in the store's history or in a
 * backup. It writes new revisions, so a restore can be undone by another one. Immutable.
 *
 * <p>The components determine every write, so a preview and the restore may happen in different
 * processes. A key is written only if it is still as at {@code base}. Keys that need no write at
 * {@code base} are not touched, whatever happens to them later.
 *
 * <p>By default keys that were created since are deleted. A key that had a lease then, or has one
 * at {@code base}, is skipped: it stands for a running program, such as the holder of a lock.
 *
 * @param keys one key or a range
 * @param past the keys to go back to
 * @param base the revision that the preview shows as the present
 * @param keepsNewKeys true to keep the keys that did not exist in {@code past}
 * @param includesLeased true to restore keys with leases too. A key that exists keeps its present
 *     lease, and a key that is created again has none
 */
public record Restoration(
    Keys keys, PastKeys past, long base, boolean keepsNewKeys, boolean includesLeased) {
  /** Checks that the base is positive. */
  public Restoration {
    if (base < 1) {
      throw new IllegalArgumentException("revisions begin at 1: base " + base);
    }
  }

  /** Effect of a restore on a key that differs. */
  public enum Effect {
    /** The key was deleted since, and is created again. */
    CREATE,
    /** The key gets its earlier value. */
    UPDATE,
    /** The key was created since, and is deleted. */
    DELETE,
    /** The key was created since, and stays. */
    KEEP_NEW,
    /** The key had or has a lease, and stays as it is. */
    SKIP_LEASED;

    /** Returns true if the key is written or deleted. */
    public boolean writes() {
      return this == CREATE || this == UPDATE || this == DELETE;
    }
  }

  /**
   * Effect on one key.
   *
   * @param difference from the present ({@code before}) to the earlier revision ({@code after})
   */
  public record KeyStep(Effect effect, KeyDifference difference) {}

  /**
   * Numbers of keys by their {@link Effect}.
   *
   * @param losingLease those of the created keys that had a lease, and come back without one
   * @param transactions the number of transactions with a server's default limits. With more than
   *     one, the restore is not atomic
   */
  public record Preview(
      long created,
      long updated,
      long deleted,
      long keptNew,
      long skippedLeased,
      long losingLease,
      long transactions) {
    /** Returns the number of keys that are written or deleted. */
    public long writes() {
      return created + updated + deleted;
    }
  }

  /** Returns a plan with the defaults, whose base is the store's current revision. */
  public static Restoration of(Metastore store, Keys keys, PastKeys past) {
    long now = store.range(Range.of(keys).keysOnly().limit(1)).revision();
    return new Restoration(keys, past, now, false, false);
  }

  /** Returns the same plan with other choices. */
  public Restoration with(boolean keepNewKeys, boolean includeLeased) {
    return new Restoration(keys, past, base, keepNewKeys, includeLeased);
  }

  /**
   * Computes what a restore would do, and writes nothing.
   *
   * @param steps gets each key that differs, in key order
   */
  public Preview preview(Metastore store, Consumer<KeyStep> steps) {
    long[] counts = new long[Effect.values().length];
    long losingLease = 0;
    TxnCount transactions = new TxnCount();
    for (Iterator<KeyStep> all = steps(store).iterator(); all.hasNext(); ) {
      KeyStep step = all.next();
      counts[index(step.effect())]++;
      if (step.effect().writes()) {
        transactions.add(write(step.difference()));
      }
      if (step.effect() == Effect.CREATE && step.difference().after().orElseThrow().lease() != 0) {
        losingLease++;
      }
      steps.accept(step);
    }
    return new Preview(
        counts[index(Effect.CREATE)],
        counts[index(Effect.UPDATE)],
        counts[index(Effect.DELETE)],
        counts[index(Effect.KEEP_NEW)],
        counts[index(Effect.SKIP_LEASED)],
        losingLease,
        transactions.transactions());
  }

  // The number does not leave this class.
  @SuppressWarnings("EnumOrdinal")
  private static int index(Effect effect) {
    return effect.ordinal();
  }

  /**
   * Restores the keys in key order, and stops before the first transaction with a conflict. After a
   * failure the same plan can be applied again. After a conflict a new plan does the rest.
   *
   * @param progress gets the number of keys that are restored, after each transaction
   */
  public Written apply(Metastore store, LongConsumer progress) {
    return RestoreHeader.during(past.revision(), () -> writeAll(store, progress));
  }

  private Written writeAll(Metastore store, LongConsumer progress) {
    BatchedWrites writes = new BatchedWrites(store, progress);
    for (Iterator<KeyStep> all = steps(store).iterator(); all.hasNext(); ) {
      KeyStep step = all.next();
      if (step.effect().writes() && !writes.add(write(step.difference()))) {
        break;
      }
    }
    return writes.finish();
  }

  /** Returns false if a compaction is known to have discarded the revision {@code base}. */
  public boolean isUndoable(Metastore store) {
    try {
      store.range(Range.of(keys).keysOnly().limit(1).at(base));
      return true;
    } catch (MetastoreException e) {
      return e.code() != ErrorCode.COMPACTED;
    }
  }

  private Stream<KeyStep> steps(Metastore store) {
    return KeyDifference.between(store.stream(Range.of(keys).at(base)), past.reader().apply(keys))
        .map(difference -> new KeyStep(effect(difference), difference));
  }

  private Effect effect(KeyDifference difference) {
    boolean leased =
        Stream.of(difference.before(), difference.after())
            .flatMap(Optional::stream)
            .anyMatch(entry -> entry.lease() != 0);
    if (leased && !includesLeased) {
      return Effect.SKIP_LEASED;
    }
    return switch (difference.kind()) {
      case ADDED -> Effect.CREATE;
      case CHANGED -> Effect.UPDATE;
      case REMOVED -> keepsNewKeys ? Effect.KEEP_NEW : Effect.DELETE;
    };
  }

  private static Write write(KeyDifference difference) {
    return new Write(
        difference.key(),
        difference.after().map(KeyValue::value),
        OptionalLong.of(difference.before().map(KeyValue::modRevision).orElse(0L)),
        difference.before().filter(entry -> entry.lease() != 0).isPresent());
  }
}

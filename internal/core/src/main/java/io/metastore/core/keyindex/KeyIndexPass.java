package io.metastore.core.keyindex;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.mvcc.ChangedKeys;
import io.metastore.core.mvcc.KeyRecord;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Pass over the keys that moves the position of the key index. It makes the blocks for the keys of
 * a section of LOG anew, or all blocks. Its last step records the position.
 *
 * <p>A step may use any later view of the same store, because LOG has the changes in between. So
 * the index is valid after each step, and a pass may be abandoned.
 *
 * <p>Not thread-safe.
 */
public final class KeyIndexPass {
  /**
   * Sizes of an index. Readers do not depend on them.
   *
   * @param blockKeysMax at least 2. A new block gets half as many, so that it has room to grow
   * @param stepKeys number of keys after which a step ends; at least {@code blockKeysMax}
   * @param valueFactor a block is stored only if its values are this many times as large
   */
  public record Limits(int blockKeysMax, int stepKeys, int valueFactor) {
    /** Limits of a member. A step takes some milliseconds. */
    public static final Limits DEFAULT = new Limits(128, 4096, 16);
  }

  /** Keys count once more for each multiple of this size, which bounds blocks and batches. */
  private static final int KEY_BYTES = 256;

  /** Likewise for their values, which bounds what a step or the renewal of a block reads. */
  private static final int VALUE_BYTES = 16 << 10;

  /** Number of looks at small values after which one more changed key is skipped between looks. */
  private static final int LOOKS_PER_STRIDE = 8;

  private final Limits limits;
  // Null in a pass over all keys.
  private final @Nullable NavigableSet<byte[]> changed;
  private final Revision target;
  // True if a run of small values may be sampled, because the section has no very large value.
  private final boolean sampled;
  // The keys before this one are done; null if all are.
  private byte @Nullable [] next = {};
  // The part of a deleted block that the last step has not covered again.
  private @Nullable KeyRange uncovered;
  private long keysLeft;
  // Number of looks in a row that have found no large value.
  private int smallValues;

  private KeyIndexPass(
      Limits limits, @Nullable NavigableSet<byte[]> changed, Revision target, boolean sampled) {
    this.sampled = sampled;
    this.limits = limits;
    this.changed = changed;
    this.target = target;
  }

  /**
   * Returns the next pass; empty if the store needs none.
   *
   * @param view the newest published view, held by the caller during the call
   * @param lagMin number of revisions after the position that are worth a pass; at least 1
   * @param largePut revision of the newest put of a very large value
   */
  public static Optional<KeyIndexPass> next(
      PublishedView view, long lagMin, long largePut, Limits limits) {
    Revision end = new Revision(view.revisionToRead() + 1, 0);
    Optional<Revision> position = KeyIndexRows.position(view.view());
    long lag = position.map(at -> end.main() - at.main()).orElse(Long.MAX_VALUE);
    // A mirror changes keys without entries in LOG. Only a store without history becomes one.
    if (view.state().isMirror() || lag < lagMin || (position.isEmpty() && isEmpty(view))) {
      return Optional.empty();
    }
    if (position.isEmpty() || lag > Math.max(view.keys(), ChangedKeys.ENTRIES_MAX)) {
      return Optional.of(new KeyIndexPass(limits, null, end, false));
    }
    ChangedKeys section = ChangedKeys.since(view, position.get(), KeyRange.all());
    boolean sampled = largePut < position.get().main();
    return Optional.of(new KeyIndexPass(limits, section.keys(), section.end(), sampled));
  }

  private static boolean isEmpty(PublishedView view) {
    return view.keys() == 0 && !KeyIndexRows.hasBlock(view.view(), KeyRange.all());
  }

  /** Returns true after the last step. */
  public boolean isComplete() {
    return next == null;
  }

  /**
   * Returns the rows of the next step.
   *
   * @param view a view that has the rows of the earlier steps
   */
  public WriteBatch step(StorageView view) {
    WriteBatch batch = new WriteBatch();
    keysLeft = limits.stepKeys();
    if (uncovered != null) {
      next = coverAgain(view, uncovered, batch);
    }
    while (next != null && keysLeft > 0) {
      byte[] key = changed == null ? next : changed.ceiling(next);
      next = key == null ? null : renew(view, key, batch);
    }
    if (next == null) {
      KeyIndexRows.putPosition(batch, target);
    }
    return batch;
  }

  /** Renews the block of a key, or begins one at it. Returns the first key that is not done. */
  private byte @Nullable [] renew(StorageView view, byte[] key, WriteBatch batch) {
    keysLeft--;
    try (Cursor blocks = KeyIndexRows.blocksFrom(view, key)) {
      if (!blocks.next()) {
        return begin(view, KeyRange.from(key), batch);
      }
      KeyBlock block = KeyIndexRows.block(blocks);
      if (!block.range().contains(key)) {
        return begin(view, KeyRange.of(key, block.range().from()), batch);
      }
      smallValues = 0;
      KeyIndexRows.deleteBlock(batch, block);
      return coverAgain(view, block.range(), batch);
    }
  }

  /** Covers the range of a deleted block. No change would lead a later pass to its other keys. */
  private byte @Nullable [] coverAgain(StorageView view, KeyRange range, WriteBatch batch) {
    byte[] done = cover(view, range, true, batch);
    uncovered = done != null && range.contains(done) ? new KeyRange(done, range.to()) : null;
    return done;
  }

  /**
   * Begins blocks at the first key of a range that has none. A small value or a delete seldom makes
   * a range worth a block, and so causes no scan.
   */
  private byte @Nullable [] begin(StorageView view, KeyRange range, WriteBatch batch) {
    byte[] key = range.from();
    if (changed == null
        || view.get(Keyspace.CURRENT, key)
            .map(record -> entry(key, record))
            .filter(entry -> entry.valueBytes() >= (long) limits.valueFactor() * entry.bytes())
            .isPresent()) {
      smallValues = 0;
      return cover(view, range, changed == null, batch);
    }
    // In a run of small values the looks become samples. The next block is never passed over.
    int skipped =
        sampled ? Math.min(smallValues++ / LOOKS_PER_STRIDE, limits.blockKeysMax() / 2) : 0;
    for (byte[] later : changed.tailSet(key, false)) {
      if (skipped-- == 0 || !range.contains(later)) {
        return later;
      }
    }
    return null;
  }

  private static KeyBlock.Entry entry(byte[] key, byte[] encodedRecord) {
    KeyRecord record = KeyRecord.decode(encodedRecord);
    // A scan does not pass a separate value, so no block is needed to avoid it.
    return new KeyBlock.Entry(key, record.metadata(), record.isHeader() ? 0 : record.valueLength());
  }

  /**
   * Makes blocks for a range that has none. It ends early at the end of the step.
   *
   * @param whole false to end early at small values, too
   */
  private byte @Nullable [] cover(
      StorageView view, KeyRange range, boolean whole, WriteBatch batch) {
    List<KeyBlock.Entry> entries = new ArrayList<>();
    byte[] from = range.from();
    long weight = 0;
    try (Cursor keys = view.scan(Keyspace.CURRENT, range, ScanDirection.FORWARD)) {
      while (keys.next()) {
        entries.add(entry(keys.key(), keys.value()));
        weight += weight(entries.getLast());
        keysLeft -= weight(entries.getLast());
        if (weight > limits.blockKeysMax() && entries.size() > 1) {
          List<KeyBlock.Entry> half = entries.subList(0, entries.size() / 2);
          byte[] to = entries.get(half.size()).key();
          boolean stored = store(KeyRange.of(from, to), half, batch);
          if (keysLeft <= 0 || (!stored && !whole)) {
            return to;
          }
          weight -= half.stream().mapToLong(KeyIndexPass::weight).sum();
          half.clear();
          from = to;
        }
      }
    }
    store(new KeyRange(from, range.to()), entries, batch);
    return range.to().orElse(null);
  }

  private static long weight(KeyBlock.Entry entry) {
    return 1L + entry.key().length / KEY_BYTES + entry.valueBytes() / VALUE_BYTES;
  }

  /** Returns false if the values are too small for a block. */
  private boolean store(KeyRange range, List<KeyBlock.Entry> entries, WriteBatch batch) {
    KeyBlock block = KeyBlock.of(range, entries);
    long bytes = (long) block.encoded().length + range.to().map(to -> to.length).orElse(0);
    long values = entries.stream().mapToLong(KeyBlock.Entry::valueBytes).sum();
    if (entries.isEmpty() || values < limits.valueFactor() * bytes) {
      return false;
    }
    KeyIndexRows.putBlock(batch, block);
    return true;
  }
}

package io.metastore.core.apply;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.message.AppliedOrigin;
import io.metastore.core.mvcc.OverlayView;
import io.metastore.core.mvcc.StoreMeta;
import io.metastore.core.mvcc.StoredDescent;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Record of the applied entries. It ensures that an entry is applied once, even if it is in the log
 * twice because it was submitted again after a change of leaders.
 *
 * <p>For each origin (one run of one member) the record holds the newest batch number, and a bit
 * for each of the {@value #WINDOW} batches before it. Older batches count as applied, because
 * nothing waits for them any more. At most {@value #ORIGINS_MAX} origins are kept; those that were
 * silent for longest are removed.
 *
 * <pre>
 *   origin 7: newest 12, seen 1011    12, 11 and 9 were applied, 10 was not and may still come
 * </pre>
 *
 * <p>Part of the replicated state, in META. Belongs to the apply thread.
 */
public final class AppliedEntries {
  /**
   * Largest distance between a batch and the newest one of its origin. Fewer batches than that are
   * ever under way at once.
   */
  static final int WINDOW = 64;

  /** Number of origins that are remembered. */
  static final int ORIGINS_MAX = 64;

  /**
   * Applied batches of one origin.
   *
   * @param newest highest batch number
   * @param seen bit {@code n} is set if the batch {@code newest - n} was applied
   * @param index log index of the origin's last entry
   */
  private record SeenBatches(long newest, long seen, long index) {
    static final int BYTES = 3 * Long.BYTES;

    boolean has(long batch) {
      long back = newest - batch;
      return back >= WINDOW || (back >= 0 && ((seen >>> back) & 1) == 1);
    }

    SeenBatches with(long batch, long at) {
      if (batch <= newest) {
        return new SeenBatches(newest, seen | (1L << (newest - batch)), at);
      }
      long ahead = batch - newest;
      return new SeenBatches(batch, (ahead < WINDOW ? seen << ahead : 0) | 1, at);
    }

    byte[] encoded() {
      return ByteBuffer.allocate(BYTES).putLong(newest).putLong(seen).putLong(index).array();
    }

    static SeenBatches decode(byte[] encoded) {
      if (encoded.length != BYTES) {
        throw new StorageException(
            "the record of an origin's entries is damaged: " + encoded.length + " bytes");
      }
      ByteBuffer in = ByteBuffer.wrap(encoded);
      return new SeenBatches(in.getLong(), in.getLong(), in.getLong());
    }
  }

  // Keyed by origin, in an order that is the same on every member.
  private final Map<Long, SeenBatches> origins = new TreeMap<>();

  private AppliedEntries() {}

  /** Reads the record that a store holds. */
  static AppliedEntries read(StorageView view) {
    AppliedEntries entries = new AppliedEntries();
    KeyRange all = KeyRange.prefix(StoreMeta.originPrefix());
    try (Cursor cursor = view.scan(Keyspace.META, all, ScanDirection.FORWARD)) {
      while (cursor.next()) {
        long origin = ByteBuffer.wrap(cursor.key()).getLong(all.from().length);
        entries.origins.put(origin, SeenBatches.decode(cursor.value()));
      }
    }
    return entries;
  }

  /** Returns the record that a store holds, for a backup that log entries will follow. */
  public static List<AppliedOrigin> list(StorageView view) {
    return read(view).origins.entrySet().stream()
        .map(
            run ->
                AppliedOrigin.newBuilder()
                    .setOrigin(run.getKey())
                    .setNewest(run.getValue().newest())
                    .setSeen(run.getValue().seen())
                    .setIndex(run.getValue().index())
                    .build())
        .toList();
  }

  /** Returns the changes that give a store the record of a backup. */
  public static WriteBatch restoring(List<AppliedOrigin> origins) {
    WriteBatch batch = new WriteBatch();
    for (AppliedOrigin run : origins) {
      batch.put(
          Keyspace.META,
          StoreMeta.originKey(run.getOrigin()),
          new SeenBatches(run.getNewest(), run.getSeen(), run.getIndex()).encoded());
    }
    return batch;
  }

  /**
   * Adds an entry.
   *
   * @param index log index of the entry
   * @param view the view of the drain, which receives the change
   * @return false if the entry was applied before, or is too old for the record
   */
  boolean add(EntryCodec.Header entry, long index, OverlayView view) {
    SeenBatches known = origins.get(entry.origin());
    if (known != null && known.has(entry.batch())) {
      return false;
    }
    if (origins.isEmpty()) {
      StoredDescent.begin(view, entry.origin());
    }
    SeenBatches run =
        known == null ? new SeenBatches(entry.batch(), 1, index) : known.with(entry.batch(), index);
    origins.put(entry.origin(), run);
    view.put(Keyspace.META, StoreMeta.originKey(entry.origin()), run.encoded());
    if (origins.size() > ORIGINS_MAX) {
      forgetOldest(view);
    }
    return true;
  }

  private void forgetOldest(OverlayView view) {
    long oldest = 0;
    long index = Long.MAX_VALUE;
    for (Map.Entry<Long, SeenBatches> run : origins.entrySet()) {
      if (run.getValue().index() < index) {
        oldest = run.getKey();
        index = run.getValue().index();
      }
    }
    origins.remove(oldest);
    view.delete(Keyspace.META, StoreMeta.originKey(oldest));
  }
}

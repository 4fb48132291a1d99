package io.metastore.core.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.value.PackedValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writer of one drain of the commit stream. It turns the changes of all commands into one engine
 * batch. Commands see the changes of earlier commands through an overlay over the published view.
 *
 * <p>Order of calls: {@link #begin}; for each command its reads and changes, then {@link
 * #endCommand}; at the end {@link #finish}. A command must check everything before its first
 * change, because a change cannot be undone.
 *
 * <p>Belongs to the apply thread.
 */
public final class MvccWriter implements ReadState {
  /**
   * Largest size of the changes that are kept for watchers. If there are more, watchers read them
   * from the store.
   */
  private static final long CHANGES_BYTES_MAX = 16L << 20;

  private static final int CHANGE_OVERHEAD_BYTES = 128;

  private final StorageEngine engine;
  private final SpillLimit limit;
  private final OperationCounts counts;
  private final OverlayView view;
  private final RecordWriter records;
  private final RecordCache cache;
  private final PublishedView base;
  private final LeaseTable leases;
  private final List<Change> changes = new ArrayList<>();
  private long changesBytes;
  private boolean replyExpected = true;
  private final ReplyRoom replyRoom;
  private KeyQuotas quotas = KeyQuotas.NONE;
  private long revision;
  private long compactedRevision;
  private long keys;
  private int alarms;
  private int sub;
  private int operations;
  // Revision of the published view, to which SpillRecovery goes back.
  private final long baseRevision;
  // True if the drain has changes of keys that SpillRecovery would not find.
  private boolean irreversible;

  private MvccWriter(
      PublishedView base,
      OverlayView view,
      RecordCache cache,
      StorageEngine engine,
      SpillLimit limit,
      ReplyRoom replyRoom,
      OperationCounts counts) {
    StoreState before = base.state();
    this.base = base;
    this.engine = engine;
    this.limit = limit;
    this.replyRoom = replyRoom;
    this.counts = counts;
    this.view = view;
    this.records = new RecordWriter(view);
    this.cache = cache;
    this.leases = new LeaseTable(view);
    this.baseRevision = before.revision();
    this.revision = before.revision();
    this.compactedRevision = before.compactedRevision();
    this.keys = before.keys();
    this.alarms = before.alarms();
  }

  /**
   * Starts a drain.
   *
   * @param base the newest published view, held by the caller until {@link #finish}
   * @param batch must be empty; it is complete after {@link #finish}
   * @param cache cache of the previous drains. If the batch does not reach the engine, the caller
   *     must clear it
   * @param engine receives the changes that are {@linkplain #spillIfLarge spilled}
   * @param limit limit for the changes in memory
   * @param replyRoom room for all replies of the drain that have no collector
   * @param counts counts the operations of the drain
   */
  public static MvccWriter begin(
      PublishedView base,
      WriteBatch batch,
      RecordCache cache,
      StorageEngine engine,
      SpillLimit limit,
      ReplyRoom replyRoom,
      OperationCounts counts) {
    replyRoom.reset();
    OverlayView view = new OverlayView(base.view(), batch);
    return new MvccWriter(base, view, cache, engine, limit, replyRoom, counts);
  }

  /** Sets whether a caller on this member waits for the replies to the following commands. */
  public void setReplyExpected(boolean expected) {
    replyExpected = expected;
  }

  /**
   * Returns false if no caller on this member waits for the reply, so that its contents need not be
   * read.
   */
  public boolean isReplyExpected() {
    return replyExpected;
  }

  /**
   * Returns the room for the reply to the running command. The command is executed even if its
   * reply does not fit.
   */
  public ReplyRoom replyRoom() {
    return replyRoom;
  }

  /** Returns all keyspaces as the running command sees them. */
  @Override
  public OverlayView view() {
    return view;
  }

  /** Returns the main revision after the last finished command. */
  public long revision() {
    return revision;
  }

  /**
   * Returns the main revision at which the running command reads. After its first change, this is
   * the revision that the command creates.
   */
  @Override
  public long revisionToRead() {
    return sub == 0 ? revision : revision + 1;
  }

  @Override
  public long keys() {
    return keys;
  }

  @Override
  public long compactedRevision() {
    return compactedRevision;
  }

  @Override
  public DiskReaders diskReaders() {
    return view.readers().ofDrain();
  }

  @Override
  public KnownCounts knownCounts() {
    return base.knownCounts();
  }

  @Override
  public void wantKeyIndex() {
    base.wantKeyIndex();
  }

  @Override
  public boolean isFinal(long readable) {
    return readable <= revision && (alarms & StoreState.MIRROR) == 0;
  }

  @Override
  public List<LogEntry> unlogged() {
    return view.unlogged();
  }

  /** Spills first, so that the view needs little memory. Call this with no cursor open. */
  @Override
  public PublishedView hold() {
    if (view.hasChanges() && !irreversible) {
      view.spill(engine);
    }
    StoreState state = new StoreState(0, 0, revisionToRead(), compactedRevision, keys, alarms);
    return base.unpublished(state, view.copyOver(engine));
  }

  /** Moves the compaction mark. From now on no older revision can be read. */
  public void compactTo(long mark) {
    if (mark <= compactedRevision || mark > revision) {
      throw new IllegalStateException(
          "compaction to " + mark + " is not within " + compactedRevision + ".." + revision);
    }
    compactedRevision = mark;
  }

  /** Returns the restrictions of the store, encoded as in {@link StoreState#alarms}. */
  public int alarms() {
    return alarms;
  }

  /** Sets the restrictions of the store. */
  public void alarms(int restrictions) {
    alarms = restrictions;
  }

  /** Returns a writer of another store's history. {@link #continueAt} must follow. */
  public HistoryWriter history(long purged) {
    return new HistoryWriter(
        view,
        leases,
        purged,
        keys,
        added -> {
          irreversible |= added <= baseRevision || added < purged;
          spillIfLarge();
        });
  }

  /** Keeps the rest of the drain in one batch, because it changes keys without entries in LOG. */
  void forbidSpills() {
    irreversible = true;
  }

  /**
   * Ends changes that have revisions of their own. Watchers read them from the store.
   *
   * @param newest the store's revision from now on
   * @param liveKeys number of live keys
   */
  public void continueAt(long newest, long liveKeys) {
    revision = newest;
    keys = liveKeys;
    cache.clear();
    changes.clear();
    changesBytes = CHANGES_BYTES_MAX + 1;
  }

  /** Returns the newest record of a key as the running command sees it. */
  @Override
  public Optional<KeyRecord> current(byte[] key, RecordPart part) {
    Optional<KeyRecord> recent = cache.find(key);
    return recent.isPresent() ? recent : ReadState.super.current(key, part);
  }

  /**
   * Writes the changes of keys to the engine if they exceed the limit, so that the memory of a
   * drain does not grow with a command. Readers see them only when the drain is published. If it
   * never is, {@link SpillRecovery} takes them back.
   *
   * <p>Every change ends with this, so no cursor may be open during a change.
   */
  void spillIfLarge() {
    if (view.hasReached(limit) && !irreversible) {
      view.spill(engine);
    }
  }

  /** If the disk is slow, fetches the records that a function names, in parallel. */
  public void prefetch(Consumer<Prefetch> needs) {
    view.prefetch(needs, cache);
  }

  /** Frees the resources of the drain, whether or not it was finished. */
  public void release() {
    view.close();
  }

  /** Returns the leases as the running command sees them, with their changes in this drain. */
  public LeaseTable leases() {
    return leases;
  }

  /** Sets the quotas that count all further changes of keys. */
  public void countInto(KeyQuotas counting) {
    quotas = counting;
  }

  /** Returns the quotas as the running command sees them. */
  public KeyQuotas quotas() {
    return quotas;
  }

  /** Counts a range that the running command reads. */
  public void countRange() {
    operations++;
    counts.range();
  }

  /** Counts a delete operation of the running command, whatever its number of keys. */
  void countDelete() {
    operations++;
    counts.delete();
  }

  /**
   * Writes a key and attaches it to its lease.
   *
   * @param previous the result of {@link #current} for this key, null if it does not exist
   * @param lease id of an existing lease, or 0 for none
   */
  void put(byte[] key, @Nullable KeyRecord previous, ByteString value, long lease) {
    if (records.separates(value.size())) {
      put(key, previous, PackedValue.pack(value), lease);
    } else {
      write(key, previous, nextRecord(previous, value, lease), null);
    }
  }

  /** Like the other {@code put}, for a value that is packed already. */
  void put(byte[] key, @Nullable KeyRecord previous, PackedValue value, long lease) {
    if (records.separates(value.length())) {
      KeyRecord header = records.separate(nextRecord(previous, ByteString.EMPTY, lease), value);
      write(key, previous, header, value);
    } else {
      put(key, previous, value.unpack(), lease);
    }
  }

  private KeyRecord nextRecord(@Nullable KeyRecord previous, ByteString value, long lease) {
    Revision modRevision = nextChange();
    return KeyRecord.of(
        previous == null ? modRevision.main() : previous.createRevision(),
        modRevision,
        previous == null ? 1 : previous.version() + 1,
        lease,
        value);
  }

  private void write(
      byte[] key, @Nullable KeyRecord previous, KeyRecord record, @Nullable PackedValue separate) {
    operations++;
    counts.put((long) key.length + record.valueLength(), revision + 1);
    KeyRecord replaced = previous == null ? null : records.moveToVersions(key, previous);
    if (previous == null) {
      keys++;
    }
    view.put(Keyspace.CURRENT, key, record.encoded());
    cache.put(key, record);
    quotas.count(key, previous, record);
    leases.move(key, previous == null ? 0 : previous.lease(), record.lease());
    view.addLogEntry(LogEntry.put(record.modRevision(), key, replaced));
    addChange(Change.put(key, record, separate, previous));
    spillIfLarge();
  }

  /**
   * Deletes a live key and detaches it from its lease.
   *
   * @param previous the result of {@link #current} for this key
   */
  void delete(byte[] key, KeyRecord previous) {
    Revision modRevision = nextChange();
    KeyRecord replaced = records.moveToVersions(key, previous);
    view.delete(Keyspace.CURRENT, key);
    cache.remove(key);
    quotas.count(key, previous, null);
    leases.move(key, previous.lease(), 0);
    view.put(Keyspace.VERSIONS, VersionKey.encode(key, modRevision), KeyRecord.tombstone());
    view.addLogEntry(LogEntry.delete(modRevision, key, replaced));
    if (changesBytes <= CHANGES_BYTES_MAX) {
      addChange(Change.delete(key, modRevision, beforeRevision(key, previous)));
    }
    keys--;
    spillIfLarge();
  }

  /**
   * Adds a change for the watchers. If there are too many, all are dropped; watchers notice the gap
   * by the revision and read the changes from the store.
   */
  private void addChange(Change change) {
    changesBytes += change.bytes() + CHANGE_OVERHEAD_BYTES;
    if (changesBytes > CHANGES_BYTES_MAX) {
      changes.clear();
    } else {
      changes.add(change);
    }
  }

  /**
   * Returns the record for watchers: the one before this revision, not the one before this change.
   */
  private @Nullable KeyRecord beforeRevision(byte[] key, KeyRecord previous) {
    return previous.modRevision().main() > revision
        ? HistoryScan.find(view, key, revision).orElse(null)
        : previous;
  }

  private Revision nextChange() {
    return new Revision(revision + 1, sub++);
  }

  /** Ends a command. The revision increases if the command changed something. */
  public void endCommand() {
    if (sub > 0) {
      counts.changed(sub);
      revision++;
      sub = 0;
    }
    counts.command(operations);
    operations = 0;
    replyRoom.next();
  }

  /** Returns the changes of the drain in the order of revisions; empty if there are too many. */
  public List<Change> changes() {
    return changes;
  }

  /**
   * Ends the drain. The batch then contains its changes and the new state.
   *
   * @return the state after the batch
   */
  public StoreState finish(long appliedIndex, long appliedTerm) {
    StoreState state =
        new StoreState(appliedIndex, appliedTerm, revision, compactedRevision, keys, alarms);
    view.put(Keyspace.META, StoreMeta.STATE_KEY, state.encoded());
    view.finish();
    return state;
  }

  static ByteString wrap(byte[] bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes);
  }
}

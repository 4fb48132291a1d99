package io.metastore.core.mvcc;

import io.metastore.api.storage.Keyspace;
import io.metastore.core.message.KeyValue;
import io.metastore.core.value.PackedValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Event of a change that is still in memory. Every write makes one. The writer neither unpacks the
 * new value nor loads the previous one: the watchers' thread does that, if a watcher wants them.
 */
public final class Change extends KeyEvent {
  // Null for a delete.
  private final @Nullable KeyRecord record;
  // Null unless the record is a header.
  private final @Nullable PackedValue separate;
  private final int bytes;
  // The key's record before this revision. Null if there was none, or after loadPrevious.
  private @Nullable KeyRecord previous;
  private @Nullable KeyValue loadedPrevious;

  private Change(
      byte[] key,
      Revision revision,
      @Nullable KeyRecord record,
      @Nullable PackedValue separate,
      @Nullable KeyRecord previous) {
    super(key, revision, record != null);
    this.record = record;
    this.separate = separate;
    this.previous = previous;
    bytes =
        key.length
            + bytes(record)
            + bytes(previous)
            + (separate == null ? 0 : separate.bytes().size());
  }

  /**
   * Returns the event of a put.
   *
   * @param separate the value, if the record is a header
   * @param previous the key's record before this revision; null if the key did not exist then
   */
  static Change put(
      byte[] key, KeyRecord record, @Nullable PackedValue separate, @Nullable KeyRecord previous) {
    return new Change(key, record.modRevision(), record, separate, previous);
  }

  /** Returns the event of a delete. */
  static Change delete(byte[] key, Revision revision, @Nullable KeyRecord previous) {
    return new Change(key, revision, null, null, previous);
  }

  private static int bytes(@Nullable KeyRecord record) {
    return record == null
        ? 0
        : record.encoded().length + (record.isHeader() ? record.valueLength() : 0);
  }

  /** Returns the approximate size of the change in memory, once its values are unpacked. */
  public int bytes() {
    return bytes;
  }

  /** Returns true if a message with the previous record needs {@link #loadPrevious} first. */
  public boolean lacksPrevious() {
    return previous != null && previous.isHeader();
  }

  /**
   * Loads the previous values of changes that lack them. If a compaction has passed a change and
   * purged the value, the event has no previous record, as in etcd.
   *
   * @param state has the changes, and is held by the caller during the call
   */
  public static void loadPrevious(ReadState state, List<Change> changes) {
    List<Change> retained = new ArrayList<>();
    List<LazyKeyValue> entries = new ArrayList<>();
    for (Change change : changes) {
      // The record is read again, because the view may be of a snapshot with another layout.
      byte[] version =
          VersionKey.encode(change.key(), Objects.requireNonNull(change.previous).modRevision());
      Optional<byte[]> row = state.view().get(Keyspace.VERSIONS, version);
      if (row.isPresent()) {
        retained.add(change);
        entries.add(
            LazyKeyValue.of(change.key(), KeyRecord.decode(row.get()), /* keyOnly= */ false));
      }
    }
    List<KeyValue> loaded = ValueLoader.load(state, entries);
    for (int i = 0; i < loaded.size(); i++) {
      retained.get(i).loadedPrevious = loaded.get(i);
    }
    changes.forEach(change -> change.previous = null);
  }

  @Override
  KeyValue written() {
    if (record == null) {
      throw new IllegalStateException("the delete at " + revision() + " has no new record");
    }
    return record.toKeyValue(
        MvccWriter.wrap(key()), separate == null ? record.value() : separate.unpack());
  }

  @Override
  Optional<KeyValue> previous() {
    return previous == null
        ? Optional.ofNullable(loadedPrevious)
        : Optional.of(previous.toKeyValue(MvccWriter.wrap(key())));
  }
}

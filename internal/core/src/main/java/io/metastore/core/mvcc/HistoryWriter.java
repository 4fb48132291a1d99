package io.metastore.core.mvcc;

import com.google.protobuf.ByteString;
import io.metastore.api.storage.Keyspace;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.KeyValue;
import io.metastore.core.value.PackedPuts;
import io.metastore.core.value.PackedValue;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writer of leases and versions of keys that come from another store. It stores what {@link
 * MvccWriter} would have stored there, with the revisions that they have.
 *
 * <p>Each change has its own row in LOG, because the versions may come in any order and a page may
 * only contain consecutive revisions. The next compactions remove these rows.
 *
 * <p>Belongs to one thread.
 */
public final class HistoryWriter {
  private final OverlayView view;
  private final RecordWriter records;
  private final LeaseTable leases;
  private final long purged;
  private final LongConsumer afterVersion;
  private long keys;

  /**
   * Creates a writer.
   *
   * @param purged mark of the other store's last complete compaction. Only changes from there on
   *     are in LOG
   * @param keys number of live keys in the view
   * @param afterVersion gets the main revision of each added version, and may empty the overlay
   */
  HistoryWriter(
      OverlayView view, LeaseTable leases, long purged, long keys, LongConsumer afterVersion) {
    this.afterVersion = afterVersion;
    this.view = view;
    this.records = new RecordWriter(view);
    this.leases = leases;
    this.purged = purged;
    this.keys = keys;
  }

  /** Returns the number of live keys. */
  public long keys() {
    return keys;
  }

  /** Writes a lease, which may exist. */
  public void add(LeaseRecord lease) {
    if (LeaseTable.find(view, lease.id()).isPresent()) {
      leases.put(lease);
    } else {
      leases.grant(lease, false);
    }
  }

  /** Removes a lease if it exists and has no keys. */
  public void endLease(long id) {
    if (LeaseTable.find(view, id).isPresent() && !LeaseTable.hasKeys(view, id)) {
      leases.revoke(id);
    }
  }

  /**
   * Adds a version of a key. Its lease must have been added.
   *
   * @return false if the key has a newer version already; nothing was added then
   */
  public boolean add(BackupVersion version) {
    byte[] key = version.getKeyValue().getKey().toByteArray();
    return add(version, key, view.get(Keyspace.CURRENT, key).map(KeyRecord::decode).orElse(null));
  }

  /**
   * Adds a version of a key whose live version the caller has read.
   *
   * @param previous the live version; null if there is none
   */
  boolean add(BackupVersion version, byte[] key, @Nullable KeyRecord previous) {
    KeyValue added = version.getKeyValue();
    Revision revision = new Revision(added.getModRevision(), version.getSubRevision());
    if (previous != null && previous.modRevision().compareTo(revision) >= 0) {
      return false;
    }
    KeyRecord replaced = previous == null ? null : records.moveToVersions(key, previous);
    long oldLease = previous == null ? 0 : previous.lease();
    if (version.getDeleted()) {
      view.put(Keyspace.VERSIONS, VersionKey.encode(key, revision), KeyRecord.tombstone());
      leases.move(key, oldLease, 0);
      if (previous != null) {
        view.delete(Keyspace.CURRENT, key);
        keys--;
      }
    } else {
      view.put(Keyspace.CURRENT, key, record(version, revision).encoded());
      leases.move(key, oldLease, existing(added.getLease()));
      keys += previous == null ? 1 : 0;
    }
    if (revision.main() >= purged) {
      log(revision, key, version.getDeleted(), replaced);
    }
    afterVersion.accept(revision.main());
    return true;
  }

  /** Returns the record for CURRENT, after writing a separate value. */
  private KeyRecord record(BackupVersion version, Revision revision) {
    KeyValue added = version.getKeyValue();
    Optional<PackedValue> packed =
        PackedPuts.packed(version).filter(value -> records.separates(value.length()));
    KeyRecord record =
        KeyRecord.of(
            added.getCreateRevision(),
            revision,
            added.getVersion(),
            added.getLease(),
            packed.isPresent() ? ByteString.EMPTY : PackedPuts.value(version));
    return packed.isPresent() ? records.separate(record, packed.get()) : records.toStored(record);
  }

  /** Returns a lease, or 0 if it does not exist: etcd keeps such keys, but without their lease. */
  private long existing(long lease) {
    return lease != 0 && LeaseTable.find(view, lease).isPresent() ? lease : 0;
  }

  private void log(Revision revision, byte[] key, boolean deleted, @Nullable KeyRecord previous) {
    Optional<Revision> replaced = Optional.ofNullable(previous).map(KeyRecord::modRevision);
    LogEntry entry =
        new LogEntry(
            revision,
            key,
            deleted,
            deleted ? replaced.or(() -> Optional.of(LogEntry.NOT_RETAINED)) : replaced,
            previous != null && previous.isHeader());
    view.put(Keyspace.LOG, revision.encoded(), LogPage.encode(List.of(entry)));
  }
}

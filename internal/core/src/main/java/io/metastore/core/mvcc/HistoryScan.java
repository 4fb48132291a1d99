package io.metastore.core.mvcc;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageView;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Scan of the keys that were live at an older revision. It merges CURRENT and VERSIONS by user key.
 *
 * <p>The newest record at or before the revision counts. If the record in CURRENT is old enough, it
 * is that one. Otherwise it is the last version in VERSIONS that is old enough; if that is a
 * tombstone, the key was not live. For revision 3 of
 *
 * <pre>
 *   CURRENT   a mod 5         c mod 2
 *   VERSIONS  a@2 a@4         b@2 b@3†
 * </pre>
 *
 * <p>the scan returns {@code a} (its version 2) and {@code c}. It seeks past a key with many
 * versions, so its cost does not depend on their number.
 */
public final class HistoryScan implements KeyScan {
  /** Number of versions of a key after which a seek costs less than further steps. */
  static final int STEPS_MAX = 16;

  private final StorageView view;
  private final KeyRange range;
  private final long revision;
  private final ScanDirection direction;
  private final RecordPart part;
  private final Cursor current;
  private Cursor versions;
  private boolean started;
  private boolean currentLeft;
  // The version at the cursor, which is not processed yet.
  private @Nullable VersionKey pending;

  private byte[] key = {};
  private @Nullable KeyRecord record;
  private long storedBytes;
  private long versionsRead;

  /** Opens a scan that reads one part of each record. */
  public HistoryScan(
      StorageView view, KeyRange range, long revision, ScanDirection direction, RecordPart part) {
    this.view = view;
    this.range = range;
    this.revision = revision;
    this.direction = direction;
    this.part = part;
    current = view.scan(Keyspace.CURRENT, range, direction);
    try {
      versions = view.scan(Keyspace.VERSIONS, VersionKey.of(range), direction);
    } catch (RuntimeException e) {
      // The caller has no reference to the scan yet, so it cannot close it.
      current.close();
      throw e;
    }
  }

  /**
   * Returns the newest record of a key at or before a revision; empty if the key was not live then.
   */
  public static Optional<KeyRecord> find(StorageView view, byte[] key, long revision) {
    return find(view, key, revision, RecordPart.WHOLE);
  }

  /** Like {@link #find(StorageView, byte[], long)}, for a part of the record. */
  public static Optional<KeyRecord> find(
      StorageView view, byte[] key, long revision, RecordPart part) {
    return part.find(view, key)
        .filter(record -> record.modRevision().main() <= revision)
        .or(() -> Optional.ofNullable(findVersion(view, key, revision, part)));
  }

  /** Like {@link #find}, but only in VERSIONS; null if the key was not live by these. */
  private static @Nullable KeyRecord findVersion(
      StorageView view, byte[] key, long revision, RecordPart part) {
    KeyRange older = VersionKey.upTo(key, revision);
    try (Cursor cursor = view.scan(Keyspace.VERSIONS, older, ScanDirection.BACKWARD)) {
      return cursor.next() ? live(part.read(cursor)) : null;
    }
  }

  @Override
  public boolean next() {
    if (!started) {
      started = true;
      currentLeft = current.next();
      pending = nextVersion();
    }
    storedBytes = 0;
    while (currentLeft || pending != null) {
      VersionKey version = pending;
      int order =
          version == null ? -1 : !currentLeft ? 1 : compare(current.key(), version.userKey());
      key = version == null || order <= 0 ? current.key() : version.userKey();
      record = null;
      if (order <= 0) {
        KeyRecord newest = KeyRecord.decode(part.read(current));
        storedBytes += current.valueLength();
        if (newest.modRevision().main() <= revision) {
          record = newest;
        }
        currentLeft = current.next();
      }
      if (order >= 0) {
        passVersions();
      }
      if (record != null) {
        return true;
      }
    }
    return false;
  }

  private int compare(byte[] one, byte[] other) {
    return isForward() ? Arrays.compareUnsigned(one, other) : Arrays.compareUnsigned(other, one);
  }

  private boolean isForward() {
    return direction == ScanDirection.FORWARD;
  }

  /** Moves past the versions of the key, and takes its record from them if it has none yet. */
  private void passVersions() {
    boolean wanted = record == null;
    int steps = 0;
    for (VersionKey version = pending;
        version != null && Arrays.equals(version.userKey(), key);
        version = pending) {
      if (++steps > STEPS_MAX) {
        if (wanted) {
          record = findVersion(view, key, revision, part);
        }
        seekPastKey();
        return;
      }
      if (wanted && version.revision().main() <= revision) {
        record = live(part.read(versions));
        storedBytes += versions.valueLength();
        // Backwards, the first version that is old enough is the newest of them.
        wanted = isForward();
      }
      pending = nextVersion();
    }
  }

  private void seekPastKey() {
    KeyRange rest = KeyRanges.beyond(range, key, direction);
    versions.close();
    versions = view.scan(Keyspace.VERSIONS, VersionKey.of(rest), direction);
    pending = nextVersion();
  }

  /** Returns the number of steps that the scan has taken in VERSIONS. */
  long versionsRead() {
    return versionsRead;
  }

  private @Nullable VersionKey nextVersion() {
    versionsRead++;
    return versions.next() ? VersionKey.decode(versions.key()) : null;
  }

  private static @Nullable KeyRecord live(byte[] encoded) {
    return KeyRecord.isTombstone(encoded) ? null : KeyRecord.decode(encoded);
  }

  @Override
  public byte[] key() {
    return key;
  }

  @Override
  public KeyRecord record() {
    return Objects.requireNonNull(record, "the scan is not at a key");
  }

  @Override
  public long storedBytes() {
    return storedBytes;
  }

  @Override
  public void close() {
    versions.close();
    current.close();
  }
}

package io.metastore.core.compact;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageView;
import io.metastore.core.mvcc.KeyRecord;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.Revision;
import io.metastore.core.mvcc.SeparateValues;
import io.metastore.core.mvcc.VersionKey;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Scan of every version that {@link Retention} keeps at the state's compaction mark, by key and
 * revision. It merges VERSIONS and CURRENT. It skips versions that are due for removal but still
 * exist, so the result is the same on every member. It starts before the first version.
 *
 * <p>Belongs to one thread. Must be closed before the view that it reads.
 */
public final class RetainedScan implements AutoCloseable {
  /**
   * Version in its stored form. The key consists of user key and revision. Nothing compares these
   * records, so the arrays are not wrapped.
   */
  @SuppressWarnings("ArrayRecordComponent")
  private record Version(byte[] key, byte[] value) {
    Revision revision() {
      return Revision.decode(ByteBuffer.wrap(key, key.length - Revision.BYTES, Revision.BYTES));
    }

    boolean sameUserKey(Version other) {
      // The encoding of a user key has an end mark, so equal prefixes mean equal keys.
      int end = key.length - Revision.BYTES;
      int otherEnd = other.key.length - Revision.BYTES;
      return Arrays.equals(key, 0, end, other.key, 0, otherEnd);
    }
  }

  private final StorageView view;
  private final long mark;
  private final long newest;
  private final Cursor versions;
  private final Cursor current;
  private @Nullable Version version;
  private @Nullable Version live;
  // The version after the current one. It decides whether the current one is retained.
  private @Nullable Version ahead;
  private @Nullable Version at;

  /**
   * Opens a scan.
   *
   * @param state held by the caller until the scan is closed
   * @param newest main revision of the newest versions to return, at least the compaction mark
   */
  public RetainedScan(ReadState state, long newest) {
    this.mark = state.compactedRevision();
    this.newest = newest;
    view = state.view();
    versions = view.scan(Keyspace.VERSIONS, KeyRange.all(), ScanDirection.FORWARD);
    current = view.scan(Keyspace.CURRENT, KeyRange.all(), ScanDirection.FORWARD);
    version = nextVersion();
    live = nextLive();
    ahead = merge();
  }

  private @Nullable Version nextVersion() {
    return versions.next() ? new Version(versions.key(), versions.value()) : null;
  }

  private @Nullable Version nextLive() {
    if (!current.next()) {
      return null;
    }
    byte[] record = current.value();
    Revision revision = KeyRecord.decode(record).modRevision();
    return new Version(VersionKey.encode(current.key(), revision), record);
  }

  private @Nullable Version merge() {
    Version older = version;
    Version newer = live;
    if (older != null && (newer == null || Arrays.compareUnsigned(older.key(), newer.key()) < 0)) {
      version = nextVersion();
      return older;
    }
    if (newer != null) {
      live = nextLive();
    }
    return newer;
  }

  /** Moves to the next retained version. Returns false if there is none. */
  public boolean next() {
    for (Version candidate = ahead; candidate != null; candidate = ahead) {
      Version behind = merge();
      ahead = behind;
      long next =
          behind != null && behind.sameUserKey(candidate)
              ? behind.revision().main()
              : Long.MAX_VALUE;
      Revision revision = candidate.revision();
      boolean tombstone = KeyRecord.isTombstone(candidate.value());
      if (revision.main() <= newest && Retention.isRetained(revision, tombstone, next, mark)) {
        at = candidate;
        return true;
      }
    }
    return false;
  }

  private Version at() {
    return Objects.requireNonNull(at, "the scan is not at a version");
  }

  /** Returns user key and revision of the current version. The array must not be changed. */
  public byte[] key() {
    return at().key();
  }

  /**
   * Returns the encoded record with its value inside, so that it is the same in every layout. The
   * array must not be changed.
   */
  public byte[] value() {
    byte[] row = at().value();
    return KeyRecord.isHeader(row)
        ? SeparateValues.inline(view, VersionKey.decode(key()).userKey(), KeyRecord.decode(row))
        : row;
  }

  @Override
  public void close() {
    current.close();
    versions.close();
  }
}

package io.metastore.core.compact;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.core.message.HashKVResponse;
import io.metastore.core.message.HashResponse;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.StoreState;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;

/**
 * CRC-32C hash of the replicated state, for comparing members. Members with equal state have equal
 * hashes, whichever engine they use and however much compacted data each has removed.
 *
 * <p>Each key and value is hashed with its length in front. The hash reads everything once and
 * keeps nothing in memory. It runs on any thread and may take long.
 */
public final class StoreHash {
  /** Keyspaces that contain neither history nor data of this member alone. */
  public static final List<Keyspace> TABLES =
      List.of(Keyspace.LEASE, Keyspace.AUTH, Keyspace.ALARM, Keyspace.MEMBER);

  private final CRC32C crc = new CRC32C();
  private final BooleanSupplier stopping;

  private StoreHash(BooleanSupplier stopping) {
    this.stopping = stopping;
  }

  /**
   * Hashes the retained versions up to a revision. The result is equal on all members with the same
   * revision and compaction mark.
   *
   * @param state held by the caller during the call
   * @param revision the newest revision to include; 0 or less for the state's newest
   * @param stopping the call fails with {@code STOPPED} as soon as this returns true
   * @return the response, whose header has only the revision
   * @throws MetastoreException if the revision is compacted or does not exist yet
   */
  public static HashKVResponse.Builder kv(
      ReadState state, long revision, BooleanSupplier stopping) {
    long newest = revision <= 0 ? state.revisionToRead() : revision;
    if (newest < state.compactedRevision()) {
      throw MetastoreException.of(ErrorCode.COMPACTED);
    }
    if (newest > state.revisionToRead()) {
      throw MetastoreException.of(ErrorCode.FUTURE_REV);
    }
    StoreHash hash = new StoreHash(stopping);
    hash.addVersions(state, newest);
    return HashKVResponse.newBuilder()
        .setHeader(ResponseHeader.newBuilder().setRevision(state.revisionToRead()))
        .setHash((int) hash.crc.getValue())
        .setCompactRevision(state.compactedRevision())
        .setHashRevision(newest);
  }

  /**
   * Hashes all replicated state.
   *
   * @param view held by the caller during the call
   * @param stopping the call fails with {@code STOPPED} as soon as this returns true
   * @return the response, whose header has only the revision
   */
  public static HashResponse.Builder all(PublishedView view, BooleanSupplier stopping) {
    StoreState state = view.state();
    StoreHash hash = new StoreHash(stopping);
    // The position in the log is left out, because an entry without changes moves it too.
    hash.add(
        ByteBuffer.allocate(3 * Long.BYTES)
            .putLong(state.revision())
            .putLong(state.compactedRevision())
            .putLong(state.keys())
            .array());
    hash.addVersions(view, state.revision());
    TABLES.forEach(table -> hash.addTable(view, table));
    return HashResponse.newBuilder()
        .setHeader(ResponseHeader.newBuilder().setRevision(state.revision()))
        .setHash((int) hash.crc.getValue());
  }

  /**
   * Hashes one of the {@link #TABLES}.
   *
   * @param view held by the caller during the call
   */
  public static int table(PublishedView view, Keyspace table) {
    StoreHash hash = new StoreHash(() -> false);
    hash.addTable(view, table);
    return (int) hash.crc.getValue();
  }

  private void addTable(PublishedView view, Keyspace table) {
    try (Cursor cursor = view.view().scan(table, KeyRange.all(), ScanDirection.FORWARD)) {
      while (cursor.next()) {
        add(cursor.key());
        add(cursor.value());
      }
    }
  }

  private void addVersions(ReadState state, long newest) {
    try (RetainedScan versions = new RetainedScan(state, newest)) {
      while (versions.next()) {
        if (stopping.getAsBoolean()) {
          throw MetastoreException.of(ErrorCode.STOPPED);
        }
        add(versions.key());
        add(versions.value());
      }
    }
  }

  private void add(byte[] bytes) {
    for (int shift = Integer.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
      crc.update(bytes.length >>> shift);
    }
    crc.update(bytes);
  }
}

package io.metastore.core.mvcc;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Removal of all leases, keys and their history, in steps. A step ends after a number of live keys,
 * which is the same key on all members. Their history is not: each member removes compacted
 * versions at its own pace, so a step takes what is there.
 *
 * <p>Belongs to the apply thread.
 */
public final class StoreClearing {
  private final OverlayView view;
  private final LeaseTable leases;

  /** Creates a clearing of the store that a writer changes. */
  public StoreClearing(MvccWriter writer) {
    this.view = writer.view();
    this.leases = writer.leases();
    writer.forbidSpills();
  }

  /**
   * Removes some keys.
   *
   * @param after the last key that was removed before; empty at the start
   * @param keysMax number of live keys to remove
   * @return the last removed key; empty if nothing is left
   */
  public byte[] step(byte[] after, int keysMax) {
    KeyRange rest = after.length == 0 ? KeyRange.all() : KeyRange.from(next(after));
    List<byte[]> keys = takeRecords(Keyspace.CURRENT, rest, keysMax);
    keys.forEach(key -> view.delete(Keyspace.CURRENT, key));
    boolean complete = keys.size() < keysMax;
    KeyRange done =
        new KeyRange(rest.from(), complete ? Optional.empty() : Optional.of(next(keys.getLast())));
    takeRecords(Keyspace.VERSIONS, VersionKey.of(done), Integer.MAX_VALUE)
        .forEach(row -> view.discard(Keyspace.VERSIONS, row));
    if (!complete) {
      return keys.getLast();
    }
    rows(Keyspace.LOG).forEach(row -> view.discard(Keyspace.LOG, row));
    rows(Keyspace.LEASE).forEach(this::removeLease);
    return new byte[0];
  }

  /** Returns the key that follows a key immediately. */
  private static byte[] next(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }

  private List<byte[]> rows(Keyspace keyspace) {
    List<byte[]> rows = new ArrayList<>();
    try (Cursor cursor = view.scan(keyspace, KeyRange.all(), ScanDirection.FORWARD)) {
      while (cursor.next()) {
        rows.add(cursor.key());
      }
    }
    return rows;
  }

  /** Returns the first rows of a range of records, and removes their separate values. */
  private List<byte[]> takeRecords(Keyspace keyspace, KeyRange range, int rowsMax) {
    List<byte[]> rows = new ArrayList<>();
    try (Cursor cursor = view.scan(keyspace, range, ScanDirection.FORWARD)) {
      while (rows.size() < rowsMax && cursor.next()) {
        rows.add(cursor.key());
        SeparateValues.namedBy(cursor).ifPresent(value -> view.discard(Keyspace.VALUES, value));
      }
    }
    return rows;
  }

  private void removeLease(byte[] row) {
    if (LeaseTable.isAttachment(row)) {
      view.delete(Keyspace.LEASE, row);
    } else {
      leases.revoke(LeaseTable.id(row));
    }
  }
}

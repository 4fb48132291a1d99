package io.metastore.core.mvcc.range;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageView;
import io.metastore.core.mvcc.KeyRecord;
import io.metastore.core.mvcc.KeyScan;
import io.metastore.core.mvcc.RecordPart;

/**
 * Scan of the live keys at the newest revision. It reads CURRENT only, and decodes a record only if
 * it is needed.
 */
final class CurrentScan implements KeyScan {
  private final Cursor cursor;
  private final RecordPart part;

  CurrentScan(StorageView view, KeyRange range, ScanDirection direction, RecordPart part) {
    this.part = part;
    cursor = view.scan(Keyspace.CURRENT, range, direction);
  }

  @Override
  public boolean next() {
    return cursor.next();
  }

  @Override
  public byte[] key() {
    return cursor.key();
  }

  @Override
  public KeyRecord record() {
    return KeyRecord.decode(part.read(cursor));
  }

  @Override
  public long storedBytes() {
    return cursor.valueLength();
  }

  @Override
  public void close() {
    cursor.close();
  }
}

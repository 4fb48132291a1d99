package io.metastore.core.keyindex;

import io.metastore.core.mvcc.KeyRecord;
import io.metastore.core.mvcc.KeyScan;

/** Scan that reports each key. Its records count as worth the index, however far that lags. */
record CountedScan(KeyScan scan, Runnable atKey) implements KeyScan {
  @Override
  public boolean next() {
    boolean found = scan.next();
    if (found) {
      atKey.run();
    }
    return found;
  }

  @Override
  public byte[] key() {
    return scan.key();
  }

  @Override
  public KeyRecord record() {
    return scan.record();
  }

  @Override
  public long storedBytes() {
    return 1 << 30;
  }

  @Override
  public void close() {
    scan.close();
  }
}

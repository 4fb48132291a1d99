package io.metastore.store.rocksdb;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.WriteBatch;
import java.nio.file.Path;
import org.rocksdb.RocksDBException;

/**
 * Copier of a batch's operations into RocksDB's own batch. Belongs to one commit.
 *
 * @param beforeValue runs before each put into {@link Keyspace#VALUES}
 */
record BatchEncoder(
    Path directory, Database database, org.rocksdb.WriteBatch target, Runnable beforeValue)
    implements WriteBatch.Visitor {
  /** Room for the batch's header, or for an operation's tag, column family and two lengths. */
  private static final long OVERHEAD_BYTES = 12;

  /** Returns the size to reserve, so that RocksDB does not copy large values again and again. */
  static int capacityBytes(WriteBatch batch) {
    return (int) Math.min(Integer.MAX_VALUE, batch.bytes() + OVERHEAD_BYTES * (batch.size() + 1));
  }

  @Override
  public void put(Keyspace keyspace, byte[] key, byte[] value) {
    if (keyspace == Keyspace.VALUES) {
      beforeValue.run();
    }
    try {
      target.put(database.family(keyspace), key, value);
    } catch (RocksDBException e) {
      throw RocksDbErrors.using(directory, "commit", e);
    }
  }

  @Override
  public void delete(Keyspace keyspace, byte[] key) {
    try {
      target.delete(database.family(keyspace), key);
    } catch (RocksDBException e) {
      throw RocksDbErrors.using(directory, "commit", e);
    }
  }
}

package io.metastore.store.rocksdb;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.RocksDBException;

/**
 * Encoder of a batch into RocksDB's own serialized form. The encoded batch needs one native call,
 * not one for each operation.
 *
 * <p>The form is documented in RocksDB's {@code write_batch.cc}; it is part of the log format and
 * therefore stable. It begins with a sequence number (8 bytes, set by RocksDB) and the number of
 * operations (4 bytes), both little-endian. Each operation follows as a tag, the id of the column
 * family, the length of the key and the key and, for a put, the length of the value and the value.
 * Ids and lengths are varints.
 *
 * <p>Not thread-safe: each commit has its own encoder.
 */
final class BatchEncoder implements WriteBatch.Visitor {
  private static final int HEADER_BYTES = 12;
  private static final int COUNT_OFFSET = 8;

  /**
   * Mean size from which a call for each operation costs less than the copies of the whole form.
   */
  private static final int LARGE_OPERATION_BYTES = 1 << 10;

  // Tags of operations with a family id; those without are for the unused default family.
  private static final byte DELETE = 0x4;
  private static final byte PUT = 0x5;

  private final Database database;
  private final byte[] bytes;
  private int at = HEADER_BYTES;

  private BatchEncoder(Database database, byte[] bytes) {
    this.database = database;
    this.bytes = bytes;
  }

  /** Returns RocksDB's batch, which the caller closes. */
  static org.rocksdb.WriteBatch toNative(WriteBatch batch, Database database)
      throws RocksDBException {
    if (batch.bytes() < (long) batch.size() * LARGE_OPERATION_BYTES) {
      return new org.rocksdb.WriteBatch(encode(batch, database));
    }
    List<Operation> operations = new ArrayList<>();
    batch.forEach(
        new WriteBatch.Visitor() {
          @Override
          public void put(Keyspace keyspace, byte[] key, byte[] value) {
            operations.add(to -> to.put(database.family(keyspace), key, value));
          }

          @Override
          public void delete(Keyspace keyspace, byte[] key) {
            operations.add(to -> to.delete(database.family(keyspace), key));
          }
        });
    org.rocksdb.WriteBatch target = new org.rocksdb.WriteBatch(length(batch, database));
    try {
      for (Operation operation : operations) {
        operation.addTo(target);
      }
      return target;
    } catch (RocksDBException e) {
      target.close();
      throw e;
    }
  }

  private interface Operation {
    void addTo(org.rocksdb.WriteBatch batch) throws RocksDBException;
  }

  private static int length(WriteBatch batch, Database database) {
    Size counted = new Size(database);
    batch.forEach(counted);
    if (counted.bytes > Integer.MAX_VALUE - 8) {
      throw new StorageException("a batch of " + counted.bytes + " bytes is too large for RocksDB");
    }
    return (int) counted.bytes;
  }

  /** Returns the serialized form of a batch. */
  static byte[] encode(WriteBatch batch, Database database) {
    // The array must have the exact length. A first pass that only counts bytes is cheaper than a
    // copy at the end.
    BatchEncoder encoder = new BatchEncoder(database, new byte[length(batch, database)]);
    ByteBuffer.wrap(encoder.bytes)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putInt(COUNT_OFFSET, batch.size());
    batch.forEach(encoder);
    return encoder.bytes;
  }

  @Override
  public void put(Keyspace keyspace, byte[] key, byte[] value) {
    bytes[at++] = PUT;
    varint(database.familyId(keyspace));
    append(key);
    append(value);
  }

  @Override
  public void delete(Keyspace keyspace, byte[] key) {
    bytes[at++] = DELETE;
    varint(database.familyId(keyspace));
    append(key);
  }

  private void append(byte[] content) {
    varint(content.length);
    System.arraycopy(content, 0, bytes, at, content.length);
    at += content.length;
  }

  private void varint(int number) {
    int rest = number;
    while (rest >= 0x80) {
      bytes[at++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    bytes[at++] = (byte) rest;
  }

  private static final class Size implements WriteBatch.Visitor {
    private final Database database;
    private long bytes = HEADER_BYTES;

    Size(Database database) {
      this.database = database;
    }

    @Override
    public void put(Keyspace keyspace, byte[] key, byte[] value) {
      delete(keyspace, key);
      bytes += varintBytes(value.length);
      bytes += value.length;
    }

    @Override
    public void delete(Keyspace keyspace, byte[] key) {
      bytes += 1 + varintBytes(database.familyId(keyspace)) + varintBytes(key.length);
      bytes += key.length;
    }

    private static int varintBytes(int number) {
      int bits = Integer.SIZE - Integer.numberOfLeadingZeros(number | 1);
      return (bits + 6) / 7;
    }
  }
}

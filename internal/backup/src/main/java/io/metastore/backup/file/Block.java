package io.metastore.backup.file;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Fields in front of a block's packed records.
 *
 * @param kind code of the {@link BlockKind}
 * @param size size of the records, in bytes
 * @param packedSize size of the deflated records, in bytes
 * @param checksum CRC-32C over the block's number, these fields and the deflated records
 */
record Block(byte kind, int size, int packedSize, int checksum) {
  static final int FIELDS_BYTES = 1 + 3 * Integer.BYTES;

  /**
   * Returns the fields of a block.
   *
   * @param number number of the block in its file
   * @param packed the deflated records
   */
  static Block of(long number, byte kind, int size, List<ByteBuffer> packed) {
    int packedSize = packed.stream().mapToInt(ByteBuffer::remaining).sum();
    CRC32C checksum = new CRC32C();
    checksum.update(
        ByteBuffer.allocate(Long.BYTES + 1 + 2 * Integer.BYTES)
            .putLong(number)
            .put(kind)
            .putInt(size)
            .putInt(packedSize)
            .flip());
    packed.forEach(piece -> checksum.update(piece.duplicate()));
    return new Block(kind, size, packedSize, (int) checksum.getValue());
  }

  byte[] encoded() {
    return ByteBuffer.allocate(FIELDS_BYTES)
        .put(kind)
        .putInt(size)
        .putInt(packedSize)
        .putInt(checksum)
        .array();
  }

  static Block decode(byte[] fields) {
    ByteBuffer in = ByteBuffer.wrap(fields);
    return new Block(in.get(), in.getInt(), in.getInt(), in.getInt());
  }
}

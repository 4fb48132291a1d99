package io.metastore.backup.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.metastore.backup.BackupException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * File of etcd's write-ahead log, which is read one record at a time.
 *
 * <p>A record is preceded by eight bytes with its size, and padded to a multiple of eight. It has a
 * type, data, and the CRC-32C of all data so far, also of earlier files. Zeros follow the last one.
 * Source: etcd's {@code server/storage/wal/decoder.go}.
 *
 * <p>Belongs to one thread.
 */
final class WalFile {
  // Types of records.
  static final long METADATA = 1;
  static final long ENTRY = 2;
  static final long HARD_STATE = 3;
  static final long CHECKSUM = 4;
  static final long SNAPSHOT = 5;

  private static final int SECTOR_BYTES = 512;
  private static final int SIZE_BITS = 56;
  private static final int CASTAGNOLI = 0x82F63B78;

  /** Record of the log. */
  record Item(long type, ByteString data) {}

  private final Path path;
  private final long fileBytes;
  private final InputStream in;
  private final boolean last;
  private final CRC32C crc = new CRC32C();
  private final @Nullable WalFile before;
  private long offset;

  /**
   * Begins to read a file. The caller closes the channel.
   *
   * @param before the previous file, read to its end; null if it was not read
   * @param last true for the newest file, whose last write a crash may have torn
   */
  WalFile(Path path, FileChannel channel, @Nullable WalFile before, boolean last)
      throws IOException {
    this.path = path;
    this.fileBytes = channel.size();
    this.in = new BufferedInputStream(Channels.newInputStream(channel));
    this.before = before;
    this.last = last;
  }

  /** Returns the checksum of all data so far. */
  private int checksum() {
    return (int) crc.getValue();
  }

  /**
   * Returns the next record; empty at the end, after which it must not be called.
   *
   * @throws BackupException if the file is damaged
   */
  Optional<Item> next() throws IOException {
    byte[] frame = Arrays.copyOf(in.readNBytes(Long.BYTES), Long.BYTES);
    long sizes = ByteBuffer.wrap(frame).order(ByteOrder.LITTLE_ENDIAN).getLong();
    if (sizes == 0) {
      return end(true);
    }
    long size = sizes & ((1L << SIZE_BITS) - 1);
    long padded = size + (sizes < 0 ? (sizes >>> SIZE_BITS) & 7 : 0);
    if (padded > Integer.MAX_VALUE || offset + Long.BYTES + padded > fileBytes) {
      // etcd, too, mends this by itself.
      return end(last);
    }
    byte[] bytes = in.readNBytes((int) padded);
    Optional<Item> item = checked(ByteString.copyFrom(bytes, 0, (int) size));
    if (item.isEmpty()) {
      return end(last && hasUnwrittenSector(bytes));
    }
    offset += Long.BYTES + padded;
    return item;
  }

  private Optional<Item> end(boolean explained) throws BackupException {
    // A file gets its name when it has its first records.
    if (!explained || offset == 0) {
      throw new BackupException(path + " is damaged at byte " + offset);
    }
    return Optional.empty();
  }

  private Optional<Item> checked(ByteString encoded) {
    Fields fields;
    try {
      fields = Fields.of(encoded);
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty();
    }
    Item item = new Item(fields.number(1), fields.bytes(3));
    int expected = (int) fields.number(2);
    if (item.type() == CHECKSUM && offset == 0) {
      continueFrom(before == null ? expected : before.checksum());
    }
    crc.update(item.data().asReadOnlyByteBuffer());
    return checksum() == expected ? Optional.of(item) : Optional.empty();
  }

  /** Gives the checksum a value, for which it has no method, by the four bytes that lead there. */
  private void continueFrom(int value) {
    int register = ~value;
    for (int bit = 0; bit < Integer.SIZE; bit++) {
      register = register < 0 ? ((register ^ CASTAGNOLI) << 1) | 1 : register << 1;
    }
    crc.update(
        ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN).putInt(~register).flip());
  }

  /** Returns true if the part of the present record in some sector of the disk has only zeros. */
  private boolean hasUnwrittenSector(byte[] bytes) {
    byte[] zeros = new byte[SECTOR_BYTES];
    int from = 0;
    while (from < bytes.length) {
      int rest = SECTOR_BYTES - (int) ((offset + Long.BYTES + from) % SECTOR_BYTES);
      int length = Math.min(rest, bytes.length - from);
      if (Arrays.equals(bytes, from, from + length, zeros, 0, length)) {
        return true;
      }
      from += length;
    }
    return false;
  }
}

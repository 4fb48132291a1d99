package io.metastore.store.rocksdb;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Set;
import java.util.zip.CRC32C;
import org.rocksdb.CompressionType;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Verification of one blob file, which RocksDB's binding does not offer. The format is that of
 * {@code db/blob/blob_log_format.h}, with numbers in little-endian order:
 *
 * <pre>
 *   header   magic (4)  version (4)  column family (4)  flags (1)  compression (1)  expiry (16)
 *   record   key length (8)  value length (8)  expiry (8)  CRC of these (4)  CRC of the rest (4)
 *            key  value
 *   footer   magic (4)  number of records (8)  expiry (16)  CRC of these (4)
 * </pre>
 *
 * <p>The header has no checksum, so each of its fields must have a value that the engine writes.
 * Belongs to one thread.
 */
final class BlobFile {
  private static final String ENDING = ".blob";
  private static final int MAGIC = 0x248f37;
  private static final int HEADER_BYTES = 30;
  private static final int RECORD_HEADER_BYTES = 32;
  private static final int FOOTER_BYTES = 32;
  private static final int BUFFER_BYTES = 256 << 10;
  private static final Set<Byte> COMPRESSIONS =
      Set.of(
          CompressionType.NO_COMPRESSION.getValue(),
          CompressionType.LZ4_COMPRESSION.getValue(),
          CompressionType.ZSTD_COMPRESSION.getValue());

  private final Path file;
  private final InputStream in;
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private long position;

  private BlobFile(Path file, InputStream in) {
    this.file = file;
    this.in = in;
  }

  static boolean isBlob(String name) {
    return name.endsWith(ENDING);
  }

  /**
   * Checks all bytes of a file.
   *
   * @param families ids of the column families that have blob files
   * @throws RocksDBException with the code that a read by RocksDB would have
   */
  static void verify(Path file, Set<Integer> families) throws RocksDBException {
    // A stream of a file, unlike a channel, survives an interrupt.
    try (FileInputStream in = new FileInputStream(file.toFile())) {
      new BlobFile(file, new BufferedInputStream(in, BUFFER_BYTES))
          .check(file.toFile().length(), families);
    } catch (FileNotFoundException e) {
      throw failure(Status.Code.IOError, "cannot open " + e.getMessage());
    } catch (IOException e) {
      // A read fails at a bad sector.
      throw failure(Status.Code.Corruption, "cannot read " + file + " (" + e + ")");
    }
  }

  private void check(long length, Set<Integer> families) throws IOException, RocksDBException {
    require(length >= HEADER_BYTES + FOOTER_BYTES, "too few bytes");
    ByteBuffer header = read(HEADER_BYTES);
    require(
        header.getInt() == MAGIC
            && header.getInt() == 1
            && families.contains(header.getInt())
            && header.get() == 0
            && COMPRESSIONS.contains(header.get())
            && header.getLong() == 0
            && header.getLong() == 0,
        "a wrong header");
    long records = 0;
    for (; position < length - FOOTER_BYTES; records++) {
      checkRecord(length - FOOTER_BYTES);
    }
    ByteBuffer footer = read(FOOTER_BYTES);
    require(
        hasChecksum(FOOTER_BYTES - Integer.BYTES, footer)
            && footer.getInt() == MAGIC
            && footer.getLong() == records,
        "a wrong footer");
  }

  private void checkRecord(long end) throws IOException, RocksDBException {
    ByteBuffer header = read(RECORD_HEADER_BYTES);
    require(hasChecksum(3 * Long.BYTES, header), "a checksum mismatch");
    long left = header.getLong() + header.getLong();
    int expected = header.getInt(RECORD_HEADER_BYTES - Integer.BYTES);
    require(left <= end - position, "a record that is cut off");
    CRC32C crc = new CRC32C();
    for (; left > 0; left -= BUFFER_BYTES) {
      crc.update(read((int) Math.min(left, BUFFER_BYTES)));
    }
    require(Checksums.masked(crc) == expected, "a checksum mismatch");
  }

  /** Returns true if the first bytes are followed by their checksum. */
  private static boolean hasChecksum(int bytes, ByteBuffer part) {
    CRC32C crc = new CRC32C();
    crc.update(part.slice(0, bytes));
    return Checksums.masked(crc) == part.getInt(bytes);
  }

  /** Returns the next bytes, which the next call overwrites. */
  private ByteBuffer read(int bytes) throws IOException {
    if (in.readNBytes(buffer, 0, bytes) < bytes) {
      throw new EOFException("it was cut off");
    }
    position += bytes;
    return ByteBuffer.wrap(buffer, 0, bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  private void require(boolean intact, String damage) throws RocksDBException {
    if (!intact) {
      throw failure(Status.Code.Corruption, file + " has " + damage + " before byte " + position);
    }
  }

  private static RocksDBException failure(Status.Code code, String text) {
    return new RocksDBException(text, new Status(code, Status.SubCode.None, text));
  }
}

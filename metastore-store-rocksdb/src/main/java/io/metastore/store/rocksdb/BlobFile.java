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
import java.util.function.IntPredicate;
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
 * The <i>fingerprint</i> of a file is the checksum of all but its keys and values, for which the
 * records have checksums. Belongs to one thread.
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
  private final boolean readsValues;
  private final byte[] buffer;
  private final CRC32C fingerprint = new CRC32C();
  private long position;

  private BlobFile(Path file, InputStream in, boolean readsValues) {
    this.file = file;
    this.in = readsValues ? new BufferedInputStream(in, BUFFER_BYTES) : in;
    this.readsValues = readsValues;
    this.buffer = new byte[readsValues ? BUFFER_BYTES : RECORD_HEADER_BYTES];
  }

  static boolean isBlob(String name) {
    return name.endsWith(ENDING);
  }

  /**
   * Checks all bytes of a file, and returns its fingerprint.
   *
   * @param families accepts the ids of the column families that have blob files
   * @throws RocksDBException with the code that a read by RocksDB would have
   */
  static long verify(Path file, IntPredicate families) throws RocksDBException {
    return walk(file, families, /* readsValues= */ true);
  }

  /** Returns the fingerprint of a file. Like {@link #verify}, but skips the keys and values. */
  static long fingerprint(Path file, IntPredicate families) throws RocksDBException {
    return walk(file, families, /* readsValues= */ false);
  }

  private static long walk(Path file, IntPredicate families, boolean readsValues)
      throws RocksDBException {
    // A stream of a file, unlike a channel, survives an interrupt.
    try (FileInputStream in = new FileInputStream(file.toFile())) {
      return new BlobFile(file, in, readsValues).check(file.toFile().length(), families);
    } catch (FileNotFoundException e) {
      throw failure(Status.Code.IOError, "cannot open " + e.getMessage());
    } catch (IOException e) {
      // A read fails at a bad sector.
      throw failure(Status.Code.Corruption, "cannot read " + file + " (" + e + ")");
    }
  }

  private long check(long length, IntPredicate families) throws IOException, RocksDBException {
    require(length >= HEADER_BYTES + FOOTER_BYTES, "too few bytes");
    ByteBuffer header = readFraming(HEADER_BYTES);
    require(
        header.getInt() == MAGIC
            && header.getInt() == 1
            && families.test(header.getInt())
            && header.get() == 0
            && COMPRESSIONS.contains(header.get())
            && header.getLong() == 0
            && header.getLong() == 0,
        "a wrong header");
    long records = 0;
    for (; position < length - FOOTER_BYTES; records++) {
      checkRecord(length - FOOTER_BYTES);
    }
    ByteBuffer footer = readFraming(FOOTER_BYTES);
    require(
        hasChecksum(FOOTER_BYTES - Integer.BYTES, footer)
            && footer.getInt() == MAGIC
            && footer.getLong() == records,
        "a wrong footer");
    return fingerprint.getValue();
  }

  private void checkRecord(long end) throws IOException, RocksDBException {
    ByteBuffer header = readFraming(RECORD_HEADER_BYTES);
    require(hasChecksum(3 * Long.BYTES, header), "a checksum mismatch");
    long left = header.getLong() + header.getLong();
    int expected = header.getInt(RECORD_HEADER_BYTES - Integer.BYTES);
    require(left <= end - position, "a record that is cut off");
    if (!readsValues) {
      in.skipNBytes(left);
      position += left;
      return;
    }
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

  private ByteBuffer readFraming(int bytes) throws IOException {
    ByteBuffer part = read(bytes);
    fingerprint.update(part.duplicate());
    return part;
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

  static RocksDBException failure(Status.Code code, String text) {
    return new RocksDBException(text, new Status(code, Status.SubCode.None, text));
  }
}

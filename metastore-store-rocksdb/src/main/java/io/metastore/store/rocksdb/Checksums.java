package io.metastore.store.rocksdb;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/** CRC32C as the engine's own files hold it: in hexadecimal digits. Stateless. */
final class Checksums {
  private static final int BUFFER_BYTES = 64 << 10;

  private Checksums() {}

  static String of(byte[] content) {
    CRC32C crc = new CRC32C();
    crc.update(content);
    return Long.toHexString(crc.getValue());
  }

  /** Returns a checksum in the form that RocksDB's files have (util/crc32c.h). */
  static int masked(CRC32C crc) {
    return Integer.rotateRight((int) crc.getValue(), 15) + 0xa282ead8;
  }

  /**
   * Returns the checksum of a file's first bytes. It reads in pieces, because a manifest has the
   * first and last key of each data file, and so may be larger than the heap.
   */
  static String of(Path file, long length) throws IOException {
    CRC32C crc = new CRC32C();
    byte[] buffer = new byte[BUFFER_BYTES];
    try (InputStream in = new CheckedInputStream(Files.newInputStream(file), crc)) {
      for (long left = length; left > 0; left -= BUFFER_BYTES) {
        in.readNBytes(buffer, 0, (int) Math.min(left, BUFFER_BYTES));
      }
    }
    return Long.toHexString(crc.getValue());
  }
}

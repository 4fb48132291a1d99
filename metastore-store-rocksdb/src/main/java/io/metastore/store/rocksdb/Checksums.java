package io.metastore.store.rocksdb;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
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

  /** Returns lines of text, followed by a line with their checksum. */
  static byte[] seal(String lines) {
    String checksum = of(lines.getBytes(StandardCharsets.UTF_8));
    return (lines + checksum + "\n").getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the lines that were sealed; empty if the content is damaged. */
  static Optional<String> unseal(byte[] content) {
    String text = new String(content, StandardCharsets.UTF_8);
    String lines = text.substring(0, text.lastIndexOf('\n', Math.max(0, text.length() - 2)) + 1);
    return Arrays.equals(content, seal(lines)) ? Optional.of(lines) : Optional.empty();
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

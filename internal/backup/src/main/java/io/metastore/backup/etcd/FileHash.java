package io.metastore.backup.etcd;

import io.metastore.backup.ContentHash;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.security.MessageDigest;

/**
 * Result of the comparison of a file with the SHA-256 hash at its end.
 *
 * @param fileBytes size of the file without the hash
 * @param isPresent true if there is a hash. As in etcd, the size of the file tells that
 * @param isRight false if there is a hash and the file has another one
 */
record FileHash(long fileBytes, boolean isPresent, boolean isRight) {
  /** The size of a file without a hash is a multiple of this, whatever the size of its pages. */
  private static final int SECTOR_BYTES = 512;

  private static final int BUFFER_BYTES = 1 << 18;

  /** Returns false if the file, without the hash, cannot be whole. */
  boolean isWholeSectors() {
    return fileBytes % SECTOR_BYTES == 0;
  }

  /** Reads a file, if it has a hash. */
  static FileHash read(FileChannel file) throws IOException {
    long size = file.size();
    if (size % SECTOR_BYTES != EtcdFileStream.HASH_BYTES) {
      return new FileHash(size, false, true);
    }
    long fileBytes = size - EtcdFileStream.HASH_BYTES;
    MessageDigest digest = ContentHash.sha256();
    // Closing this stream would close the file.
    InputStream in = Channels.newInputStream(file.position(0));
    byte[] buffer = new byte[BUFFER_BYTES];
    long left = fileBytes;
    while (left > 0) {
      int read = in.read(buffer, 0, (int) Math.min(buffer.length, left));
      if (read < 0) {
        return new FileHash(fileBytes, true, false);
      }
      digest.update(buffer, 0, read);
      left -= read;
    }
    return new FileHash(
        fileBytes,
        true,
        MessageDigest.isEqual(digest.digest(), in.readNBytes(EtcdFileStream.HASH_BYTES)));
  }
}

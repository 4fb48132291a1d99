package io.metastore.backup.etcd;

import io.metastore.backup.ContentHash;
import io.metastore.backup.bolt.BoltFilePages;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/**
 * Contents of a snapshot file of etcd: a bbolt file and then its hash. They are made while they are
 * read. Belongs to one thread at a time.
 */
public final class EtcdFileStream extends InputStream {
  /** Size of the hash at the end of the file. */
  public static final int HASH_BYTES = 32;

  private final BoltFilePages file;
  private final MessageDigest digest = ContentHash.sha256();
  // The rest of the page that is being read, or of the hash.
  private ByteBuffer unread = ByteBuffer.allocate(0);
  private boolean atHash;

  EtcdFileStream(BoltFilePages file) {
    this.file = file;
  }

  /** Returns the size in bytes, without the hash. */
  public long fileBytes() {
    return file.size();
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] to, int offset, int length) throws IOException {
    if (!unread.hasRemaining() && !atHash) {
      byte[] page = file.next();
      if (page == null) {
        atHash = true;
        unread = ByteBuffer.wrap(digest.digest());
      } else {
        digest.update(page);
        unread = ByteBuffer.wrap(page);
      }
    }
    int part = Math.min(length, unread.remaining());
    unread.get(to, offset, part);
    return part == 0 && length > 0 ? -1 : part;
  }
}

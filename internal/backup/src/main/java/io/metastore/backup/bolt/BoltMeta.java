package io.metastore.backup.bolt;

import io.metastore.backup.BackupException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.util.Optional;

/**
 * Contents of a valid meta page.
 *
 * @param pageBytes size of all pages
 * @param root page of the root bucket
 * @param pages number of pages in the file
 * @param transaction number of the transaction that wrote the page; the highest one counts
 */
record BoltMeta(int pageBytes, long root, long pages, long transaction) {
  private static final int PAGE_BYTES_MIN = 1 << 10;
  private static final int PAGE_BYTES_MAX = 1 << 16;

  /**
   * Reads the newer one of the valid meta pages. The second page's place depends on the size of the
   * pages, which is unknown if the first one is damaged, so all sizes are tried.
   *
   * @param bytes size of the file without a hash at its end
   * @throws BackupException if neither is valid, or the file is too short for its pages
   */
  static BoltMeta read(FileChannel file, String name, long bytes) throws IOException {
    Optional<BoltMeta> found = readAt(file, 0);
    for (int size = PAGE_BYTES_MIN; size <= PAGE_BYTES_MAX; size *= 2) {
      Optional<BoltMeta> second = readAt(file, size);
      if (second.isPresent()
          && second.get().pageBytes() == size
          && (found.isEmpty() || second.get().transaction() > found.get().transaction())) {
        found = second;
      }
    }
    if (found.isEmpty()) {
      throw BoltPage.damaged(name, 0, "it does not have the header of an etcd snapshot");
    }
    BoltMeta meta = found.get();
    if (meta.pages() < 0 || meta.pages() > bytes / meta.pageBytes()) {
      throw new BackupException(
          name
              + " is truncated at byte "
              + bytes
              + ": it had "
              + meta.pages()
              + " pages of "
              + meta.pageBytes()
              + " bytes");
    }
    return meta;
  }

  private static Optional<BoltMeta> readAt(FileChannel file, long offset) throws IOException {
    int bytes = BoltFormat.PAGE_HEADER_BYTES + BoltFormat.META_BYTES + Long.BYTES;
    ByteBuffer in = ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    while (in.hasRemaining() && file.read(in, offset + in.position()) > 0) {
      // A read may return a part.
    }
    if (in.hasRemaining()) {
      return Optional.empty();
    }
    long checksum = BoltFormat.checksum(in, BoltFormat.PAGE_HEADER_BYTES);
    in.position(BoltFormat.PAGE_HEADER_BYTES);
    if (in.getInt() != BoltFormat.MAGIC || in.getInt() != BoltFormat.VERSION) {
      return Optional.empty();
    }
    int pageBytes = in.getInt();
    in.getInt(); // flags, which bbolt does not use
    long root = in.getLong();
    in.getLong(); // the counter of the root bucket
    in.getLong(); // the list of free pages, which a reader does not need
    long pages = in.getLong();
    long transaction = in.getLong();
    boolean valid =
        in.getLong() == checksum && pageBytes >= PAGE_BYTES_MIN && pageBytes <= PAGE_BYTES_MAX;
    return valid
        ? Optional.of(new BoltMeta(pageBytes, root, pages, transaction))
        : Optional.empty();
  }
}

package io.metastore.backup.bolt;

import io.metastore.backup.BackupException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * bbolt file that is read, in the order of its keys and one page at a time.
 *
 * <p>Damage is refused with a {@link BackupException} that names the position in the file. Belongs
 * to one thread at a time.
 */
public final class BoltFile implements Closeable {
  /** Largest page. Some large values may share one; a damaged size must not take all memory. */
  private static final long PAGE_BYTES_MAX = 1L << 28;

  /** Far more levels than a file of any size has. */
  private static final int LEVELS_MAX = 32;

  /** Receiver of the entries of a bucket. */
  @FunctionalInterface
  public interface Visitor {
    /**
     * Receives an entry.
     *
     * @param offset position of the key in the file, for messages
     */
    void entry(byte[] key, byte[] value, long offset) throws IOException;
  }

  /** Bucket: a page of the file, or a page inside the root bucket. */
  private sealed interface Bucket {
    record Root(long page) implements Bucket {}

    record Inline(BoltPage page) implements Bucket {}
  }

  private final FileChannel channel;
  private final String name;
  private final BoltMeta meta;
  private final SortedMap<String, Bucket> buckets = new TreeMap<>();
  // Number of pages read in the present walk. A damaged file could lead in a circle.
  private long visited;

  private BoltFile(FileChannel channel, String name, BoltMeta meta) {
    this.channel = channel;
    this.name = name;
    this.meta = meta;
  }

  /**
   * Takes over an open file, and closes it also on a failure. Messages have its name.
   *
   * @param bytes size of the part that belongs to bbolt: a hash may follow
   */
  public static BoltFile open(FileChannel channel, String name, long bytes) throws IOException {
    try {
      BoltFile file = new BoltFile(channel, name, BoltMeta.read(channel, name, bytes));
      file.readBuckets(file.meta.root(), 0);
      return file;
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /** Returns true if the first bytes of a file are those of bbolt. */
  public static boolean isOne(byte[] start) {
    return start.length >= BoltFormat.PAGE_HEADER_BYTES + Integer.BYTES
        && ByteBuffer.wrap(start)
                .order(ByteOrder.LITTLE_ENDIAN)
                .getInt(BoltFormat.PAGE_HEADER_BYTES)
            == BoltFormat.MAGIC;
  }

  private void readBuckets(long root, int level) throws IOException {
    BoltPage page = page(root, level);
    for (int i = 0; i < page.count(); i++) {
      if (!page.isLeaf()) {
        readBuckets(page.child(i), level + 1);
      } else if (page.isBucket(i)) {
        buckets.put(new String(page.key(i), StandardCharsets.UTF_8), bucket(page, i));
      }
    }
  }

  private Bucket bucket(BoltPage page, int index) throws IOException {
    ByteBuffer value = ByteBuffer.wrap(page.value(index)).order(ByteOrder.LITTLE_ENDIAN);
    if (value.remaining() < BoltFormat.BUCKET_BYTES) {
      throw BoltPage.damaged(name, page.keyOffset(index), "a bucket has no root");
    }
    long root = value.getLong(0);
    long inside = page.keyOffset(index) + page.key(index).length + BoltFormat.BUCKET_BYTES;
    return root != 0
        ? new Bucket.Root(root)
        : new Bucket.Inline(
            new BoltPage(
                name,
                inside,
                value.slice(BoltFormat.BUCKET_BYTES, value.capacity() - BoltFormat.BUCKET_BYTES)));
  }

  /** Returns the names of all buckets, sorted. */
  public Iterable<String> buckets() {
    return buckets.keySet();
  }

  /** Returns true if the file has a bucket, which may be empty. */
  public boolean has(String bucket) {
    return buckets.containsKey(bucket);
  }

  /**
   * Passes all entries of a bucket to a visitor, in their order; none if there is no such bucket.
   */
  public void forEach(String bucket, Visitor visitor) throws IOException {
    visited = 0;
    switch (buckets.get(bucket)) {
      case null -> {}
      case Bucket.Root(long page) -> walk(page(page, 0), 0, visitor);
      case Bucket.Inline(BoltPage page) -> walk(page, 0, visitor);
    }
  }

  private void walk(BoltPage page, int level, Visitor visitor) throws IOException {
    for (int i = 0; i < page.count(); i++) {
      if (!page.isLeaf()) {
        walk(page(page.child(i), level + 1), level + 1, visitor);
      } else if (!page.isBucket(i)) {
        visitor.entry(page.key(i), page.value(i), page.keyOffset(i));
      }
    }
  }

  /** Returns the greatest key of a bucket; empty if it has none. */
  public Optional<byte[]> lastKey(String bucket) throws IOException {
    return lastLeaf(bucket).map(page -> page.key(page.count() - 1));
  }

  /** Returns the value of the greatest key of a bucket; empty if it has none. */
  public Optional<byte[]> lastValue(String bucket) throws IOException {
    return lastLeaf(bucket).map(page -> page.value(page.count() - 1));
  }

  private Optional<BoltPage> lastLeaf(String bucket) throws IOException {
    visited = 0;
    BoltPage page =
        switch (buckets.get(bucket)) {
          case null -> null;
          case Bucket.Root(long root) -> page(root, 0);
          case Bucket.Inline(BoltPage inline) -> inline;
        };
    int level = 0;
    while (page != null && !page.isLeaf() && page.count() > 0) {
      level++;
      page = page(page.child(page.count() - 1), level);
    }
    return Optional.ofNullable(page).filter(leaf -> leaf.count() > 0);
  }

  private BoltPage page(long number, int level) throws IOException {
    long offset = number * meta.pageBytes();
    if (number < 2 || number >= meta.pages()) {
      throw BoltPage.damaged(name, 0, "it refers to page " + number + " of " + meta.pages());
    }
    visited++;
    if (level > LEVELS_MAX || visited > meta.pages()) {
      throw BoltPage.damaged(name, offset, "its pages refer to each other in a circle");
    }
    ByteBuffer header = read(offset, BoltFormat.PAGE_HEADER_BYTES);
    long more = Integer.toUnsignedLong(header.getInt(12));
    long bytes = (more + 1) * meta.pageBytes();
    if (header.getLong(0) != number || number + more >= meta.pages() || bytes > PAGE_BYTES_MAX) {
      throw BoltPage.damaged(
          name,
          offset,
          "page "
              + number
              + " says that it is page "
              + header.getLong(0)
              + " of "
              + bytes
              + " bytes");
    }
    return new BoltPage(name, offset, read(offset, (int) bytes));
  }

  private ByteBuffer read(long offset, int bytes) throws IOException {
    ByteBuffer in = ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    while (in.hasRemaining()) {
      if (channel.read(in, offset + in.position()) <= 0) {
        throw BoltPage.damaged(name, offset + in.position(), "the file is truncated");
      }
    }
    return in;
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}

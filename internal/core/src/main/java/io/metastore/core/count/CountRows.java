package io.metastore.core.count;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.mvcc.Revision;
import io.metastore.core.mvcc.StoreMeta;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Stored form of the count index: one row of META for its header, and one for each node.
 *
 * <p>The header has its format in one byte and the position. Four numbers of 8 bytes follow: all
 * keys, the keys of the largest span, the root node, and the next unused node.
 *
 * <p>A node is a sequence of entries. Each has its first key after the key's length, its number of
 * keys, its largest span and its child, all numbers as varints. The first entry begins where the
 * node begins, so its key is empty. Stateless.
 */
final class CountRows {
  /** A header of another format counts as absent, so a release can change the format freely. */
  private static final byte FORMAT = 1;

  private static final long HEADER_ROW = 0;
  private static final int HEADER_BYTES = 1 + Revision.BYTES + 4 * Long.BYTES;
  // The length of a key and three varint64.
  private static final int ENTRY_BYTES_MAX = 5 + 3 * 10;

  /**
   * Header of an index.
   *
   * @param position first entry of LOG that the index does not contain
   * @param root entry for all keys
   * @param nextNode smallest number that no node has had
   */
  record Header(Revision position, CountEntry root, long nextNode) {}

  private CountRows() {}

  static Optional<Header> header(StorageView view) {
    return view.get(Keyspace.META, StoreMeta.countKey(HEADER_ROW))
        .filter(row -> row.length == HEADER_BYTES && row[0] == FORMAT)
        .map(row -> ByteBuffer.wrap(row, 1, HEADER_BYTES - 1))
        .map(
            in ->
                new Header(
                    Revision.decode(in),
                    new CountEntry(new byte[0], in.getLong(), in.getLong(), in.getLong()),
                    in.getLong()));
  }

  static void putHeader(WriteBatch batch, Header header) {
    ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES).put(FORMAT);
    header.position().encode(out);
    CountEntry root = header.root();
    out.putLong(root.keys()).putLong(root.largest()).putLong(root.node());
    batch.put(
        Keyspace.META, StoreMeta.countKey(HEADER_ROW), out.putLong(header.nextNode()).array());
  }

  /**
   * Returns the entries of an entry's child node.
   *
   * @throws StorageException if the node is missing or damaged
   */
  static List<CountEntry> children(StorageView view, CountEntry parent) {
    List<CountEntry> entries = new ArrayList<>();
    try {
      CodedInputStream in =
          CodedInputStream.newInstance(
              view.get(Keyspace.META, StoreMeta.countKey(parent.node())).orElse(new byte[0]));
      do {
        byte[] from = in.readByteArray();
        entries.add(
            new CountEntry(
                entries.isEmpty() ? parent.from() : from,
                in.readUInt64(),
                in.readUInt64(),
                in.readUInt64()));
      } while (!in.isAtEnd());
    } catch (IOException e) {
      throw new StorageException(
          "node " + parent.node() + " of the count index is missing or damaged", e);
    }
    return entries;
  }

  static void putNode(WriteBatch batch, long node, List<CountEntry> entries) {
    byte[] row = new byte[entries.stream().mapToInt(CountRows::bytesMax).sum()];
    CodedOutputStream out = CodedOutputStream.newInstance(row);
    try {
      for (CountEntry entry : entries) {
        out.writeByteArrayNoTag(out.getTotalBytesWritten() == 0 ? new byte[0] : entry.from());
        out.writeUInt64NoTag(entry.keys());
        out.writeUInt64NoTag(entry.largest());
        out.writeUInt64NoTag(entry.node());
      }
    } catch (IOException e) {
      throw new IllegalStateException("a node of the count index exceeds its computed size", e);
    }
    batch.put(
        Keyspace.META, StoreMeta.countKey(node), Arrays.copyOf(row, out.getTotalBytesWritten()));
  }

  /** Returns an upper bound for the stored size of an entry. */
  static int bytesMax(CountEntry entry) {
    return ENTRY_BYTES_MAX + entry.from().length;
  }

  static void deleteNode(WriteBatch batch, long node) {
    batch.delete(Keyspace.META, StoreMeta.countKey(node));
  }

  /** Deletes all rows of an index, whatever its format. */
  static void deleteAll(StorageView view, WriteBatch batch) {
    KeyRange all = KeyRange.prefix(StoreMeta.countPrefix());
    try (Cursor rows = view.scan(Keyspace.META, all, ScanDirection.FORWARD)) {
      while (rows.next()) {
        batch.delete(Keyspace.META, rows.key());
      }
    }
  }
}

package io.metastore.core.keyindex;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import io.metastore.core.compact.PurgeProgress;
import io.metastore.core.mvcc.Revision;
import io.metastore.core.mvcc.StoreMeta;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Stored form of the key index: one row of META for its position, and one for each block. A block
 * is stored under the end of its range, so that a seek finds the block for a key. Stateless.
 */
final class KeyIndexRows {
  private static final byte[] PREFIX = StoreMeta.keyIndexPrefix();

  // The byte after the prefix.
  private static final byte POSITION = 0;
  private static final byte BLOCK = 1;
  private static final byte BLOCK_WITHOUT_END = 2;
  private static final byte AFTER_BLOCKS = 3;

  /** Size of the deletes after which a step of a removal ends. */
  private static final int REMOVAL_BYTES = 16 << 10;

  private KeyIndexRows() {}

  /** Returns the position; empty if there is none, or if a purge has passed it. */
  static Optional<Revision> position(StorageView view) {
    return view.get(Keyspace.META, row(POSITION))
        .map(encoded -> Revision.decode(ByteBuffer.wrap(encoded)))
        .filter(position -> position.main() >= PurgeProgress.read(view).target());
  }

  static void putPosition(WriteBatch batch, Revision position) {
    batch.put(Keyspace.META, row(POSITION), position.encoded());
  }

  /** Opens a cursor over the blocks that end after a key; {@link #block} reads it. */
  static Cursor blocksFrom(StorageView view, byte[] key) {
    return blocks(view, KeyRange.from(key), ScanDirection.FORWARD);
  }

  /**
   * Opens a cursor over the blocks that overlap a range. An ascending cursor goes on with the
   * blocks above the range.
   */
  static Cursor blocks(StorageView view, KeyRange range, ScanDirection direction) {
    byte[] end = row(AFTER_BLOCKS);
    if (direction == ScanDirection.BACKWARD && range.to().isPresent()) {
      try (Cursor above = blocksFrom(view, range.to().get())) {
        if (above.next()) {
          end = block(above).within(range).isPresent() ? after(above.key()) : above.key();
        }
      }
    }
    return view.scan(Keyspace.META, KeyRange.of(row(BLOCK, after(range.from())), end), direction);
  }

  /** Returns true if a block overlaps a range. */
  static boolean hasBlock(StorageView view, KeyRange range) {
    try (Cursor blocks = blocksFrom(view, range.from())) {
      return blocks.next() && block(blocks).within(range).isPresent();
    }
  }

  private static byte[] after(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }

  static KeyBlock block(Cursor at) {
    byte[] row = at.key();
    return KeyBlock.decode(
        at.value(),
        row[PREFIX.length] == BLOCK
            ? Arrays.copyOfRange(row, PREFIX.length + 1, row.length)
            : null);
  }

  static void putBlock(WriteBatch batch, KeyBlock block) {
    batch.put(Keyspace.META, rowOf(block.range()), block.encoded());
  }

  static void deleteBlock(WriteBatch batch, KeyBlock block) {
    batch.delete(Keyspace.META, rowOf(block.range()));
  }

  /** Returns the deletes of the first rows of the index, with its position; none if it has none. */
  static WriteBatch removal(StorageView view) {
    WriteBatch batch = new WriteBatch();
    KeyRange all = KeyRange.of(row(POSITION), row(AFTER_BLOCKS));
    try (Cursor rows = view.scan(Keyspace.META, all, ScanDirection.FORWARD)) {
      while (batch.bytes() < REMOVAL_BYTES && rows.next()) {
        batch.delete(Keyspace.META, rows.key());
      }
    }
    return batch;
  }

  private static byte[] rowOf(KeyRange range) {
    return range.to().map(to -> row(BLOCK, to)).orElseGet(() -> row(BLOCK_WITHOUT_END));
  }

  private static byte[] row(byte kind, byte... key) {
    return ByteBuffer.allocate(PREFIX.length + 1 + key.length)
        .put(PREFIX)
        .put(kind)
        .put(key)
        .array();
  }
}

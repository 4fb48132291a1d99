package io.metastore.core.mvcc;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Deletion of all live keys of a range, in their order and in pieces, because the range may contain
 * more than fits in memory. Belongs to the apply thread.
 */
final class RangeDelete {
  /** Approximate size of the piece that is read before it is deleted. */
  private static final long PIECE_BYTES_MAX = 1L << 20;

  // Nothing compares these records, so the array is not wrapped.
  @SuppressWarnings("ArrayRecordComponent")
  private record LiveKey(byte[] key, KeyRecord record) {}

  private RangeDelete() {}

  /** Deletes the keys, and returns their number. */
  static long run(MvccWriter writer, KeyRange range) {
    long count = 0;
    Optional<KeyRange> rest = Optional.of(range);
    while (rest.isPresent() && !rest.get().isEmpty()) {
      List<LiveKey> piece = new ArrayList<>();
      rest = readPiece(writer, rest.get(), piece);
      for (LiveKey live : piece) {
        writer.delete(live.key(), live.record());
      }
      count += piece.size();
      writer.spillIfLarge();
    }
    return count;
  }

  /** Reads the first keys of a range. Returns the rest of the range; empty if there is none. */
  private static Optional<KeyRange> readPiece(
      MvccWriter writer, KeyRange range, List<LiveKey> piece) {
    long bytes = 0;
    try (Cursor cursor = writer.view().scan(Keyspace.CURRENT, range, ScanDirection.FORWARD)) {
      while (cursor.next()) {
        byte[] key = cursor.key();
        piece.add(new LiveKey(key, KeyRecord.decode(cursor.value())));
        bytes += cursor.value().length;
        if (piece.size() == writer.pieceKeysMax() || bytes > PIECE_BYTES_MAX) {
          return Optional.of(KeyRanges.beyond(range, key, ScanDirection.FORWARD));
        }
      }
    }
    return Optional.empty();
  }
}

package io.metastore.core.mvcc;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Ascending scan of any number of rows, for a visitor that may write. It reads a piece of bounded
 * size, closes its cursor, and then visits the rows of the piece. Stateless.
 */
final class PiecewiseScan {
  private static final int PIECE_ROWS_MAX = 1000;

  /** A piece ends with the row that brings its keys and values to this size. */
  private static final long PIECE_BYTES = 1L << 20;

  private PiecewiseScan() {}

  /**
   * Visits the rows of a range, and returns their number.
   *
   * @param visitor gets the key and the value. It must not change later rows of the range
   */
  static long forEach(
      StorageView view, Keyspace keyspace, KeyRange range, BiConsumer<byte[], byte[]> visitor) {
    return forEachPiece(
        view,
        keyspace,
        range,
        piece -> piece.forEach(row -> visitor.accept(row.getKey(), row.getValue())));
  }

  /** Like {@link #forEach}, for a visitor of whole pieces. */
  static long forEachPiece(
      StorageView view,
      Keyspace keyspace,
      KeyRange range,
      Consumer<List<Map.Entry<byte[], byte[]>>> visitor) {
    long rows = 0;
    KeyRange rest = range;
    while (!rest.isEmpty()) {
      List<Map.Entry<byte[], byte[]>> piece = new ArrayList<>();
      boolean full;
      try (Cursor cursor = view.scan(keyspace, rest, ScanDirection.FORWARD)) {
        full = fill(piece, cursor);
      }
      visitor.accept(piece);
      rows += piece.size();
      if (!full) {
        break;
      }
      rest = KeyRanges.beyond(rest, piece.getLast().getKey(), ScanDirection.FORWARD);
    }
    return rows;
  }

  /** Returns false if the cursor ends before the piece is full. */
  private static boolean fill(List<Map.Entry<byte[], byte[]>> piece, Cursor cursor) {
    long bytes = 0;
    while (piece.size() < PIECE_ROWS_MAX && bytes < PIECE_BYTES) {
      if (!cursor.next()) {
        return false;
      }
      piece.add(Map.entry(cursor.key(), cursor.value()));
      bytes += (long) cursor.key().length + cursor.value().length;
    }
    return true;
  }
}

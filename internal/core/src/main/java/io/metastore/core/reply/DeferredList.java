package io.metastore.core.reply;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.mvcc.LazyKeyValue;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.ValueLoader;
import io.metastore.core.mvcc.range.RangeScan;
import io.metastore.core.reply.LargeReplies.Use;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Records of a reply that are read from a held view, in {@linkplain Piece pieces}.
 *
 * <p>The first pass measures the list. It keeps the pieces if the list is short and there is
 * memory, and a second pass reads them again otherwise. The first pass loads no separate value.
 *
 * <p>Not thread-safe, but one thread may hand it to another.
 */
final class DeferredList {
  /** A piece ends with the record that reaches this size. */
  static final int PIECE_BYTES = 256 << 10;

  /** Length of a step of the first pass that keeps nothing, or that passes separate values. */
  private static final int STEP_BYTES = 2 << 20;

  /** Longer lists are not kept: the garbage collector would copy them again and again. */
  private static final long KEPT_BYTES_MAX = 32L << 20;

  private final RangeRequest request;
  private final int field;
  private final long sortBytesMax;
  private final HeldReply reply;
  // Null when it is no longer needed.
  private @Nullable PublishedView view;
  // Scan of the running pass; null between passes.
  private @Nullable RangeScan scan;
  private final KeptPieces kept = new KeptPieces();
  private boolean keeping = true;
  // What the first pass has found so far.
  private long bytes;
  private long records;
  private int largestRecordBytes;
  private ByteString lastKey = ByteString.EMPTY;
  // Both are known at the end of a pass.
  private long count;
  private boolean more;

  /**
   * Creates a list.
   *
   * @param view closed with the list
   * @param field number of the repeated field
   * @param reply gives the memory of kept pieces
   */
  DeferredList(
      PublishedView view, RangeRequest request, int field, long sortBytesMax, HeldReply reply) {
    this.view = view;
    this.request = request;
    this.field = field;
    this.sortBytesMax = sortBytesMax;
    this.reply = reply;
  }

  /** Takes one step of the first pass. Returns true if that was the last step. */
  boolean measure() {
    List<LazyKeyValue> step = new ArrayList<>();
    long size =
        read(
            bytes == 0 ? 2 * PIECE_BYTES : STEP_BYTES, // so that values are loaded soon
            keeping ? PIECE_BYTES : STEP_BYTES,
            kv -> {
              records++;
              largestRecordBytes = Math.max(largestRecordBytes, kv.serializedSize());
              lastKey = kv.key();
              if (keeping) {
                step.add(kv);
              }
            });
    if (!step.isEmpty()) {
      keep(step, size);
    }
    bytes += size;
    if (scan == null && keeping) {
      closeViewIfLoaded();
    }
    return scan == null;
  }

  /** Keeps the records of a step, or gives up all pieces if they do not fit. */
  private void keep(List<LazyKeyValue> step, long size) {
    keeping = bytes + size <= KEPT_BYTES_MAX && reply.reserve(size, Use.PART_OF_LARGE_REPLY);
    if (keeping) {
      int from = 0;
      long pieceBytes = 0;
      for (int to = 1; to <= step.size(); to++) {
        pieceBytes += fieldBytes(step.get(to - 1));
        if (pieceBytes >= PIECE_BYTES || to == step.size()) {
          keepPiece(List.copyOf(step.subList(from, to)), pieceBytes);
          from = to;
          pieceBytes = 0;
        }
      }
      kept.loadAhead(view());
    } else {
      kept.clear();
      reply.release(bytes);
    }
  }

  private void keepPiece(List<LazyKeyValue> entries, long size) {
    PublishedView source = view();
    if (entries.stream().allMatch(LazyKeyValue::isComplete)) {
      kept.add(load(source, entries, size));
    } else {
      kept.addUnloaded(() -> load(source, entries, size));
    }
  }

  /** Returns false if the next piece of a measured list is in memory. */
  boolean needsStore() {
    return keeping ? !kept.isNextReady() : view != null;
  }

  /** Returns the next piece of a measured list; empty after the last one. */
  Piece next() {
    if (keeping || view == null) {
      Piece piece = kept.next();
      reply.release(piece.bytes());
      closeViewIfLoaded();
      return piece;
    }
    List<LazyKeyValue> entries = new ArrayList<>();
    long size = read(PIECE_BYTES, PIECE_BYTES, entries::add);
    Piece piece = load(view(), entries, size);
    if (scan == null) {
      closeView();
    }
    return piece;
  }

  /**
   * Reads records until they reach a size, or the pass ends. Returns their encoded size.
   *
   * @param completeBytesWanted the same limit for the records that are in memory with their values
   */
  private long read(int bytesWanted, int completeBytesWanted, Consumer<LazyKeyValue> consumer) {
    if (scan == null) {
      scan = RangeScan.open(view(), request, sortBytesMax);
    }
    long size = 0;
    long completeBytes = 0;
    for (LazyKeyValue kv = scan.next(); kv != null; kv = scan.next()) {
      consumer.accept(kv);
      int fieldBytes = fieldBytes(kv);
      size += fieldBytes;
      completeBytes += kv.isComplete() ? fieldBytes : 0;
      if (size >= bytesWanted || completeBytes >= completeBytesWanted) {
        return size;
      }
    }
    count = scan.count();
    more = scan.more();
    closeScan();
    return size;
  }

  private int fieldBytes(LazyKeyValue kv) {
    int entryBytes = kv.serializedSize();
    return CodedOutputStream.computeUInt32Size(field, entryBytes) + entryBytes;
  }

  private Piece load(PublishedView source, List<LazyKeyValue> entries, long size) {
    return Piece.of(ValueLoader.load(source, entries), field, Math.toIntExact(size));
  }

  long bytes() {
    return bytes;
  }

  long records() {
    return records;
  }

  int largestRecordBytes() {
    return largestRecordBytes;
  }

  long count() {
    return count;
  }

  boolean more() {
    return more;
  }

  ByteString lastKey() {
    return lastKey;
  }

  void forgetLastKey() {
    lastKey = ByteString.EMPTY;
  }

  boolean holdsView() {
    return view != null;
  }

  /** Closes the cursors until the next read. */
  void pause() {
    if (scan != null) {
      scan.pause();
    }
  }

  private void closeScan() {
    if (scan != null) {
      scan.close();
      scan = null;
    }
  }

  private PublishedView view() {
    return Objects.requireNonNull(view, "view");
  }

  private void closeViewIfLoaded() {
    if (!kept.needsView()) {
      closeView();
    }
  }

  private void closeView() {
    if (view != null) {
      view.close();
      view = null;
    }
  }

  /**
   * Frees the view and the pieces. The reply gives their memory back. Closing twice is harmless.
   */
  void close() {
    kept.clear();
    closeScan();
    closeView();
  }
}

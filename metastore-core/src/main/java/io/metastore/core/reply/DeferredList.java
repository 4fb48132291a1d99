package io.metastore.core.reply;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.ExtensionRegistryLite;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.range.RangeScan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Records of a reply that are read from a held view, in pieces. A piece is some records, encoded as
 * elements of the repeated field that they belong to.
 *
 * <p>The first pass measures the list. It keeps the pieces if the list is short and there is
 * memory, and a second pass reads them again otherwise.
 *
 * <p>Not thread-safe, but one thread may hand it to another.
 */
final class DeferredList {
  /** A piece ends with the record that reaches this size. */
  static final int PIECE_BYTES = 256 << 10;

  /** Longer lists are not kept: the garbage collector would copy them again and again. */
  private static final long KEPT_BYTES_MAX = 32L << 20;

  private final RangeRequest request;
  private final int field;
  private final LargeReplies.Claim claim;
  private final long sortBytesMax;
  // Null when it is no longer needed.
  private @Nullable PublishedView view;
  // Scan of the running pass.
  private @Nullable RangeScan scan;
  private boolean passEnded;
  private boolean measured;
  private boolean keeping = true;
  private final Queue<byte[]> kept = new ArrayDeque<>();
  private long bytes;
  private long records;
  private ByteString lastKey = ByteString.EMPTY;
  private long count;
  private boolean more;

  /**
   * Creates a list.
   *
   * @param view closed with the list
   * @param field number of the repeated field
   * @param claim gives the memory of kept pieces
   * @param sortBytesMax memory of a sort
   */
  DeferredList(
      PublishedView view,
      RangeRequest request,
      int field,
      LargeReplies.Claim claim,
      long sortBytesMax) {
    this.view = view;
    this.request = request;
    this.field = field;
    this.claim = claim;
    this.sortBytesMax = sortBytesMax;
  }

  RangeRequest request() {
    return request;
  }

  boolean isMeasured() {
    return measured;
  }

  /** Returns the encoded size of the records that were measured. */
  long bytes() {
    return bytes;
  }

  /** Returns the number of records that were measured. */
  long records() {
    return records;
  }

  ByteString lastKey() {
    return lastKey;
  }

  /** Returns the range's {@code count}. The list must be measured. */
  long count() {
    return count;
  }

  /** Returns the range's {@code more}. The list must be measured. */
  boolean more() {
    return more;
  }

  /** Measures the next piece. */
  void measure() {
    List<KeyValue> piece = new ArrayList<>();
    int size = read(piece);
    if (keeping) {
      keep(piece, size);
    }
    bytes += size;
    records += piece.size();
    if (!piece.isEmpty()) {
      lastKey = piece.getLast().getKey();
    }
    measured = passEnded;
    if (measured && keeping) {
      closeView();
    } else if (measured) {
      passEnded = false;
    }
  }

  private void keep(List<KeyValue> piece, int size) {
    keeping =
        bytes + size <= KEPT_BYTES_MAX && claim.reserve(size, LargeReplies.Use.PART_OF_LARGE_REPLY);
    if (!keeping) {
      kept.clear();
      claim.release(bytes);
    } else if (size > 0) {
      kept.add(encode(piece, size));
    }
  }

  /** Returns the next piece of a measured list; empty after the last one. */
  byte[] next() {
    byte[] first = kept.poll();
    if (first != null) {
      claim.release(first.length);
      return first;
    }
    if (passEnded) {
      return new byte[0];
    }
    List<KeyValue> piece = new ArrayList<>();
    int size = read(piece);
    if (passEnded) {
      closeView();
    }
    return encode(piece, size);
  }

  /** Reads the records of a piece, and returns their encoded size. */
  private int read(List<KeyValue> piece) {
    if (view == null) {
      throw new IllegalStateException("a list is read after its end");
    }
    RangeScan running = scan == null ? RangeScan.open(view, request, sortBytesMax) : scan;
    scan = running;
    int size = 0;
    while (size < PIECE_BYTES) {
      KeyValue kv = running.next();
      if (kv == null) {
        count = running.count();
        more = running.more();
        passEnded = true;
        closeScan();
        break;
      }
      piece.add(kv);
      size += CodedOutputStream.computeMessageSize(field, kv);
    }
    return size;
  }

  private byte[] encode(List<KeyValue> piece, int size) {
    byte[] encoded = new byte[size];
    CodedOutputStream out = CodedOutputStream.newInstance(encoded);
    try {
      for (KeyValue kv : piece) {
        out.writeMessage(field, kv);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("an array of the computed size was too small", e);
    }
    return encoded;
  }

  /** Returns the records of a piece. */
  static List<KeyValue> decode(byte[] piece) {
    List<KeyValue> decoded = new ArrayList<>();
    CodedInputStream in = CodedInputStream.newInstance(piece);
    try {
      while (in.readTag() != 0) {
        decoded.add(in.readMessage(KeyValue.parser(), ExtensionRegistryLite.getEmptyRegistry()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot decode a piece that was encoded here", e);
    }
    return decoded;
  }

  private void closeScan() {
    if (scan != null) {
      scan.close();
      scan = null;
    }
  }

  private void closeView() {
    if (view != null) {
      view.close();
      view = null;
    }
  }

  /** Frees the view and the pieces. The owner closes the claim. Closing twice is harmless. */
  void close() {
    kept.clear();
    closeScan();
    closeView();
  }
}

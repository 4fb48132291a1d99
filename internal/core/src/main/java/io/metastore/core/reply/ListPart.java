package io.metastore.core.reply;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.metastore.core.message.KeyValue;
import io.metastore.core.mvcc.range.RangeScan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Part of a {@link DeferredList} that one scan reads: once to measure it, and again unless its
 * pieces were kept. Not thread-safe, but one thread may hand it to another.
 */
final class ListPart {
  /** A step that keeps nothing needs no memory, so it is longer than a piece. */
  private static final int STEP_BYTES = 2 << 20;

  /** What is known of the measured records. The last two components need a whole pass. */
  record Totals(long bytes, long records, int largestRecordBytes, long count, boolean more) {
    static final Totals NONE = new Totals(0, 0, 0, 0, false);

    Totals plus(Totals next) {
      return new Totals(
          bytes + next.bytes,
          records + next.records,
          Math.max(largestRecordBytes, next.largestRecordBytes),
          count + next.count,
          more || next.more);
    }
  }

  private final Supplier<RangeScan> scans;
  private final int field;
  private final Queue<byte[]> kept = new ArrayDeque<>(1);
  // Scan of the running pass.
  private @Nullable RangeScan scan;
  private boolean passEnded;
  private Totals totals = Totals.NONE;
  private ByteString lastKey = ByteString.EMPTY;

  /**
   * Creates a part.
   *
   * @param scans opens the scan for a pass
   * @param field number of the repeated field
   */
  ListPart(Supplier<RangeScan> scans, int field) {
    this.scans = scans;
    this.field = field;
  }

  boolean hasPassEnded() {
    return passEnded;
  }

  Totals totals() {
    return totals;
  }

  ByteString lastKey() {
    return lastKey;
  }

  void forgetLastKey() {
    lastKey = ByteString.EMPTY;
  }

  /** Measures the next records, and keeps them as a piece if asked to. */
  void measure(boolean keep) {
    List<KeyValue> piece = new ArrayList<>();
    Totals step =
        read(
            keep ? DeferredList.PIECE_BYTES : STEP_BYTES,
            kv -> {
              lastKey = kv.getKey();
              if (keep) {
                piece.add(kv);
              }
            });
    totals = totals.plus(step);
    if (!piece.isEmpty()) {
      kept.add(encode(piece, step.bytes()));
    }
  }

  void dropKept() {
    kept.clear();
  }

  /** Begins the second pass of a measured part. */
  void restart() {
    passEnded = false;
  }

  /** Returns the next piece of a measured part; empty after the last one. */
  byte[] next() {
    byte[] first = kept.poll();
    if (first != null) {
      return first;
    }
    List<KeyValue> piece = new ArrayList<>();
    return encode(piece, passEnded ? 0 : read(DeferredList.PIECE_BYTES, piece::add).bytes());
  }

  /** Reads records up to the one that reaches a size. */
  private Totals read(int bytesWanted, Consumer<KeyValue> consumer) {
    RangeScan running = scan == null ? scans.get() : scan;
    scan = running;
    long size = 0;
    long records = 0;
    int largest = 0;
    for (KeyValue kv = running.next(); kv != null; kv = running.next()) {
      consumer.accept(kv);
      records++;
      largest = Math.max(largest, kv.getSerializedSize());
      size += CodedOutputStream.computeMessageSize(field, kv);
      if (size >= bytesWanted) {
        return new Totals(size, records, largest, 0, false);
      }
    }
    Totals last = new Totals(size, records, largest, running.count(), running.more());
    passEnded = true;
    closeScan();
    return last;
  }

  private byte[] encode(List<KeyValue> piece, long size) {
    byte[] encoded = new byte[Math.toIntExact(size)];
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

  void pause() {
    if (scan != null) {
      scan.pause();
    }
  }

  void closeScan() {
    if (scan != null) {
      scan.close();
      scan = null;
    }
  }
}

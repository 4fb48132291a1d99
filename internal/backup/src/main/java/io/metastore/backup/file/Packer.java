package io.metastore.backup.file;

import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.Deflater;

/**
 * Stream that deflates the records of one block after the other. It keeps only the deflated bytes,
 * in small pieces, because a record may be a large part of a member's heap. Belongs to one thread.
 */
final class Packer extends OutputStream {
  private static final int PIECE_BYTES = 32 << 10;

  /** Packed size in percent from which a search for repetitions is a waste of time. */
  private static final int SEARCHED_PERCENT_MAX = 60;

  /** Packed size in percent from which the rest of the blocks without a search are only stored. */
  private static final int CODED_PERCENT_MAX = 95;

  /** Blocks without a search after one that was a waste. */
  private static final int UNSEARCHED_BLOCKS = 15;

  // The fastest level, because a backup must not take the processor from a running member.
  private final Deflater deflater = new Deflater(Deflater.BEST_SPEED, true);
  private final List<ByteBuffer> pieces = new ArrayList<>();
  // Blocks to come that are packed without a search for repetitions. Random values have none, and
  // the search makes their blocks a tenth smaller in three times the time.
  private int unsearched;

  @Override
  public void write(int value) {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    deflater.setInput(bytes, offset, length);
    while (!deflater.needsInput()) {
      deflate();
    }
  }

  private void deflate() {
    if (pieces.isEmpty() || !pieces.getLast().hasRemaining()) {
      pieces.add(ByteBuffer.allocate(PIECE_BYTES));
    }
    deflater.deflate(pieces.getLast());
  }

  /** Ends a block, and returns its deflated records. */
  List<ByteBuffer> endBlock() {
    deflater.finish();
    while (!deflater.finished()) {
      deflate();
    }
    boolean stores = unsearched > 1 && exceeds(CODED_PERCENT_MAX);
    if (unsearched > 0) {
      unsearched--;
    } else if (exceeds(SEARCHED_PERCENT_MAX)) {
      unsearched = UNSEARCHED_BLOCKS;
    }
    deflater.reset();
    deflater.setLevel(stores ? Deflater.NO_COMPRESSION : Deflater.BEST_SPEED);
    deflater.setStrategy(unsearched == 0 ? Deflater.DEFAULT_STRATEGY : Deflater.HUFFMAN_ONLY);
    List<ByteBuffer> packed = pieces.stream().map(ByteBuffer::flip).toList();
    pieces.clear();
    return packed;
  }

  private boolean exceeds(int percent) {
    return 100 * deflater.getBytesWritten() > percent * deflater.getBytesRead();
  }

  /** Frees the compressor. */
  @Override
  public void close() {
    deflater.end();
  }
}

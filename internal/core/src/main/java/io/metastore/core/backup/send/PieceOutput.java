package io.metastore.core.backup.send;

import com.google.protobuf.UnsafeByteOperations;
import io.metastore.core.message.SnapshotResponse;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Stream that cuts a snapshot into pieces for a client. Unless a size was announced, every piece
 * but the last states one remaining byte. Belongs to one thread.
 */
final class PieceOutput extends OutputStream {
  /** Large, because each piece wakes threads of the member and of the client. */
  static final int PIECE_BYTES = 512 << 10;

  private static final long UNKNOWN = Long.MAX_VALUE;

  /** Receiver of all pieces but the last. It may block. */
  @FunctionalInterface
  interface Receiver {
    void take(SnapshotResponse piece) throws IOException;
  }

  private final String version;
  private final Receiver receiver;
  private byte[] piece = {};
  private int filled;
  private long written;
  private long announced = UNKNOWN;

  PieceOutput(String version, Receiver receiver) {
    this.version = version;
    this.receiver = receiver;
  }

  /** Sets the size of the file before the first write. A hash after it gets a piece of its own. */
  void announce(long fileBytes) {
    announced = fileBytes;
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] from, int offset, int length) throws IOException {
    int done = 0;
    while (done < length) {
      if (filled == piece.length) {
        long left = announced - written;
        if (filled > 0) {
          receiver.take(response(announced == UNKNOWN ? 1 : left));
        }
        piece = new byte[left > 0 ? (int) Math.min(left, PIECE_BYTES) : PIECE_BYTES];
        filled = 0;
      }
      int part = Math.min(length - done, piece.length - filled);
      System.arraycopy(from, offset + done, piece, filled, part);
      filled += part;
      written += part;
      done += part;
    }
  }

  /** Returns the last piece, after everything is written. */
  SnapshotResponse lastPiece() {
    if (announced != UNKNOWN && written < announced) {
      throw new IllegalStateException("a snapshot of " + announced + " bytes ended at " + written);
    }
    return response(0);
  }

  /** Returns the size of the file so far, without a hash after it. */
  long fileBytes() {
    return Math.min(written, announced);
  }

  private SnapshotResponse response(long remaining) {
    return SnapshotResponse.newBuilder()
        .setRemainingBytes(remaining)
        .setBlob(UnsafeByteOperations.unsafeWrap(piece, 0, filled))
        .setVersion(version)
        .build();
  }
}

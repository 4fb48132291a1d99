package io.metastore.client;

import io.grpc.StatusRuntimeException;
import io.metastore.core.message.SnapshotResponse;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** Bytes of a {@link RemoteSnapshot}, which the first read requests. Belongs to one thread. */
final class SnapshotDownload extends InputStream {
  private final RemoteSnapshot snapshot;
  private final RemoteSnapshot.Progress progress;
  private final RemoteMember sender;
  private final @Nullable SnapshotCheck check;
  private @Nullable Iterator<SnapshotResponse> pieces;
  private ByteBuffer unread = ByteBuffer.allocate(0);
  private long received;
  private boolean ended;
  private boolean closed;

  /**
   * Creates the stream.
   *
   * @param check null if the caller checks the bytes
   */
  SnapshotDownload(
      RemoteSnapshot snapshot, RemoteSnapshot.Progress progress, @Nullable SnapshotCheck check)
      throws IOException {
    this.snapshot = snapshot;
    this.progress = progress;
    this.check = check;
    this.sender = RemoteMember.open(snapshot.endpoint(), snapshot.member());
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] to, int offset, int length) throws IOException {
    try {
      while (!unread.hasRemaining() && !ended) {
        receive();
      }
    } catch (StatusRuntimeException e) {
      snapshot.requirePermitted(e);
      throw new IOException(
          snapshot.endpoint() + " sent no complete snapshot: " + RemoteMember.reason(e.getStatus()),
          e);
    }
    int part = Math.min(length, unread.remaining());
    unread.get(to, offset, part);
    return part == 0 && length > 0 ? -1 : part;
  }

  private void receive() throws IOException {
    if (pieces == null) {
      sender.logIn();
      pieces =
          RemoteSnapshot.pieces(
              sender, snapshot.ownFormat(), /* checkpoint= */ snapshot.ownFormat());
    }
    if (!pieces.hasNext()) {
      if (check != null) {
        check.requireIntact();
      }
      ended = true;
      return;
    }
    SnapshotResponse piece = pieces.next();
    if (check != null) {
      check.add(piece);
    }
    unread = piece.getBlob().asReadOnlyByteBuffer();
    received += unread.remaining();
    progress.received(received, piece.getRemainingBytes());
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      sender.close();
    }
  }
}

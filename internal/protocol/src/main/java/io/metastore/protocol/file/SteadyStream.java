package io.metastore.protocol.file;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Stream to a large file that forces it to the disk piece by piece. The operating system would
 * write gigabytes at once instead, and each write of a member on the same disk would wait for them.
 *
 * <p>One piece is forced in the background while the next is written. {@link #flush} and {@link
 * #close} wait for that, and report its failure. Belongs to one thread at a time.
 */
public final class SteadyStream extends OutputStream {

  private final FileChannel file;
  // Belongs to the sync in the background while one runs.
  private final PieceSize size = new PieceSize();

  // Bytes that the present piece still takes.
  private int room = size.bytes();
  private CompletableFuture<Void> forced = CompletableFuture.completedFuture(null);

  /** Creates a stream that appends to a file, which the caller closes if the stream is not. */
  public SteadyStream(FileChannel file) {
    this.file = file;
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] from, int offset, int length) throws IOException {
    for (int done = 0; done < length; ) {
      int written = file.write(ByteBuffer.wrap(from, offset + done, Math.min(room, length - done)));
      done += written;
      room -= written;
      if (room == 0) {
        endPiece();
      }
    }
  }

  private void endPiece() throws IOException {
    flush();
    room = size.bytes();
    // A platform thread, because the call blocks in the kernel.
    forced =
        CompletableFuture.runAsync(
            this::force, Thread.ofPlatform().daemon().name("file-sync")::start);
  }

  private void force() {
    try {
      long began = System.nanoTime();
      file.force(false);
      size.synced(System.nanoTime() - began);
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  @Override
  public void flush() throws IOException {
    try {
      forced.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof IOException failure ? failure : new IOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    try (file) {
      flush();
    }
  }
}

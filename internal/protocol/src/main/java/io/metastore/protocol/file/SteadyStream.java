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
  /** A write of the Raft log may have to wait for two pieces. */
  private static final long PIECE_BYTES = 5L << 20;

  private final FileChannel file;
  private long unforced;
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
    ByteBuffer bytes = ByteBuffer.wrap(from, offset, length);
    while (bytes.hasRemaining()) {
      unforced += file.write(bytes);
    }
    if (unforced >= PIECE_BYTES) {
      flush();
      // A platform thread, because the call blocks in the kernel.
      forced =
          CompletableFuture.runAsync(
              this::force, Thread.ofPlatform().daemon().name("file-sync")::start);
      unforced = 0;
    }
  }

  private void force() {
    try {
      file.force(false);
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

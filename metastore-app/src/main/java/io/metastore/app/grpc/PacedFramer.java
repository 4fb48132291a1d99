package io.metastore.app.grpc;

import io.metastore.app.http.Backpressure;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Stream of one message into grpc-java's framer. It fills one of the framer's buffers while the
 * previous one is sent, and waits for the client before it begins a third.
 *
 * <p>Belongs to the thread that sends the message.
 */
final class PacedFramer extends OutputStream {
  /** Size of the framer's buffers. It queues a full one when it gets the next byte. */
  private static final int BUFFER_BYTES = 1 << 20;

  /** The framer writes these before the message. */
  private static final int PREFIX_BYTES = 5;

  private final OutputStream framer;
  private final Backpressure client;
  private final Runnable flush;
  private int room = BUFFER_BYTES - PREFIX_BYTES;

  /**
   * Creates a stream.
   *
   * @param flush begins to send the queued buffers
   */
  PacedFramer(OutputStream framer, Backpressure client, Runnable flush) {
    this.framer = framer;
    this.client = client;
    this.flush = flush;
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] from, int offset, int length) throws IOException {
    int done = 0;
    while (done < length) {
      boolean isFull = room == 0;
      if (isFull) {
        client.await();
        room = BUFFER_BYTES;
      }
      int bytes = Math.min(room, length - done);
      framer.write(from, offset + done, bytes);
      room -= bytes;
      done += bytes;
      if (isFull) {
        flush.run();
      }
    }
  }
}

package io.metastore.app.http;

import io.netty.channel.ChannelFuture;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Response that is sent in parts: the chunks of an HTTP response, or the messages of a WebSocket.
 *
 * <p>Any thread may call the methods, one at a time. Parts are sent in the order of the calls, and
 * dropped after the client has left.
 */
public final class HttpStream {
  /** Unsent bytes from which a stream is not ready, by default. */
  public static final int UNSENT_BYTES_MAX = 64 << 10;

  /** Size of the fragments of a large part. */
  private static final int FRAGMENT_BYTES = 64 << 10;

  /** Sender of a part, or of one of its fragments. */
  @FunctionalInterface
  interface Sender {
    ChannelFuture send(byte[] bytes, boolean first, boolean last);

    /** Says that the fragments of the next part have this size in all. */
    default void announce(long bytes) {}
  }

  /** Content of a large part. */
  @FunctionalInterface
  public interface Content {
    /** Writes the content. */
    void writeTo(OutputStream out) throws IOException;
  }

  private final HttpExchange exchange;
  private final Sender parts;
  private final Supplier<ChannelFuture> last;
  private final AtomicLong unsentBytes = new AtomicLong();
  private volatile int readyThreshold = UNSENT_BYTES_MAX;

  /**
   * Creates a stream.
   *
   * @param last sends what follows after all parts
   */
  HttpStream(HttpExchange exchange, Sender parts, Supplier<ChannelFuture> last) {
    this.exchange = exchange;
    this.parts = parts;
    this.last = last;
  }

  /**
   * Returns false if the client receives more slowly than parts are written. The writer should then
   * wait for {@link HttpListener#ready}, because unsent parts take memory.
   */
  public boolean isReady() {
    return unsentBytes.get() < readyThreshold;
  }

  /** Sets the unsent bytes from which the stream is not ready. Call this before the first part. */
  public void setReadyThreshold(int bytes) {
    readyThreshold = bytes;
  }

  /** Sends a part. The stream owns the array. */
  public void write(byte[] part) {
    write(part, true, true);
  }

  /**
   * Sends a part of any size in fragments, as fast as the client receives them. Blocks. If it
   * fails, it breaks off the response.
   *
   * @param client waits until this stream is ready
   */
  public void write(Content content, Backpressure client) throws IOException {
    Fragments fragments = new Fragments(client);
    try {
      content.writeTo(fragments);
      fragments.send(true);
    } catch (IOException | RuntimeException e) {
      abort();
      throw e;
    }
  }

  /**
   * Sends a large part that a WebSocket must carry in one frame. Does not wait for the client.
   *
   * @param content is written twice, first to find its size
   */
  public void writeAsOneFrame(Content content) throws IOException {
    Counter counter = new Counter();
    content.writeTo(counter);
    long bytes = counter.bytes;
    exchange.executor().execute(() -> parts.announce(bytes));
    write(content, () -> {});
  }

  /** Stream that only counts. Belongs to one thread. */
  private static final class Counter extends OutputStream {
    private long bytes;

    @Override
    public void write(int one) {
      bytes++;
    }

    @Override
    public void write(byte[] from, int offset, int length) {
      bytes += length;
    }
  }

  /** Stream of one part. Neither a flush nor a close sends anything. */
  private final class Fragments extends OutputStream {
    private final Backpressure client;
    private final byte[] buffer = new byte[FRAGMENT_BYTES];
    private int size;
    private boolean first = true;

    Fragments(Backpressure client) {
      this.client = client;
    }

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] from, int offset, int length) throws IOException {
      for (int done = 0; done < length; ) {
        if (size == buffer.length) {
          send(false);
        }
        int copied = Math.min(length - done, buffer.length - size);
        System.arraycopy(from, offset + done, buffer, size, copied);
        size += copied;
        done += copied;
      }
    }

    void send(boolean last) throws IOException {
      client.await();
      HttpStream.this.write(Arrays.copyOf(buffer, size), first, last);
      first = false;
      size = 0;
    }
  }

  private void write(byte[] part, boolean isFirst, boolean isLast) {
    unsentBytes.addAndGet(part.length);
    // Also on the event loop: a part must not overtake one that another thread wrote before.
    exchange
        .executor()
        .execute(
            () -> {
              if (!exchange.hasEnded()) {
                parts.send(part, isFirst, isLast).addListener(sent -> sent(part.length));
              }
            });
  }

  private void sent(int bytes) {
    long before = unsentBytes.getAndAdd(-bytes);
    if (before >= readyThreshold && before - bytes < readyThreshold && !exchange.hasEnded()) {
      exchange.listener().ready();
    }
  }

  /** Breaks off the response, so that the client knows of it. */
  public void abort() {
    exchange.abort();
  }

  /** Ends the response. */
  public void end() {
    exchange
        .executor()
        .execute(
            () -> {
              if (!exchange.hasEnded()) {
                exchange.endAfter(last.get());
              }
            });
  }
}

package io.metastore.bench.client;

import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Requester on a stream on which each message gets one answer. It has one request at a time, and
 * opens the stream again if it has ended.
 *
 * <p>{@link #send} may be called by any thread, but only after the answer to the last request.
 */
public final class StreamRequester implements Requester {
  private final Connection connection;
  // Handed from thread to thread by the request in flight.
  private @Nullable OpenStream current;

  public StreamRequester(Connection connection) {
    this.connection = connection;
  }

  @Override
  public void send(EtcdMethod method, byte[] message, Reply reply) {
    OpenStream stream = current;
    if (stream == null || stream.ended) {
      stream = new OpenStream(method);
      current = stream;
    }
    stream.send(message, reply);
  }

  /** Stream from its start to its end. */
  private final class OpenStream implements Connection.Receiver {
    private final AtomicReference<@Nullable Reply> outstanding = new AtomicReference<>();
    private final Connection.Stream messages;
    private volatile boolean ended;

    OpenStream(EtcdMethod method) {
      messages = connection.open(method, this);
    }

    void send(byte[] message, Reply reply) {
      outstanding.set(reply);
      // The stream may end concurrently: the thread that takes the reply out completes it.
      if (ended) {
        fail("UNAVAILABLE: stream has ended");
      } else {
        messages.send(List.of(message));
      }
    }

    @Override
    public void onMessage(byte[] message) {
      Reply reply = outstanding.getAndSet(null);
      if (reply != null) {
        reply.onMessage(message);
      }
    }

    @Override
    public void onError(String text) {
      ended = true;
      fail(text);
    }

    private void fail(String text) {
      Reply reply = outstanding.getAndSet(null);
      if (reply != null) {
        reply.onError(text);
      }
    }
  }
}

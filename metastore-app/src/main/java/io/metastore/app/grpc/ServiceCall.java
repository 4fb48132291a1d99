package io.metastore.app.grpc;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.metastore.app.http.Backpressure;
import io.metastore.app.http.Outlet;
import io.metastore.core.reply.OpenResponse;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Call of a gRPC method of this server without a connection: messages are passed as objects. The
 * service is called on the event loop of the HTTP client, one method at a time, and responds on any
 * thread. The call is open until the HTTP response has been sent, because the service counts what
 * clients have not received.
 */
public final class ServiceCall<Q, R> extends ServerCall<Q, R> {
  /**
   * Marks a watch that reports progress only after a read barrier, and ends if none passes. So it
   * does not outlast a member that is cut off, or whose store stands still.
   */
  public static final Attributes.Key<Boolean> CONFIRMS_PROGRESS =
      Attributes.Key.create("confirms-progress");

  /** Marks a call of the REST API, whose watches take a large revision in fragments. */
  public static final Attributes.Key<Boolean> JOINS_FRAGMENTS =
      Attributes.Key.create("joins-fragments");

  /** Client of a call. It gets the responses one at a time. */
  public interface Receiver<R> {
    /** Takes a response. */
    void message(R message);

    /** Takes a response that is not in memory, on a thread that may block. */
    default void large(OpenResponse<?> response, Backpressure client) throws IOException {
      throw new IllegalStateException("a stream has no large responses");
    }

    /** Called after the last response. */
    void closed(Status status);

    /** Called instead of {@link #closed}, or beside it, if the request ends before the call. */
    default void abandoned() {}

    /** Called on the event loop when the service wants a request that was not sent yet. */
    default void requestWanted() {}

    /** Returns true if a response can be taken now without piling up. */
    default boolean isReady() {
      return true;
    }
  }

  /** Receiver that queues the responses that it gets while it is not ready. */
  public interface QueueingReceiver<R> extends Receiver<R> {
    /** Sets the unsent bytes from which it is not ready. Called before the first response. */
    void setReadyThreshold(int bytes);
  }

  private final ServerMethodDefinition<Q, R> method;
  private final Attributes attributes;
  private final Executor loop;
  private final Receiver<R> receiver;
  private final AtomicBoolean closed = new AtomicBoolean(); // never reset
  private volatile boolean cancelled; // never reset
  // The event loop owns all fields below.
  private final Queue<Q> unsent = new ArrayDeque<>(1);
  private ServerCall.Listener<Q> service = new ServerCall.Listener<>() {};
  private boolean complete;
  private boolean halfClosed;
  private int requested;

  /**
   * Creates a call.
   *
   * @param attributes attributes of the client's connection
   * @param loop runs tasks one after the other
   */
  public ServiceCall(
      ServerMethodDefinition<Q, R> method,
      Attributes attributes,
      Executor loop,
      Receiver<R> receiver) {
    this.method = method;
    this.attributes =
        attributes.toBuilder()
            .set(ResponseWriter.KEY, receiver::large)
            .set(Outlet.QUEUES, receiver instanceof QueueingReceiver)
            .build();
    this.loop = loop;
    this.receiver = receiver;
  }

  /** Starts the call. Called on the event loop. */
  public void start(Metadata headers) {
    service = method.getServerCallHandler().startCall(this, headers);
  }

  /** Sends a request. */
  public void send(Q request) {
    loop.execute(
        () -> {
          unsent.add(request);
          deliver();
        });
  }

  /** Sends the last request. */
  public void sendLast(Q request) {
    send(request);
    loop.execute(
        () -> {
          complete = true;
          deliver();
        });
  }

  @Override
  public void request(int count) {
    loop.execute(
        () -> {
          requested += count;
          deliver();
        });
  }

  private void deliver() {
    while (wantsRequest() && !unsent.isEmpty()) {
      pass(unsent.remove());
    }
    if (complete && unsent.isEmpty()) {
      halfClose();
    } else if (wantsRequest()) {
      receiver.requestWanted();
    }
  }

  /** Returns true if the service waits for a request. Called on the event loop. */
  public boolean wantsRequest() {
    return requested > 0 && !halfClosed && !hasEnded();
  }

  /** Gives the service a request that it wants. Called on the event loop. */
  public void pass(Q request) {
    requested--;
    service.onMessage(request);
  }

  /** Tells the service that no request follows. Called on the event loop. */
  public void halfClose() {
    if (!halfClosed && !hasEnded()) {
      halfClosed = true;
      service.onHalfClose();
    }
  }

  /** Tells the service that the client can take more responses. Called on the event loop. */
  public void ready() {
    service.onReady();
  }

  /** Tells the service that the HTTP response has ended. Called on the event loop. */
  public void end(boolean sent) {
    if (sent && closed.get()) {
      service.onComplete();
    } else {
      cancelled = true;
      service.onCancel();
      receiver.abandoned();
    }
  }

  /** Returns true if the service or the client has ended the call. */
  public boolean hasEnded() {
    return closed.get() || cancelled;
  }

  @Override
  public boolean isReady() {
    return receiver.isReady();
  }

  @Override
  public void setOnReadyThreshold(int bytes) {
    if (receiver instanceof QueueingReceiver<R> queue) {
      queue.setReadyThreshold(bytes);
    }
  }

  @Override
  public boolean isCancelled() {
    return cancelled;
  }

  @Override
  public void sendHeaders(Metadata headers) {}

  @Override
  public void sendMessage(R message) {
    receiver.message(message);
  }

  @Override
  public void close(Status status, Metadata trailers) {
    // The gateway closes a call at a malformed request, and the service may do so too.
    if (!closed.getAndSet(true)) {
      receiver.closed(status);
    }
  }

  @Override
  public Attributes getAttributes() {
    return attributes;
  }

  @Override
  public MethodDescriptor<Q, R> getMethodDescriptor() {
    return method.getMethodDescriptor();
  }
}

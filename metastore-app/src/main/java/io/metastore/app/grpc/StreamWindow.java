package io.metastore.app.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ServerCall;
import io.metastore.api.memory.MemoryPool;
import io.metastore.app.http.Outlet;
import io.metastore.app.http.UnreadResponses;
import io.metastore.core.message.WatchResponse;
import io.metastore.core.reply.ReplyReader;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Call of a stream, which counts the responses that its client has not taken. It is not ready while
 * they fill a window of 64 KiB. A client can open any number of streams, so it is not ready either
 * while {@link UnreadResponses} has no room for its caller. Thread-safe.
 */
final class StreamWindow<Q, R extends MessageLite> extends SimpleForwardingServerCall<Q, R>
    implements ReplyReader {
  /**
   * To count each response slows down watches. So for each such part of the pool's limit, one
   * stream keeps the uncounted queue of its transport, which takes up to 300 KiB.
   */
  private static final int POOL_BYTES_PER_EXEMPTION = 1 << 20;

  /** Unsent bytes from which a stream's responses count. Fewer are part of a call's own memory. */
  private static final int UNCOUNTED_BYTES = 256;

  /** The objects with which gRPC and Netty queue a response. They outweigh a small event. */
  private static final int QUEUED_OBJECT_BYTES = 256;

  /** The names of an event's fields in JSON. */
  private static final int JSON_EVENT_BYTES = 128;

  /** Counted bytes at which a stream pauses, until its client has taken them. */
  private static final int WINDOW_BYTES = 64 << 10;

  private final UnreadResponses.Recipient client;
  // Not the client's own outlet: each question whether it is stuck begins a new period of
  // observation.
  private final @Nullable Outlet observed;
  private final Semaphore exemptions;
  private final Runnable resume;
  private final boolean json;
  private final boolean exempt;
  // True if the call gets further responses while its transport is not ready.
  private final boolean hasWindow;
  // True if the stream waits for its client. The transport is ready again after most responses.
  private final AtomicBoolean paused = new AtomicBoolean(true);

  /**
   * Wraps the call that is starting on this thread.
   *
   * @param resume runs on any thread when the call may be ready again
   */
  StreamWindow(
      ServerCall<Q, R> call,
      UnreadResponses.Recipient client,
      Semaphore exemptions,
      Runnable resume) {
    super(call);
    this.client = client;
    this.observed = Outlet.of(call);
    this.exemptions = exemptions;
    this.resume = resume;
    this.exempt = exemptions.tryAcquire();
    this.json = call.getAttributes().get(ResponseWriter.KEY) != null;
    this.hasWindow = !exempt && Boolean.TRUE.equals(call.getAttributes().get(Outlet.QUEUES));
    if (!exempt) {
      // By default a transport would queue 32 KiB or more before it tells that anything waits.
      call.setOnReadyThreshold(UNCOUNTED_BYTES);
    }
  }

  /** Returns the permits of the streams that keep the queue of their transport. */
  static Semaphore exemptions(MemoryPool pool) {
    return new Semaphore(Math.toIntExact(pool.bytesMax() / POOL_BYTES_PER_EXEMPTION));
  }

  @Override
  public boolean isReady() {
    if (!canQueue()) {
      paused.set(true);
      // The client may have taken its responses just before the pause began.
      if (!canQueue()) {
        return false;
      }
    }
    return client.hasRoom(resume);
  }

  private boolean canQueue() {
    long queued = client.heldBytes();
    return (hasWindow && queued > 0 && queued < WINDOW_BYTES) || super.isReady();
  }

  @Override
  public void sendMessage(R message) {
    super.sendMessage(message);
    if (!super.isReady()) {
      client.queued(queuedBytes(message));
      if (super.isReady()) {
        client.taken(); // The client was faster than this thread.
      }
    }
  }

  private long queuedBytes(MessageLite message) {
    long events = json && message instanceof WatchResponse watch ? watch.getEventsCount() : 0;
    return events * JSON_EVENT_BYTES + QUEUED_OBJECT_BYTES + message.getSerializedSize();
  }

  /** Notes that the transport is ready. */
  void taken() {
    client.taken();
    if (paused.getAndSet(false) || !hasWindow) {
      resume.run();
    }
  }

  /** While the member pauses the stream, its client is not stuck. */
  @Override
  public boolean isStuck() {
    return !super.isReady() && (observed == null || observed.isStuck());
  }

  /** To be called once, when the call is released. */
  void released() {
    if (exempt) {
      exemptions.release();
    }
  }
}

package io.metastore.app.grpc;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.metastore.core.consensus.Backlog;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Limit for the bytes of large requests that are partly received. The received part stays in memory
 * until the rest arrives, and a client can begin any number of requests. At the limit, a large
 * request is refused when more of it arrives. Small requests are not affected.
 *
 * <p>Thread-safe. gRPC reports the received bytes of a call to its tracer, on the event loop of the
 * connection.
 */
final class IncomingRequests extends ServerStreamTracer.Factory {
  /** Call that waits for its request. */
  interface Receiver {
    /** Ends the call because too many large requests are arriving. */
    void refuse();
  }

  /** Smaller requests are not counted. */
  private static final int LARGE_BYTES_MIN = 64 << 10;

  private static final Context.Key<Incoming> INCOMING = Context.key("metastore-incoming");

  private final AtomicLong largeBytes = new AtomicLong();
  private final long largeBytesMax;

  IncomingRequests(long largeBytesMax) {
    this.largeBytesMax = largeBytesMax;
  }

  Backlog backlog() {
    return new Backlog("requests", largeBytes.get(), largeBytesMax);
  }

  /** Sets the receiver of the call that is being started on the current thread. */
  static void receivedBy(Receiver receiver) {
    Incoming incoming = INCOMING.get();
    if (incoming != null) {
      incoming.receiver = receiver;
    }
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return new Incoming();
  }

  /** Makes gRPC free the received part of a request at once. ExpectedRefusals has this name. */
  static final class DiscardedRequest extends RuntimeException {
    private static final long serialVersionUID = 1;

    DiscardedRequest() {
      super("too many large requests are arriving", null, false, false);
    }
  }

  private final class Incoming extends ServerStreamTracer {
    // All fields belong to the event loop.
    private long bytes;
    private long counted;
    private @Nullable Receiver receiver;

    @Override
    public Context filterContext(Context context) {
      return context.withValue(INCOMING, this);
    }

    @Override
    public void inboundWireSize(long more) {
      bytes += more;
      if (bytes >= LARGE_BYTES_MIN) {
        long uncounted = bytes - counted;
        counted = bytes;
        if (largeBytes.addAndGet(uncounted) > largeBytesMax && receiver != null) {
          receiver.refuse();
          // gRPC would go on collecting the request until the refusal has left through the socket.
          throw new DiscardedRequest();
        }
      }
    }

    /** The request is complete. The store limits complete requests. */
    @Override
    public void inboundMessageRead(int number, long wireBytes, long uncompressedBytes) {
      forget();
    }

    @Override
    public void streamClosed(Status status) {
      forget();
    }

    private void forget() {
      if (counted > 0) {
        largeBytes.addAndGet(-counted);
      }
      counted = 0;
      bytes = 0;
    }
  }
}

package io.metastore.app.grpc;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.metastore.api.memory.MemoryPool;
import io.metastore.core.fair.Flow;
import io.metastore.core.fair.Holdings;
import io.metastore.core.fair.Ticket;
import org.jspecify.annotations.Nullable;

/**
 * Reserves the memory of requests that are partly received. The received part stays in memory until
 * the rest arrives, and a client can begin any number of requests. At the limit, a request is
 * refused when more of it arrives.
 *
 * <p>Thread-safe. gRPC reports the received bytes of a call to its tracer, on the event loop of the
 * connection.
 */
final class IncomingRequests extends ServerStreamTracer.Factory {

  private static final Context.Key<Incoming> INCOMING = Context.key("metastore-incoming");

  private final MemoryPool pool;
  private final Holdings holdings = new Holdings();

  IncomingRequests(MemoryPool pool) {
    this.pool = pool;
  }

  /** Sets the action that ends the call that is being started on the current thread. */
  static void receivedBy(Runnable refusal, Flow flow) {
    Incoming incoming = INCOMING.get();
    if (incoming != null) {
      incoming.refusal = refusal;
      incoming.chargeTo(flow);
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
    private RequestMemory memory = new RequestMemory(pool, holdings, Ticket.MEMBER.flow());
    private @Nullable Runnable refusal;

    void chargeTo(Flow flow) {
      memory = new RequestMemory(pool, holdings, flow);
    }

    @Override
    public Context filterContext(Context context) {
      return context.withValue(INCOMING, this);
    }

    @Override
    public void inboundWireSize(long more) {
      bytes += more;
      if (refusal == null) {
        memory.resize(bytes);
      } else if (!memory.tryChange(pool.reservationBytesMax(), held -> held.tryResize(bytes))) {
        refusal.run();
        // gRPC would go on collecting the request until the refusal has left through the socket.
        throw new DiscardedRequest();
      }
    }

    /** The request is complete. The store limits complete requests. */
    @Override
    public void inboundMessageRead(int number, long wireBytes, long uncompressedBytes) {
      bytes = 0;
      memory.resize(0);
    }

    @Override
    public void streamClosed(Status status) {
      memory.close();
    }
  }
}

package io.metastore.app.grpc;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.metastore.api.memory.MemoryPool;
import io.metastore.core.fair.Flow;
import io.metastore.core.fair.Holdings;

/**
 * Limits for the size of one request, and for the memory of all. Each call counts its own in a
 * {@link RequestMemory}. Thread-safe.
 */
final class IncomingRequests extends ServerStreamTracer.Factory {
  /** As large as the flow control window, which a client may fill in any case. */
  private static final int ROOM_BYTES = 4 << 20;

  /** Overhead of the encoding that is added to the operator's limit, as in etcd. */
  private static final int OVERHEAD_BYTES = 512 * 1024;

  private final RequestLimits limits;
  private final MemoryPool arriving;
  private final Holdings arrivingHeld = new Holdings();
  private final Holdings messagesHeld = new Holdings();

  /**
   * Creates the limits.
   *
   * @param arriving direct memory of the requests that are not decoded yet
   * @param messages heap of the decoded ones
   */
  IncomingRequests(int requestBytesMax, int txnOpsMax, MemoryPool arriving, MemoryPool messages) {
    this.limits = new RequestLimits(requestBytesMax + OVERHEAD_BYTES, txnOpsMax, messages);
    this.arriving = arriving;
  }

  /** Returns the size above which grpc-java refuses a request unread, with a text of its own. */
  static int portBytesMax(int requestBytesMax) {
    return requestBytesMax + OVERHEAD_BYTES + ROOM_BYTES;
  }

  RequestLimits limits() {
    return limits;
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return new RequestMemory(arriving, arrivingHeld, limits.messages(), messagesHeld);
  }

  /**
   * Returns the memory of the call that is starting on this thread. A call over HTTP has no tracer.
   *
   * @param refusal ends the call
   */
  RequestMemory open(Flow flow, Runnable refusal) {
    RequestMemory memory = RequestMemory.TRACER.get();
    if (memory == null || memory.hasCall()) {
      memory = new RequestMemory(arriving, arrivingHeld, limits.messages(), messagesHeld);
    }
    memory.belongTo(flow, refusal);
    return memory;
  }

  /** Makes gRPC free the received part of a request at once. ExpectedRefusals has this name. */
  static final class DiscardedRequest extends RuntimeException {
    private static final long serialVersionUID = 1;

    DiscardedRequest() {
      super("too many large requests are arriving", null, false, false);
    }
  }
}

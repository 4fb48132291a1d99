package io.metastore.app.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.metrics.CallMetrics;
import io.metastore.app.port.GrpcConnections;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Bidirectional call that answers each request with one response, in order. Requests are pipelined:
 * a stream reads the next one while earlier ones are executed, so that they share round trips. At a
 * limit, or if its client is not ready to receive, the stream stops reading. A failure ends the
 * stream after the responses before it.
 */
final class BidiMethod<Q extends MessageLite, R extends MessageLite> extends ServedCall<Q, R> {
  /** Largest number of unanswered requests of one stream. */
  private static final int STREAM_PENDING_MAX = 512;

  /** Number of unanswered requests of all streams from which on each takes one at a time. */
  private static final int PENDING_MAX = 4096;

  /** A stream does not read past a larger request, so that the numbers above limit the memory. */
  private static final int PIPELINED_BYTES_MAX = 64;

  private final UnaryMethod.Action<Q, R> action;
  private final AtomicInteger allPending;
  // Guarded by lock, as are all below.
  private final Queue<CompletableFuture<R>> pending = new ArrayDeque<>();
  private boolean requested = true;
  private boolean lastWasLarge;
  // Status that follows the pending responses; null while more requests may come.
  private @Nullable Status ending;

  /**
   * Creates a call.
   *
   * @param allPending number of unanswered requests of all calls of the method
   */
  BidiMethod(
      Methods methods,
      CallMetrics.Method counters,
      ServerCall<Q, R> call,
      Metadata headers,
      Function<ServedCall<?, ?>, UnaryMethod.Action<Q, R>> actions,
      AtomicInteger allPending) {
    // The unread responses of other streams must not let a lease expire.
    super(methods, counters, call, headers, /* pauses= */ false);
    this.allPending = allPending;
    this.action = actions.apply(this);
  }

  @Override
  void accept() {
    if (addToOpenStreams()) {
      call.request(1);
    }
  }

  @Override
  void refuse(Status reason) {
    endAfterPending(reason);
  }

  @Override
  void execute(Q message) {
    meter.received(message);
    CallAudit audit = audit(headers, message);
    CompletableFuture<R> result =
        methods
            .callers()
            .start(
                this,
                methods.callers().admit(this, deadline),
                audit == null ? action : audit.observe(action),
                message);
    CompletableFuture<R> response = audit == null ? result : result.whenComplete(audit::ended);
    lock.lock();
    try {
      requested = false;
      lastWasLarge = message.getSerializedSize() > PIPELINED_BYTES_MAX;
      pending.add(response);
      allPending.incrementAndGet();
    } finally {
      lock.unlock();
    }
    var _ = response.whenComplete((done, failure) -> ready());
    ready();
  }

  /** Sends the responses whose turn it is. Then ends the stream or reads on, if it may. */
  @Override
  void ready() {
    lock.lock();
    try {
      // Also after the end of the stream: requests count for as long as they are executed.
      while (!pending.isEmpty() && pending.element().isDone()) {
        allPending.decrementAndGet();
        var _ = pending.remove().whenComplete(this::answer);
      }
      if (hasEnded()) {
        return;
      }
      if (ending != null && pending.isEmpty()) {
        end(ending);
      } else if (ending == null && !requested && hasRoom() && call.isReady()) {
        requested = true;
        call.request(1);
      }
    } finally {
      lock.unlock();
    }
  }

  private boolean hasRoom() {
    return pending.isEmpty()
        || (!lastWasLarge && pending.size() < STREAM_PENDING_MAX && allPending.get() < PENDING_MAX);
  }

  private void answer(@Nullable R response, @Nullable Throwable failure) {
    if (response == null) {
      fail(failure);
    } else if (!hasEnded()) {
      meter.sent(response);
      write(response);
    }
  }

  @Override
  public void onHalfClose() {
    endAfterPending(Status.OK);
  }

  private void endAfterPending(Status status) {
    lock.lock();
    try {
      if (ending == null) {
        ending = status;
      }
    } finally {
      lock.unlock();
    }
    ready();
  }

  @Override
  void end(ErrorCode reason) {
    end(streamEnd(reason));
  }

  @Override
  public void handOver() {
    if (GrpcConnections.isLeaving(call.getAttributes()) && RequestHeaders.resumesStreams(headers)) {
      endAfterPending(Statuses.of(ErrorCode.STOPPED));
    }
  }
}

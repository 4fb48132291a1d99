package io.metastore.app.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.account.CallMeter;
import io.metastore.app.port.GrpcConnections;
import io.metastore.core.fair.Ticket;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Bidirectional method that answers each request with one response, in order. Requests are
 * pipelined: a stream reads the next one while earlier ones are executed, so that they share round
 * trips. At a limit, or if its client is not ready to receive, the stream stops reading. A failure
 * ends the stream after the responses before it.
 */
final class BidiMethod<Q extends MessageLite, R extends MessageLite>
    implements ServerCallHandler<Q, R> {
  /** Largest number of unanswered requests of one stream. */
  private static final int STREAM_PENDING_MAX = 512;

  /** Number of unanswered requests of all streams from which on each takes one at a time. */
  private static final int PENDING_MAX = 4096;

  /** A stream does not read past a larger request, so that the numbers above limit the memory. */
  private static final int PIPELINED_BYTES_MAX = 64;

  private final ServedMethod method;
  private final Function<Ticket, UnaryMethod.Action<Q, R>> action;
  private final OpenStreams streams;
  private final AtomicInteger allPending = new AtomicInteger();

  /** Creates a method. */
  BidiMethod(
      ServedMethod method, Function<Ticket, UnaryMethod.Action<Q, R>> action, OpenStreams streams) {
    this.method = method;
    this.action = action;
    this.streams = streams;
  }

  @Override
  public ServerCall.Listener<Q> startCall(ServerCall<Q, R> call, Metadata headers) {
    ErrorCode refusal = method.start(headers);
    Call active = new Call(call, headers, Context.current().getDeadline());
    IncomingRequests.receivedBy(
        () -> active.end(ErrorCode.REQUEST_TOO_MANY_REQUESTS), active.meter.flow());
    if (refusal != null) {
      active.end(refusal);
    } else if (streams.add(active, RequestHeaders.demandsLeader(headers))) {
      call.request(1);
    }
    return active;
  }

  /** Open stream. gRPC calls the listener's methods one at a time; responses come on any thread. */
  private final class Call extends ServerCall.Listener<Q> implements OpenStreams.Stream {
    private final ServerCall<Q, R> call;
    private final CallMeter meter;
    private final Metadata headers;
    private final @Nullable Deadline deadline;
    private final ReentrantLock lock = new ReentrantLock();
    // Guarded by lock, as are all below and the use of call.
    private final Queue<CompletableFuture<R>> pending = new ArrayDeque<>();
    private boolean requested = true;
    private boolean lastWasLarge;
    private boolean headersSent;
    // Status that follows the pending responses; null while more requests may come.
    private @Nullable Status ending;
    private boolean ended;

    Call(ServerCall<Q, R> call, Metadata headers, @Nullable Deadline deadline) {
      this.call = call;
      this.meter = method.callers().meter(call, headers);
      this.headers = headers;
      this.deadline = deadline;
    }

    @Override
    public void onMessage(Q message) {
      Status refusal = method.receive(message);
      if (refusal != null) {
        endAfterPending(refusal);
        return;
      }
      meter.received(message);
      CallAudit audit = method.audit(call, headers, message);
      UnaryMethod.Action<Q, R> own = action.apply(meter);
      CompletableFuture<R> result =
          (audit == null ? own : audit.observe(own))
              .execute(method, method.admit(deadline), message, call, headers, meter, deadline);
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
      var unused = response.whenComplete((done, failure) -> advance());
      advance();
    }

    /** Sends the responses whose turn it is. Then ends the stream or reads on, if it may. */
    private void advance() {
      lock.lock();
      try {
        // Also after the end of the stream: requests count for as long as they are executed.
        while (!pending.isEmpty() && pending.element().isDone()) {
          allPending.decrementAndGet();
          var unused = pending.remove().whenComplete(this::answer);
        }
        if (ended || call.isCancelled()) {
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
          || (!lastWasLarge
              && pending.size() < STREAM_PENDING_MAX
              && allPending.get() < PENDING_MAX);
    }

    private void answer(@Nullable R response, @Nullable Throwable failure) {
      if (ended || call.isCancelled()) {
        return; // onCancel counts a cancelled stream
      }
      if (response == null) {
        end(Statuses.of(failure, method.name()));
        return;
      }
      if (!headersSent) {
        headersSent = true;
        call.sendHeaders(new Metadata());
      }
      method.counters().sent(response.getSerializedSize());
      meter.sent(response);
      call.sendMessage(response);
    }

    @Override
    public void onReady() {
      advance();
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
      advance();
    }

    @Override
    public void onCancel() {
      meter.left();
      lock.lock();
      try {
        if (!ended) {
          forget();
          method.cancelled();
        }
      } finally {
        lock.unlock();
      }
    }

    @Override
    public void end(ErrorCode reason) {
      end(method.streamEnd(reason, headers));
    }

    @Override
    public void handOver() {
      if (GrpcConnections.isLeaving(call.getAttributes())
          && RequestHeaders.resumesStreams(headers)) {
        endAfterPending(Statuses.of(ErrorCode.STOPPED));
      }
    }

    private void forget() {
      ended = true;
      streams.remove(this);
    }

    private void end(Status status) {
      lock.lock();
      try {
        if (!ended) {
          forget();
          method.close(call, status);
        }
      } finally {
        lock.unlock();
      }
    }
  }
}

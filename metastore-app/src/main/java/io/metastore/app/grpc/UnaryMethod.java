package io.metastore.app.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.account.CallMeter;
import io.metastore.core.auth.Identity;
import io.metastore.core.reply.OpenResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Unary method, on grpc-java's call interface instead of the generated stubs. The stubs would hide
 * the metadata, and would add an observer and a context to each call, which costs measurable time
 * at hundreds of thousands of calls per second.
 *
 * @param <T> result of the action, of which the delivery makes the response
 */
final class UnaryMethod<Q extends MessageLite, R, T> {
  /** Work of a method on one request. */
  @FunctionalInterface
  interface Action<Q, R> {
    /**
     * Starts the work; must not block.
     *
     * @throws io.metastore.api.error.MetastoreException if the request is refused at once
     */
    CompletableFuture<R> start(Identity caller, Q request, Duration timeout);

    /**
     * Starts the work for the client that sent the request. Every failure is in the future.
     *
     * @param admission result of {@link ServedMethod#admit}
     */
    default CompletableFuture<R> execute(
        ServedMethod method,
        CompletableFuture<Void> admission,
        Q request,
        ServerCall<?, ?> call,
        Metadata headers,
        CallMeter meter,
        @Nullable Deadline deadline) {
      if (admission.state() != Future.State.SUCCESS) {
        // The work may need the client's address, which is in the context.
        return admission.thenComposeAsync(
            admitted -> execute(method, admission, request, call, headers, meter, deadline),
            Context.current().fixedContextExecutor(Runnable::run));
      }
      try {
        Duration timeout = method.timeout(deadline);
        CompletableFuture<Identity> known =
            method.callers().identify(call.getAttributes(), headers, meter);
        return known.state() == Future.State.SUCCESS
            ? start(known.resultNow(), request, timeout)
            : known.thenCompose(caller -> start(caller, request, timeout));
      } catch (RuntimeException e) {
        return CompletableFuture.failedFuture(e);
      }
    }
  }

  /** Way of one call's result to its client. Any thread may call the methods. */
  interface Delivery<T> {
    /** Returns the action to start for this call. */
    default <Q> Action<Q, T> observe(Action<Q, T> action) {
      return action;
    }

    /** Sends the response and closes the call, unless the client has left. Called at most once. */
    void send(T result);

    /** Reports that the client can take more. */
    default void ready() {}

    /** Reports that the client has the response, or has left; possibly before {@link #send}. */
    void ended();
  }

  private final ServedMethod method;
  private final Action<Q, T> action;
  private final Function<ServerCall<Q, R>, Delivery<T>> deliveries;

  UnaryMethod(
      ServedMethod method,
      Action<Q, T> action,
      Function<ServerCall<Q, R>, Delivery<T>> deliveries) {
    this.method = method;
    this.action = action;
    this.deliveries = deliveries;
  }

  /** Starts a call. */
  ServerCall.Listener<Q> start(ServerCall<Q, R> call, Metadata headers, CallMeter meter) {
    ErrorCode refusal = method.start(headers);
    Call active = new Call(call, headers, meter);
    IncomingRequests.receivedBy(active, meter.flow());
    if (refusal == null) {
      call.request(ServedMethod.SINGLE_REQUEST);
    } else {
      active.end(Statuses.of(refusal));
    }
    return active;
  }

  private static int size(@Nullable Object result) {
    if (result instanceof OpenResponse<?> open) {
      return open.size();
    }
    return result instanceof MessageLite message ? message.getSerializedSize() : 0;
  }

  /**
   * Running call. gRPC calls the listener's methods one at a time. The thread that completes the
   * store's future sends the reply, after the last of these calls unless the client cancels.
   */
  private final class Call extends ServerCall.Listener<Q> implements IncomingRequests.Receiver {
    private final ServerCall<Q, R> call;
    private final Metadata headers;
    private @Nullable Q request;
    private @Nullable CompletableFuture<Void> admission;
    private @Nullable CompletableFuture<T> work;
    private boolean ended;
    private final Delivery<T> delivery;
    private final CallMeter meter;
    private final RequestMemory memory;

    Call(ServerCall<Q, R> call, Metadata headers, CallMeter meter) {
      this.call = call;
      this.headers = headers;
      this.meter = meter;
      this.memory = method.requestMemory(meter.flow());
      this.delivery = deliveries.apply(call);
    }

    @Override
    public void refuse() {
      end(Statuses.of(ErrorCode.REQUEST_TOO_MANY_REQUESTS));
    }

    @Override
    public void onMessage(Q message) {
      Status refusal =
          request == null ? method.receive(message, memory) : ServedMethod.SECOND_REQUEST;
      if (refusal == null) {
        request = message;
      } else {
        end(refusal);
      }
    }

    @Override
    public void onHalfClose() {
      Q message = request;
      if (ended) {
        return;
      }
      if (message == null) {
        end(ServedMethod.NO_REQUEST);
        return;
      }
      request = null; // the store may keep the call longer than the message
      ended = true;
      meter.started(message);
      Deadline deadline = Context.current().getDeadline();
      admission = method.admit(deadline);
      CallAudit audit = method.audit(call, headers, message);
      CompletableFuture<T> result =
          delivery
              .observe(audit == null ? action : audit.observe(action))
              .execute(method, admission, message, call, headers, meter, deadline);
      work = (audit == null ? result : result.whenComplete(audit::ended)).whenComplete(this::reply);
    }

    @Override
    public void onReady() {
      delivery.ready();
    }

    @Override
    public void onComplete() {
      release();
    }

    private void release() {
      memory.close();
      delivery.ended();
      meter.ended();
    }

    @Override
    public void onCancel() {
      meter.left();
      if (work != null && memory.bytes() > 0) {
        // The read barrier and the queues of threads keep the request until its work is done.
        var unused = work.whenComplete((result, failure) -> release());
      } else {
        release();
      }
      if (admission != null) {
        admission.cancel(false); // frees a request that still waits
      }
      if (!ended) {
        ended = true;
        method.cancelled();
      }
    }

    private void reply(@Nullable T result, @Nullable Throwable failure) {
      meter.answered(size(result));
      if (result != null) {
        delivery.send(result);
      } else if (call.isCancelled()) {
        method.cancelled(); // onCancel does not count a call that was already executing
      } else {
        method.close(call, method.callEnd(Statuses.of(failure, method.name()), headers));
      }
    }

    private void end(Status status) {
      if (!ended) {
        ended = true;
        method.close(call, method.callEnd(status, headers));
      }
    }
  }
}

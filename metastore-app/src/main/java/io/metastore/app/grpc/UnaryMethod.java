package io.metastore.app.grpc;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.metastore.app.account.CallMeter;
import io.metastore.core.auth.Identity;
import io.metastore.core.fair.Ticket;
import io.metastore.core.reply.OpenResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Call of a unary method, on grpc-java's call interface instead of the generated stubs. The stubs
 * would hide the metadata, and would add an observer and a context to each call, which costs
 * measurable time at hundreds of thousands of calls per second.
 *
 * <p>gRPC calls the listener's methods one at a time. The thread that completes the store's future
 * sends the reply, after the last of these calls unless the client cancels.
 */
final class UnaryMethod<Q extends MessageLite, R extends Message> extends SingleRequestCall<Q, R> {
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

  private final Action<Q, OpenResponse<R>> action;
  private @Nullable CompletableFuture<Void> admission;
  private @Nullable CompletableFuture<?> work;
  private boolean ended;
  private final Recipient recipient;
  private final Delivery<R> delivery;

  UnaryMethod(
      ServedMethod method,
      ServerCall<Q, R> call,
      Metadata headers,
      Deliveries deliveries,
      BiFunction<Ticket, Recipient, Action<Q, OpenResponse<R>>> actions) {
    super(method, call, headers);
    this.recipient = new Recipient(call, meter::account);
    this.delivery = new Delivery<>(method, call, deliveries, recipient);
    this.action = actions.apply(meter, recipient);
  }

  @Override
  void execute(Q message) {
    if (ended) {
      return;
    }
    ended = true;
    meter.started(message);
    recipient.requested(message);
    Deadline deadline = Context.current().getDeadline();
    admission = method.admit(deadline);
    CallAudit audit = method.audit(call, headers, message);
    CompletableFuture<OpenResponse<R>> result =
        delivery
            .owning(audit == null ? action : audit.observe(action))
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

  private void reply(@Nullable OpenResponse<R> result, @Nullable Throwable failure) {
    meter.answered(result == null ? 0 : result.size());
    if (result != null) {
      delivery.send(result);
    } else if (call.isCancelled()) {
      method.cancelled(); // onCancel does not count a call that was already executing
    } else {
      method.close(call, method.callEnd(Statuses.of(failure, method.name()), headers));
    }
  }

  @Override
  void end(Status status) {
    if (!ended) {
      ended = true;
      method.close(call, method.callEnd(status, headers));
    }
  }
}

package io.metastore.app.grpc;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.metrics.CallMetrics;
import io.metastore.app.port.ClientLoop;
import io.metastore.app.port.WriteQueueFlush;
import io.metastore.core.auth.Identity;
import io.metastore.core.message.AlarmRequest;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.MemberPromoteRequest;
import io.metastore.core.message.MemberRemoveRequest;
import io.metastore.core.message.MemberUpdateRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.reply.OpenResponse;
import io.metastore.core.txn.Txns;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Call of a unary method, on grpc-java's call interface instead of the generated stubs. The stubs
 * would hide the metadata, and would add an observer and a context to each call, which costs
 * measurable time at hundreds of thousands of calls per second.
 *
 * <p>The thread that completes the store's future sends a whole response. A large one goes piece by
 * piece on a virtual thread. A response stays open until the client has all of it, because it
 * stands for the memory of the unsent bytes too.
 */
final class UnaryMethod<Q extends MessageLite, R extends Message> extends ServedCall<Q, R> {
  /** Work of a method on one request. */
  @FunctionalInterface
  interface Action<Q, R> {
    /**
     * Starts the work; must not block.
     *
     * @throws io.metastore.api.error.MetastoreException if the request is refused at once
     */
    CompletableFuture<R> start(Identity caller, Q request, Duration timeout);
  }

  /** The changes whose responses can be large enough to need memory of their own. */
  private static final Set<Class<?>> CHANGES =
      Set.of(
          TxnRequest.class,
          AlarmRequest.class,
          MemberAddRequest.class,
          MemberRemoveRequest.class,
          MemberUpdateRequest.class,
          MemberPromoteRequest.class);

  private final Action<Q, OpenResponse<R>> action;
  private final Executor sender;
  private final Semaphore signals = new Semaphore(0);
  // The listener sets these four when the work starts.
  private @Nullable CompletableFuture<Void> admission;
  private @Nullable CompletableFuture<?> work;
  private boolean onlyReads;
  private boolean changes;
  // The writer of pending reads freed afterwards, and free does the reverse.
  private volatile @Nullable CompletableFuture<OpenResponse<R>> pending;
  private volatile boolean freed;

  UnaryMethod(
      Methods methods,
      CallMetrics.Method counters,
      ServerCall<Q, R> call,
      Metadata headers,
      Function<ServedCall<?, ?>, Action<Q, OpenResponse<R>>> actions) {
    super(methods, counters, call, headers, /* pauses= */ false);
    Supplier<Executor> senders = call.getAttributes().get(ClientLoop.REPLIES);
    this.sender = senders == null ? Runnable::run : senders.get();
    this.action = actions.apply(this);
  }

  @Override
  void execute(Q message) {
    meter.started(message);
    onlyReads =
        message instanceof RangeRequest
            || (message instanceof TxnRequest txn && Txns.isReadOnly(txn));
    changes = !onlyReads && CHANGES.contains(message.getClass());
    if (onlyReads) {
      output.allowRepeat();
    }
    admission = methods.callers().admit(this, deadline);
    CallAudit audit = audit(headers, message);
    CompletableFuture<OpenResponse<R>> result =
        methods
            .callers()
            .start(
                this, admission, owning(audit == null ? action : audit.observe(action)), message);
    work = (audit == null ? result : result.whenComplete(audit::ended)).whenComplete(this::reply);
  }

  /** Returns an action whose response is cancelled or closed when the call is released. */
  private Action<Q, OpenResponse<R>> owning(Action<Q, OpenResponse<R>> plain) {
    return (caller, request, timeout) -> {
      CompletableFuture<OpenResponse<R>> started = plain.start(caller, request, timeout);
      pending = started;
      if (freed) {
        closeResponse();
      }
      return started;
    };
  }

  private void reply(@Nullable OpenResponse<R> response, @Nullable Throwable failure) {
    meter.answered(response == null ? 0 : response.size());
    if (response == null) {
      fail(failure);
      return;
    }
    if (changes) {
      // A client would repeat an executed write. The memory of its request covers the reply.
      output.holdReply(response.uncountedBytes());
    } else if (!output.tryHoldReply(response.uncountedBytes())) {
      end(ErrorCode.REQUEST_TOO_MANY_REQUESTS);
    }
    if (hasEnded()) {
      response.close();
      return;
    }
    response.onDrop(output::drop);
    if (response.isWhole()) {
      sender.execute(
          () -> {
            write(response.outline());
            endAfterWriting(Status.OK);
          });
    } else {
      methods.resources().transfers().fork("transfer", () -> transfer(response));
    }
  }

  /** Blocks until the last piece is sent, because gRPC takes a message in one call. */
  private void transfer(OpenResponse<R> response) {
    ResponseWriter writer =
        Objects.requireNonNullElseGet(
            call.getAttributes().get(ResponseWriter.KEY), () -> FramedResponse.writer(call));
    try {
      call.sendHeaders(new Metadata());
      writer.write(response, this::awaitClient);
      counters.sent(response.size());
      endAfterWriting(Status.OK);
    } catch (IOException e) {
      breakOff(response, e.getCause());
    } catch (RuntimeException | OutOfMemoryError e) {
      // Netty's error for a lack of direct memory too: it would cancel all other transfers.
      breakOff(response, e);
    }
  }

  private void breakOff(OpenResponse<R> response, @Nullable Throwable cause) {
    response.close();
    Status status = cause == null || hasEnded() ? Status.CANCELLED : Statuses.of(cause, name);
    // After either code, etcd's Go client may repeat a write that was executed.
    if (status.getCode() == Status.Code.UNAVAILABLE || status.getCode() == Status.Code.CANCELLED) {
      status =
          (onlyReads ? Status.CANCELLED : Status.INTERNAL).withDescription(status.getDescription());
    }
    endAfterWriting(status);
  }

  private void awaitClient() throws IOException {
    try {
      while (!hasEnded()) {
        if (call.isReady()) {
          return;
        }
        Runnable flush = call.getAttributes().get(WriteQueueFlush.KEY);
        if (flush != null) {
          flush.run();
        }
        signals.acquire();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the server stops");
    }
    throw new IOException("the client has left");
  }

  @Override
  void ready() {
    signals.release();
  }

  @Override
  void released() {
    signals.release();
    if (work != null && input.message().bytes() > 0) {
      // The read barrier and the queues of threads keep the request until its work is done.
      var _ = work.whenComplete((result, failure) -> free());
    } else {
      free();
    }
    if (admission != null && meter.hasLeft()) {
      admission.cancel(false); // frees a request that still waits
    }
  }

  private void free() {
    freed = true;
    input.close();
    closeResponse();
    meter.ended();
  }

  private void closeResponse() {
    CompletableFuture<OpenResponse<R>> response = pending;
    if (response != null && (response.isDone() || !response.cancel(false))) {
      var _ = response.thenAccept(OpenResponse::close);
    }
  }
}

package io.metastore.app.grpc;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.account.Account;
import io.metastore.app.account.CallMeter;
import io.metastore.app.audit.AuditLog;
import io.metastore.app.http.Outlet;
import io.metastore.app.http.UnreadResponses;
import io.metastore.core.MetadataStore;
import io.metastore.core.auth.Identity;
import io.metastore.core.reply.ReplyReader;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * One call of any kind. It owns the call's ticket, and its memory for input and for output.
 *
 * <p>A call has <em>ended</em> when it has its status, or its client has left. It is
 * <em>released</em> when the transport holds nothing of it any more.
 *
 * <p>gRPC calls the listener's methods one at a time. Any thread may write, or end the call.
 */
abstract class ServedCall<Q extends MessageLite, R extends MessageLite>
    extends ServerCall.Listener<Q> implements OpenStreams.Stream {
  final ServedMethod method;
  final ServerCall<Q, R> call;
  final Metadata headers;
  final @Nullable Deadline deadline = Context.current().getDeadline();
  final CallMeter meter;
  final RequestMemory input;
  final UnreadResponses.Recipient output;
  final ReentrantLock lock = new ReentrantLock();
  private final @Nullable StreamWindow<Q, R> window;
  private final AtomicBoolean closed = new AtomicBoolean(); // never reset
  private boolean listed; // belongs to the listener
  private final AtomicBoolean ended = new AtomicBoolean(); // never reset
  private volatile boolean begun; // set under the lock

  /**
   * Creates the call that is starting on this thread.
   *
   * @param pauses true for a stream that waits while unread responses fill their memory
   */
  ServedCall(ServedMethod method, ServerCall<Q, R> call, Metadata headers, boolean pauses) {
    Account account = method.callers().account(call, headers);
    CallResources all = method.resources();
    UnreadResponses unread = pauses ? all.responses() : all.replies();
    this.method = method;
    this.headers = headers;
    this.meter = new CallMeter(method.callers().accounts(), account, method.name());
    // Not through the store: the status must precede the reset that discards the request.
    this.input = all.requests().open(meter.flow(), () -> end(ErrorCode.REQUEST_TOO_MANY_REQUESTS));
    this.output =
        unread
        .new Recipient(pauses ? () -> account : meter::account, method.name(), Outlet.of(call));
    this.window = pauses ? new StreamWindow<>(call, output, all.exemptions(), this::ready) : null;
    this.call = window == null ? call : window;
  }

  /** Asks for the first request of a call that was not refused. */
  abstract void accept();

  /** Called on any thread when the client can take more. */
  abstract void ready();

  /** Called once when the call has ended, before its status is sent. */
  void ended(Status status) {}

  /** Called once when the call is released. */
  void released() {}

  /** Starts the call, and returns its listener. */
  final ServerCall.Listener<Q> start() {
    ErrorCode refusal = method.start(headers);
    if (refusal == null) {
      accept();
    } else {
      end(refusal);
    }
    return this;
  }

  /** Adds the call to the {@link OpenStreams}. Returns false if it has ended instead. */
  final boolean addToOpenStreams() {
    listed = true;
    return method.resources().streams().add(this, RequestHeaders.demandsLeader(headers));
  }

  /** Returns the store with the permissions of a caller, and with this call's ticket. */
  final MetadataStore store(Identity caller) {
    return method.callers().store().as(caller, meter);
  }

  /** Returns the client, for a store that holds a list for it. */
  final ReplyReader reader() {
    return window == null ? output : window;
  }

  /** Returns the observer of a request; null without an audit log. */
  final @Nullable CallAudit audit(Metadata claims, MessageLite request) {
    return AuditLog.OFF.equals(method.callers().audit())
        ? null
        : new CallAudit(method.callers(), call, claims, (Message) request);
  }

  /**
   * Identifies the client that sent a request, and starts the work. Every failure is in the future.
   *
   * @param admission result of {@link ServedMethod#admit}
   */
  final <T> CompletableFuture<T> run(
      CompletableFuture<Void> admission, UnaryMethod.Action<Q, T> action, Q request) {
    if (admission.state() != Future.State.SUCCESS) {
      return admission.thenCompose(admitted -> run(admission, action, request));
    }
    try {
      Duration timeout = method.timeout(deadline);
      CompletableFuture<Identity> known =
          method.callers().identify(call.getAttributes(), headers, meter);
      return known.state() == Future.State.SUCCESS
          ? action.start(known.resultNow(), request, timeout)
          : known.thenCompose(caller -> action.start(caller, request, timeout));
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Sends a response, unless the call has ended. */
  final void write(R response) {
    lock.lock();
    try {
      if (hasEnded()) {
        return;
      }
      if (!begun) {
        begun = true;
        call.sendHeaders(new Metadata());
      }
      method.counters().sent(response.getSerializedSize());
      call.sendMessage(response);
    } finally {
      lock.unlock();
    }
  }

  final boolean hasWritten() {
    return begun;
  }

  final boolean hasEnded() {
    return ended.get() || call.isCancelled();
  }

  @Override
  public void stop(ErrorCode reason) {
    end(reason);
  }

  /** Ends the call because its work has failed. After the end, a failure is expected. */
  final void fail(@Nullable Throwable failure) {
    if (!hasEnded()) {
      end(Statuses.of(failure, method.name()));
    }
  }

  void end(ErrorCode reason) {
    end(Statuses.of(reason));
  }

  /** Ends and counts the call, unless it has ended already. */
  final void end(Status status) {
    if (ended.getAndSet(true)) {
      return;
    }
    ended(status);
    Status sent = status.isOk() ? status : method.callEnd(status, headers);
    boolean left = call.isCancelled();
    method.counters().handled(left ? Status.Code.CANCELLED : sent.getCode());
    if (!left) {
      close(sent);
    }
  }

  /** Also closes a call whose client has left, because that frees the framer's last buffer. */
  final void endAfterWriting(Status status) {
    end(status);
    if (call.isCancelled()) {
      close(Status.CANCELLED);
    }
  }

  private void close(Status status) {
    if (!closed.getAndSet(true)) {
      lock.lock(); // a response may be half written
      try {
        call.close(status, new Metadata());
      } finally {
        lock.unlock();
      }
    }
  }

  @Override
  public final void onReady() {
    if (window == null) {
      ready();
    } else {
      window.taken();
    }
  }

  @Override
  public final void onCancel() {
    meter.left();
    end(Statuses.of(ErrorCode.CANCELED));
    release();
  }

  @Override
  public final void onComplete() {
    if (!closed.getAndSet(true)) {
      end(Status.UNKNOWN); // gRPC has closed the call itself, after an exception
    }
    release();
  }

  private void release() {
    if (listed) {
      method.resources().streams().remove(this);
    }
    if (window != null) {
      window.released();
    }
    output.close();
    released();
  }
}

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
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.app.grpc.stub.OverviewGrpc;
import io.metastore.app.http.Outlet;
import io.metastore.app.http.UnreadResponses;
import io.metastore.app.metrics.CallMetrics;
import io.metastore.core.MetadataStore;
import io.metastore.core.auth.Identity;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.reply.ReplyReader;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * One call of any kind. It checks and counts the call and its requests, and lets a subclass {@link
 * #execute} them. It owns the call's ticket, and its memory for input and for output.
 *
 * <p>A call has <em>ended</em> when it has its status, or its client has left. It is
 * <em>released</em> when the transport holds nothing of it any more.
 *
 * <p>gRPC calls the listener's methods one at a time. Any thread may write, or end the call.
 */
abstract class ServedCall<Q extends MessageLite, R extends MessageLite>
    extends ServerCall.Listener<Q> implements OpenStreams.Stream {
  /** Methods that a learner serves (behaviour 81 of the contract), Range only if serializable. */
  private static final Set<String> OF_LEARNERS =
      Set.of(
          MaintenanceGrpc.getStatusMethod().getFullMethodName(),
          MaintenanceGrpc.getSnapshotMethod().getFullMethodName(),
          OverviewGrpc.getCallerMethod().getFullMethodName(),
          OverviewGrpc.getClusterMethod().getFullMethodName(),
          OverviewGrpc.getTrafficMethod().getFullMethodName(),
          KVGrpc.getRangeMethod().getFullMethodName());

  final Methods methods;
  final CallMetrics.Method counters;
  final String name;
  final ServerCall<Q, R> call;
  final Metadata headers;
  final @Nullable Deadline deadline = Context.current().getDeadline();
  final CallMeter meter;
  final RequestMemory input;
  final UnreadResponses.Recipient output;
  final ReentrantLock lock = new ReentrantLock();
  private final @Nullable StreamWindow<Q, R> window;
  private final AtomicBoolean closed = new AtomicBoolean(); // never reset
  private final boolean oneRequest;
  private @Nullable Q request; // belongs to the listener
  private boolean listed; // belongs to the listener
  private final AtomicBoolean ended = new AtomicBoolean(); // never reset
  private volatile boolean begun; // set under the lock

  /**
   * Creates the call that is starting on this thread.
   *
   * @param counters those of the call's method
   * @param pauses true for a stream that waits while unread responses fill their memory
   */
  ServedCall(
      Methods methods,
      CallMetrics.Method counters,
      ServerCall<Q, R> call,
      Metadata headers,
      boolean pauses) {
    Account account = methods.callers().account(call.getAttributes(), headers);
    CallResources all = methods.resources();
    UnreadResponses unread = pauses ? all.responses() : all.replies();
    this.methods = methods;
    this.counters = counters;
    this.name = call.getMethodDescriptor().getFullMethodName();
    this.oneRequest = call.getMethodDescriptor().getType().clientSendsOneMessage();
    this.headers = headers;
    this.meter = new CallMeter(methods.callers().accounts(), account, name);
    // Not through the store: the status must precede the reset that discards the request.
    this.input = all.requests().open(meter.flow(), () -> end(ErrorCode.REQUEST_TOO_MANY_REQUESTS));
    this.output =
        unread.new Recipient(pauses ? () -> account : meter::account, name, Outlet.of(call));
    this.window = pauses ? new StreamWindow<>(call, output, all.exemptions(), this::ready) : null;
    this.call = window == null ? call : window;
  }

  /** Asks for the first request of a call that was not refused. */
  void accept() {
    call.request(2); // one more, so that a client that sends two is noticed
  }

  /** Starts the work on a request; must not block. */
  abstract void execute(Q message);

  /** Ends the call because one of its requests is invalid. */
  void refuse(Status reason) {
    end(reason);
  }

  /** Called on any thread when the client can take more. */
  abstract void ready();

  /** Called once when the call has ended, before its status is sent. */
  void ended(Status status) {}

  /** Called once when the call is released. */
  void released() {}

  /** Starts the call, and returns its listener. */
  final ServerCall.Listener<Q> start() {
    ErrorCode refusal = checkHeaders();
    if (refusal == null) {
      accept();
    } else {
      end(refusal);
    }
    return this;
  }

  private @Nullable ErrorCode checkHeaders() {
    String apiVersion = RequestHeaders.apiVersion(headers);
    counters.started(apiVersion);
    if (isRefusedByLearner()) {
      return ErrorCode.NOT_SUPPORTED_FOR_LEARNER;
    }
    if (RequestHeaders.INVALID.equals(apiVersion)) {
      return ErrorCode.INVALID_CLIENT_API_VERSION;
    }
    return RequestHeaders.demandsLeader(headers) && !methods.leaderKnown().getAsBoolean()
        ? ErrorCode.NO_LEADER
        : null;
  }

  final boolean isRefusedByLearner() {
    return methods.learner().getAsBoolean() && !OF_LEARNERS.contains(name);
  }

  @Override
  public final void onMessage(Q message) {
    Status refusal =
        request == null ? check(message) : Status.INTERNAL.withDescription("Too many requests");
    ErrorCode full = refusal == null ? input.admit(message) : null;
    if (full != null) {
      refusal = Statuses.of(full);
    }
    request = refusal == null && oneRequest ? message : null;
    if (refusal != null) {
      refuse(refusal);
    } else if (!oneRequest) {
      execute(message);
    }
  }

  /** Counts a request and checks it. Returns the status to refuse it with, or null. */
  private @Nullable Status check(Q message) {
    int size = message.getSerializedSize();
    counters.received(size);
    if (input.undecoded() != null) {
      return input.undecoded();
    }
    if (message instanceof RangeRequest range
        && !range.getSerializable()
        && methods.learner().getAsBoolean()) {
      return Statuses.of(ErrorCode.NOT_SUPPORTED_FOR_LEARNER);
    }
    RequestLimits limits = methods.resources().requests().limits();
    return size > limits.bytesMax() ? limits.tooLong(size) : null;
  }

  /** Executes the only request of a call. A call with a stream of requests overrides this. */
  @Override
  public void onHalfClose() {
    Q message = request;
    request = null; // the store may keep the call longer than the message
    if (message == null) {
      end(Status.INTERNAL.withDescription("Half-closed without a request"));
    } else if (!hasEnded()) {
      execute(message);
    }
  }

  /** Adds the call to the {@link OpenStreams}. Returns false if it has ended instead. */
  final boolean addToOpenStreams() {
    listed = true;
    return methods.resources().streams().add(this, RequestHeaders.demandsLeader(headers));
  }

  /** Returns the store with the permissions of a caller, and with this call's ticket. */
  final MetadataStore store(Identity caller) {
    return methods.callers().store().as(caller, meter);
  }

  /** Returns the client, for a store that holds a list for it. */
  final ReplyReader reader() {
    return window == null ? output : window;
  }

  /** Returns the observer of a request; null without an audit log. */
  final @Nullable CallAudit audit(Metadata claims, MessageLite request) {
    return AuditLog.OFF.equals(methods.callers().audit())
        ? null
        : new CallAudit(methods.callers(), call, claims, (Message) request);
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
      counters.sent(response.getSerializedSize());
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
      end(Statuses.of(failure, name));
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
    Status sent = status.isOk() ? status : failedEnd(status);
    boolean left = call.isCancelled();
    counters.handled(left ? Status.Code.CANCELLED : sent.getCode());
    if (!left) {
      close(sent);
    }
  }

  /**
   * Returns the status that ends a stream. Clients give up a stream at {@code no leader}, so only a
   * client that demands a leader gets that error, and only from a member that has lost its leader.
   * A starting member may not have heard it yet.
   */
  final Status streamEnd(ErrorCode reason) {
    boolean resumable = reason == ErrorCode.NO_LEADER && !isNoLeaderFinal();
    return ClientRetries.status(name, resumable ? ErrorCode.TIMEOUT_WAIT_APPLIED_INDEX : reason);
  }

  /** Returns the status that ends a failed call. A stream may depend on that of a login. */
  private Status failedEnd(Status failure) {
    return ErrorCode.NO_LEADER.text().equals(failure.getDescription()) && isNoLeaderFinal()
        ? failure
        : ClientRetries.repeatableIfLogin(name, failure, headers);
  }

  private boolean isNoLeaderFinal() {
    return RequestHeaders.demandsLeader(headers)
        && !methods.callers().currency().lags()
        && !methods.callers().currency().isStarting();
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
      methods.resources().streams().remove(this);
    }
    if (window != null) {
      window.released();
    }
    output.close();
    released();
  }
}

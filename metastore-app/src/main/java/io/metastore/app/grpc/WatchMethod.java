package io.metastore.app.grpc;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.account.Account;
import io.metastore.app.account.CallMeter;
import io.metastore.app.account.TrafficReports;
import io.metastore.app.metrics.GoCodes;
import io.metastore.app.port.GrpcConnections;
import io.metastore.core.auth.Identity;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.core.task.Failures;
import io.metastore.core.watch.ServedWatchStream;
import io.metastore.core.watch.WatchReceiver;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Watch method: passes requests to a watch stream of the store, and responses to the client as fast
 * as the client receives them.
 *
 * <p>Thread-safe. Requests arrive on an event loop, one at a time, and only after the stream has
 * requested the next one. Responses come on the store's threads. As in etcd, a client that has
 * half-closed the call still receives responses.
 */
final class WatchMethod implements ServerCallHandler<WatchRequest, WatchResponse> {
  private final ServedMethod method;
  private final OpenStreams streams;

  /** Creates the method. */
  WatchMethod(ServedMethod method, OpenStreams streams) {
    this.method = method;
    this.streams = streams;
  }

  @Override
  public ServerCall.Listener<WatchRequest> startCall(
      ServerCall<WatchRequest, WatchResponse> call, Metadata headers) {
    ErrorCode refusal = method.start(headers);
    Receiver receiver = new Receiver(call, headers);
    if (refusal != null) {
      receiver.end(refusal);
      return new ServerCall.Listener<>() {};
    }
    Call active =
        new Call(method.callers().store().watch(receiver), receiver, call.getAttributes(), headers);
    // Not through the store: the status must precede the reset that discards the request.
    IncomingRequests.receivedBy(
        () -> receiver.end(ErrorCode.REQUEST_TOO_MANY_REQUESTS), receiver.meter.flow());
    method.callers().accounts().watching().add(active);
    if (streams.add(active, RequestHeaders.demandsLeader(headers))) {
      call.request(1);
    }
    return active;
  }

  /** Receiver of the client's requests and of the end of the call. */
  private final class Call extends ServerCall.Listener<WatchRequest>
      implements OpenStreams.Stream, TrafficReports.WatchingCall {
    private final ServedWatchStream stream;
    private final Receiver receiver;
    private final Attributes connection;
    private final Metadata headers;

    Call(ServedWatchStream stream, Receiver receiver, Attributes connection, Metadata headers) {
      this.stream = stream;
      this.receiver = receiver;
      this.connection = connection;
      this.headers = headers;
    }

    @Override
    public void onMessage(WatchRequest message) {
      Status refusal = method.receive(message);
      if (refusal != null) {
        receiver.refusal = refusal;
        // The stream ends the receiver, after the response that is being sent.
        stream.end(ErrorCode.REQUEST_TOO_LARGE);
        return;
      }
      receiver.meter.received(message);
      if (!message.hasCreateRequest()) {
        stream.request(message);
        return;
      }
      // The stream requests the next message only after this one has its response.
      var unused =
          method
              .admit(null)
              .whenComplete(
                  (admitted, failure) -> {
                    if (failure == null) {
                      create(message);
                    } else {
                      // Not a denial: the client may try again, here or on another member.
                      stream.end(
                          Failures.cause(failure) instanceof MetastoreException refused
                              ? refused.code()
                              : ErrorCode.STOPPED);
                    }
                  });
    }

    private void create(WatchRequest message) {
      var unused =
          method
              .callers()
              .identifyForStream(connection, headers, receiver.meter)
              .whenComplete(
                  (caller, failure) -> {
                    if (caller != null) {
                      stream.restrictTo(caller);
                    }
                    stream.request(message, denial(message, caller, failure));
                  });
    }

    /**
     * Returns the reason for denying a watch, in the format of etcd's client library; empty if the
     * client may create it.
     */
    private String denial(
        WatchRequest message, @Nullable Identity caller, @Nullable Throwable failure) {
      try {
        if (caller != null) {
          method.callers().permissions(caller).check(message.getCreateRequest());
          return "";
        }
      } catch (MetastoreException e) {
        return deny(message, caller, e.code());
      }
      Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
      // As in etcd, every other failure is reported as a denial.
      return deny(
          message,
          caller,
          cause instanceof MetastoreException refused
                  && refused.code() == ErrorCode.INVALID_AUTH_TOKEN
              ? refused.code()
              : ErrorCode.PERMISSION_DENIED);
    }

    private String deny(WatchRequest message, @Nullable Identity caller, ErrorCode code) {
      receiver.denied(caller, message.getCreateRequest(), code);
      return "rpc error: code = "
          + GoCodes.name(Statuses.of(code).getCode())
          + " desc = "
          + code.text();
    }

    @Override
    public void onReady() {
      stream.ready();
    }

    @Override
    public void onComplete() {
      forget();
    }

    @Override
    public void onCancel() {
      method.cancelled();
      stream.close();
      forget();
    }

    @Override
    public void end(ErrorCode reason) {
      stream.end(reason);
    }

    @Override
    public Account account() {
      return receiver.meter.account();
    }

    @Override
    public void forEachWatch(Consumer<WatchCreateRequest> action) {
      stream.forEachWatch(action);
    }

    @Override
    public void handOver() {
      boolean leaving = GrpcConnections.isLeaving(connection);
      if (leaving && RequestHeaders.isOurClient(headers)) {
        stream.handOver();
      } else if (leaving && RequestHeaders.isGoClient(headers)) {
        // It passes each notice to its program, which may expect an event in every response.
        stream.handOverSilently();
      }
    }

    private void forget() {
      method.callers().accounts().watching().remove(this);
      streams.remove(this);
    }
  }

  /** Client's end of a watch stream. The store uses it from one thread at a time. */
  private final class Receiver implements WatchReceiver {
    private final ServerCall<WatchRequest, WatchResponse> call;
    private final CallMeter meter;
    private final Metadata headers;
    // The event loop may end the call while the store sends.
    private final ReentrantLock lock = new ReentrantLock();
    // Guarded by lock, like the field below.
    private boolean ended;
    private boolean begun;
    // Takes precedence over the reason with which the stream ends.
    private volatile @Nullable Status refusal;

    Receiver(ServerCall<WatchRequest, WatchResponse> call, Metadata headers) {
      this.call = call;
      this.meter = method.callers().meter(call, headers);
      this.headers = headers;
    }

    @Override
    public void denied(@Nullable Identity caller, WatchCreateRequest keys, ErrorCode reason) {
      CallAudit audit = method.audit(call, new Metadata(), keys);
      if (audit != null) {
        audit.identified(caller);
        audit.ended(Statuses.of(reason));
      }
    }

    @Override
    public boolean isReady() {
      return call.isReady();
    }

    @Override
    public void send(WatchResponse response) {
      lock.lock();
      try {
        if (!ended) {
          write(response);
        }
      } finally {
        lock.unlock();
      }
    }

    private void write(WatchResponse response) {
      if (!begun) {
        begun = true;
        call.sendHeaders(new Metadata());
      }
      method.counters().sent(response.getSerializedSize());
      meter.sent(response);
      call.sendMessage(response);
    }

    @Override
    public void readyForRequest() {
      call.request(1);
    }

    @Override
    public void end(ErrorCode reason) {
      Status refused = refusal;
      lock.lock();
      try {
        if (!ended && !call.isCancelled()) {
          // A corrupt store may have sent wrong events, so its client must not just resume.
          Status status =
              begun && reason == ErrorCode.CORRUPT
                  ? Statuses.of(reason)
                  : method.streamEnd(reason, headers);
          method.close(call, refused == null ? status : refused);
        }
        ended = true;
      } finally {
        lock.unlock();
      }
    }
  }
}

package io.metastore.app.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.account.CallMeter;
import org.jspecify.annotations.Nullable;

/** Call that takes one request. gRPC calls the listener's methods one at a time. */
abstract class SingleRequestCall<Q extends MessageLite, R> extends ServerCall.Listener<Q> {
  final ServedMethod method;
  final ServerCall<Q, R> call;
  final Metadata headers;
  final CallMeter meter;
  final RequestMemory memory;
  private @Nullable Q request;

  SingleRequestCall(ServedMethod method, ServerCall<Q, R> call, Metadata headers) {
    this.method = method;
    this.call = call;
    this.headers = headers;
    this.meter = method.callers().meter(call, headers);
    this.memory = method.requestMemory(meter.flow());
  }

  /** Starts the work on the request; must not block. */
  abstract void execute(Q message);

  /** Ends the call, unless it has ended already. */
  abstract void end(Status status);

  /** Asks for the request, and for one more so that a client that sends two is noticed. */
  void accept() {
    call.request(2);
  }

  /** Starts the call, and returns its listener. */
  final ServerCall.Listener<Q> start() {
    ErrorCode refusal = method.start(headers);
    IncomingRequests.receivedBy(
        () -> end(Statuses.of(ErrorCode.REQUEST_TOO_MANY_REQUESTS)), meter.flow());
    if (refusal == null) {
      accept();
    } else {
      end(Statuses.of(refusal));
    }
    return this;
  }

  @Override
  public final void onMessage(Q message) {
    Status refusal =
        request == null
            ? method.receive(message, memory)
            : Status.INTERNAL.withDescription("Too many requests");
    request = refusal == null ? message : null;
    if (refusal != null) {
      end(refusal);
    }
  }

  @Override
  public final void onHalfClose() {
    Q message = request;
    request = null; // the store may keep the call longer than the message
    if (message == null) {
      end(Status.INTERNAL.withDescription("Half-closed without a request"));
    } else {
      execute(message);
    }
  }
}

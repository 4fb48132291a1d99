package io.metastore.app.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import org.jspecify.annotations.Nullable;

/** Call that takes one request. */
abstract class SingleRequestCall<Q extends MessageLite, R extends MessageLite>
    extends ServedCall<Q, R> {
  private @Nullable Q request; // belongs to the listener

  SingleRequestCall(ServedMethod method, ServerCall<Q, R> call, Metadata headers) {
    super(method, call, headers, !call.getMethodDescriptor().getType().serverSendsOneMessage());
  }

  /** Starts the work on the request; must not block. */
  abstract void execute(Q message);

  /** Asks for the request, and for one more so that a client that sends two is noticed. */
  @Override
  void accept() {
    call.request(2);
  }

  @Override
  public final void onMessage(Q message) {
    Status refusal =
        request == null
            ? method.receive(message)
            : Status.INTERNAL.withDescription("Too many requests");
    ErrorCode full = refusal == null ? input.admit(message) : null;
    if (full != null) {
      refusal = Statuses.of(full);
    }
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
    } else if (!hasEnded()) {
      execute(message);
    }
  }
}

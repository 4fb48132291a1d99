package io.metastore.app.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import java.util.concurrent.atomic.AtomicInteger;

/** Delivery of a response that is one message in memory. Thread-safe. */
final class MessageDelivery<R extends MessageLite> implements UnaryMethod.Delivery<R> {
  /** Value of {@code unsentBytes} after the end of the call. */
  private static final int ENDED = -1;

  private final ServedMethod method;
  private final ServerCall<?, R> call;
  private final UnsentReplies unsent;
  // Size of a large reply that the client has not received yet, or ENDED.
  private final AtomicInteger unsentBytes = new AtomicInteger();

  MessageDelivery(ServedMethod method, ServerCall<?, R> call, UnsentReplies unsent) {
    this.method = method;
    this.call = call;
    this.unsent = unsent;
  }

  @Override
  public void send(R response) {
    if (admit(response.getSerializedSize())) {
      sendAdmitted(response);
    }
  }

  /** Counts the memory of a reply. Returns false if the call has ended instead. */
  boolean admit(int bytes) {
    if (call.isCancelled()) {
      method.cancelled(); // onCancel does not count a call that was already executing
      return false;
    }
    if (bytes < UnsentReplies.COUNTED_BYTES_MIN) {
      return true;
    }
    if (!unsent.add(bytes)) {
      method.close(call, Statuses.of(ErrorCode.REQUEST_TOO_MANY_REQUESTS));
      return false;
    }
    if (!unsentBytes.compareAndSet(0, bytes)) {
      // The call has ended in the meantime.
      unsent.remove(bytes);
    }
    return true;
  }

  void sendAdmitted(R response) {
    method.counters().sent(response.getSerializedSize());
    call.sendHeaders(new Metadata());
    call.sendMessage(response);
    method.close(call, Status.OK);
  }

  @Override
  public void ended() {
    int bytes = unsentBytes.getAndSet(ENDED);
    if (bytes > 0) {
      unsent.remove(bytes);
    }
  }
}

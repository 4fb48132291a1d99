package io.metastore.app.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.memory.MemoryPool;
import io.metastore.api.memory.Reservation;

/** Delivery of a response that is one message in memory. Thread-safe. */
final class MessageDelivery<R extends MessageLite> implements UnaryMethod.Delivery<R> {
  private final ServedMethod method;
  private final ServerCall<?, R> call;
  // A reply stays in memory until its client reads it, and a client need not read.
  private final Reservation unsent;

  MessageDelivery(ServedMethod method, ServerCall<?, R> call, MemoryPool unsent) {
    this.method = method;
    this.call = call;
    this.unsent = unsent.reservation();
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
    if (!unsent.tryResize(bytes)) {
      method.close(call, Statuses.of(ErrorCode.REQUEST_TOO_MANY_REQUESTS));
      return false;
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
    unsent.close();
  }
}

package io.metastore.app.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.memory.Reservation;
import io.metastore.core.fair.Flow;
import io.metastore.core.fair.SlowReaders;

/** Delivery of a response that is one message in memory. Thread-safe. */
final class MessageDelivery<R extends MessageLite>
    implements UnaryMethod.Delivery<R>, SlowReaders.Unread {
  private final ServedMethod method;
  private final ServerCall<?, R> call;
  // A reply stays in memory until its client reads it, and a client need not read.
  private final Reservation unsent;
  private final Deliveries all;
  private final Recipient recipient;

  MessageDelivery(ServedMethod method, ServerCall<?, R> call, Deliveries all, Recipient recipient) {
    this.method = method;
    this.call = call;
    this.all = all;
    this.recipient = recipient;
    this.unsent = all.reservation();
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
    if (recipient.changes()) {
      // A client would repeat an executed write. The memory of its request covers the reply.
      unsent.resize(bytes);
    } else if (!unsent.tryResize(bytes)) {
      all.lacksMemory();
      method.close(call, Statuses.of(ErrorCode.REQUEST_TOO_MANY_REQUESTS));
      return false;
    }
    if (heldBytes() > 0) {
      all.unread().add(this);
      if (heldBytes() == 0) {
        ended(); // the client has left meanwhile
      }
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
    all.unread().remove(this);
  }

  @Override
  public Flow flow() {
    return recipient.flow();
  }

  @Override
  public long heldBytes() {
    return unsent.bytes();
  }

  @Override
  public boolean isStalled() {
    return recipient.isStalled();
  }

  @Override
  public void drop() {
    recipient.shed();
  }
}

package io.metastore.app.grpc;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.ServerCall;
import io.metastore.api.memory.MemoryPool;
import io.metastore.core.task.TaskScope;

/** Memory and threads that the responses of all unary methods share. Thread-safe. */
final class Deliveries implements AutoCloseable {
  private final MemoryPool unsent;
  private final TaskScope transfers = TaskScope.open("large-replies");

  /** Creates the deliveries with the memory for the messages that clients have not received. */
  Deliveries(MemoryPool unsent) {
    this.unsent = unsent;
  }

  /** Returns the delivery for a call whose response is one message in memory. */
  <R extends MessageLite> MessageDelivery<R> ofMessage(ServedMethod method, ServerCall<?, R> call) {
    return new MessageDelivery<>(method, call, unsent);
  }

  /** Returns the delivery for a call whose response may be large. */
  <R extends Message> OpenDelivery<R> ofList(
      ServedMethod method, ServerCall<?, R> call, Recipient recipient) {
    return new OpenDelivery<>(method, call, unsent, transfers, recipient);
  }

  /** Ends the running transfers. */
  @Override
  public void close() {
    transfers.close();
  }
}

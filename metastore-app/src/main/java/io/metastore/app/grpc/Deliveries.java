package io.metastore.app.grpc;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.ServerCall;
import io.metastore.core.consensus.Backlog;
import io.metastore.core.task.TaskScope;

/** Memory and threads that the responses of all unary methods share. Thread-safe. */
final class Deliveries implements AutoCloseable {
  private final UnsentReplies unsent;
  private final TaskScope transfers = TaskScope.open("large-replies");

  /** Creates the deliveries with a limit for the messages that clients have not received. */
  Deliveries(long unsentBytesMax) {
    unsent = new UnsentReplies(unsentBytesMax);
  }

  /** Returns the delivery for a call whose response is one message in memory. */
  <R extends MessageLite> MessageDelivery<R> ofMessage(ServedMethod method, ServerCall<?, R> call) {
    return new MessageDelivery<>(method, call, unsent);
  }

  /** Returns the delivery for a call whose response may be large. */
  <R extends Message> OpenDelivery<R> ofList(ServedMethod method, ServerCall<?, R> call) {
    return new OpenDelivery<>(method, call, unsent, transfers);
  }

  Backlog backlog() {
    return unsent.backlog();
  }

  /** Ends the running transfers. */
  @Override
  public void close() {
    transfers.close();
  }
}

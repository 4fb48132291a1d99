package io.metastore.app.grpc;

import com.google.protobuf.Message;
import io.grpc.ServerCall;
import io.metastore.core.reply.OpenResponse;
import io.metastore.core.task.TaskScope;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Delivery of an open response: as a message if it is whole, and by a {@link Transfer} otherwise.
 * The response stays open until the client has all of it, because it stands for the memory of the
 * unsent bytes too.
 *
 * <p>Thread-safe.
 */
final class OpenDelivery<R extends Message> implements UnaryMethod.Delivery<OpenResponse<R>> {
  private final ServedMethod method;
  private final ServerCall<?, R> call;
  private final MessageDelivery<R> messages;
  private final TaskScope transfers;
  private final Recipient recipient;
  // The writer of each of the next fields reads ended afterwards, and ended() does the reverse.
  private volatile @Nullable CompletableFuture<OpenResponse<R>> pending;
  private volatile @Nullable Transfer transfer;
  private volatile boolean ended;

  OpenDelivery(
      ServedMethod method,
      ServerCall<?, R> call,
      MessageDelivery<R> messages,
      TaskScope transfers,
      Recipient recipient) {
    this.method = method;
    this.call = call;
    this.messages = messages;
    this.transfers = transfers;
    this.recipient = recipient;
  }

  @Override
  public <Q> UnaryMethod.Action<Q, OpenResponse<R>> observe(
      UnaryMethod.Action<Q, OpenResponse<R>> action) {
    return (caller, request, timeout) -> {
      CompletableFuture<OpenResponse<R>> started = action.start(caller, request, timeout);
      pending = started;
      if (ended) {
        ended();
      }
      return started;
    };
  }

  @Override
  public void send(OpenResponse<R> response) {
    if (!messages.admit(response.uncountedBytes())) {
      response.close();
      return;
    }
    response.onDrop(this::shed);
    if (response.isWhole()) {
      messages.sendAdmitted(response.outline());
      return;
    }
    Transfer started = new Transfer(method, call, response, recipient);
    transfer = started;
    if (ended) {
      started.cancel();
    }
    transfers.fork("transfer", started::run);
  }

  private void shed() {
    if (!ended) {
      recipient.shed();
    }
  }

  @Override
  public void ready() {
    Transfer running = transfer;
    if (running != null) {
      running.ready();
    }
  }

  @Override
  public void ended() {
    ended = true;
    messages.ended();
    Transfer running = transfer;
    if (running != null) {
      running.cancel();
    }
    CompletableFuture<OpenResponse<R>> response = pending;
    if (response != null && (response.isDone() || !response.cancel(false))) {
      var unused = response.thenAccept(OpenResponse::close);
    }
  }
}

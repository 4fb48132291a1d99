package io.metastore.app.grpc;

import com.google.protobuf.Message;
import io.grpc.Grpc;
import io.grpc.ServerCall;
import io.metastore.api.memory.MemoryPool;
import io.metastore.app.port.Disconnection;
import io.metastore.core.reply.OpenResponse;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivery of an open response: as a message if it is whole, and by a {@link Transfer} otherwise.
 * The response stays open until the client has all of it, because it stands for the memory of the
 * unsent bytes too.
 *
 * <p>Thread-safe.
 */
final class OpenDelivery<R extends Message> implements UnaryMethod.Delivery<OpenResponse<R>> {
  private static final Logger LOG = LoggerFactory.getLogger(OpenDelivery.class);

  private final ServedMethod method;
  private final ServerCall<?, R> call;
  private final MessageDelivery<R> messages;
  private final TaskScope transfers;
  // The writer of each of the next fields reads ended afterwards, and ended() does the reverse.
  private volatile @Nullable CompletableFuture<OpenResponse<R>> pending;
  private volatile @Nullable Transfer transfer;
  private volatile boolean ended;

  OpenDelivery(ServedMethod method, ServerCall<?, R> call, MemoryPool unsent, TaskScope transfers) {
    this.method = method;
    this.call = call;
    this.messages = new MessageDelivery<>(method, call, unsent);
    this.transfers = transfers;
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
    response.onDrop(this::disconnect);
    if (response.isWhole()) {
      messages.sendAdmitted(response.outline());
      return;
    }
    Transfer started = new Transfer(method, call, response);
    transfer = started;
    if (ended) {
      started.cancel();
    }
    transfers.fork("transfer", started::run);
  }

  /** Closes the connection, because nothing else frees what is queued for a stalled client. */
  private void disconnect() {
    Runnable connection = call.getAttributes().get(Disconnection.KEY);
    if (connection != null && !ended) {
      LogLine.warn(LOG)
          .addKeyValue("client", call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))
          .addKeyValue("method", method.name())
          .log("client disconnected, because it did not read its reply in time");
      connection.run();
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

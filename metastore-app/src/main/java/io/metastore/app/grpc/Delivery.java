package io.metastore.app.grpc;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.memory.Reservation;
import io.metastore.app.port.ClientLoop;
import io.metastore.app.port.WriteQueueFlush;
import io.metastore.core.reply.OpenResponse;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Way of one unary call's response to its client: as one message, or piece by piece on a virtual
 * thread. An open response stays open until the client has all of it, because it stands for the
 * memory of the unsent bytes too. Thread-safe.
 */
final class Delivery<R extends Message> {
  private final ServedMethod method;
  private final ServerCall<?, R> call;
  private final Deliveries all;
  private final Recipient recipient;
  private final Reservation unsent;
  private final Executor sender;
  private final Semaphore signals = new Semaphore(0);
  // The writer of pending reads ended afterwards, and ended() does the reverse.
  private volatile @Nullable CompletableFuture<? extends OpenResponse<?>> pending;
  private volatile boolean ended;

  Delivery(ServedMethod method, ServerCall<?, R> call, Deliveries all, Recipient recipient) {
    this.method = method;
    this.call = call;
    this.all = all;
    this.recipient = recipient;
    this.unsent = all.unsent().reservation();
    Supplier<Executor> senders = call.getAttributes().get(ClientLoop.REPLIES);
    this.sender = senders == null ? Runnable::run : senders.get();
  }

  /** Returns an action whose response is cancelled or closed when the call ends. */
  <Q, T extends OpenResponse<?>> UnaryMethod.Action<Q, T> owning(UnaryMethod.Action<Q, T> action) {
    return (caller, request, timeout) -> {
      CompletableFuture<T> started = action.start(caller, request, timeout);
      pending = started;
      if (ended) {
        ended();
      }
      return started;
    };
  }

  /** Sends the response and closes the call, unless the client has left. Called at most once. */
  void send(OpenResponse<R> response) {
    if (!admit(response.uncountedBytes())) {
      response.close();
      return;
    }
    response.onDrop(this::drop);
    if (response.isWhole()) {
      sender.execute(
          () -> {
            method.counters().sent(response.size());
            call.sendHeaders(new Metadata());
            call.sendMessage(response.outline());
            method.close(call, Status.OK);
          });
    } else {
      all.transfers().fork("transfer", () -> transfer(response));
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
      all.unsent().lacksMemory();
      method.close(call, Statuses.of(ErrorCode.REQUEST_TOO_MANY_REQUESTS));
      return false;
    }
    if (unsent.bytes() > 0) {
      recipient.hold(unsent.bytes());
      all.unsent().unread().add(recipient);
      if (ended) {
        ended();
      }
    }
    return true;
  }

  /** Blocks until the last piece is sent, because gRPC takes a message in one call. */
  private void transfer(OpenResponse<R> response) {
    ResponseWriter writer =
        Objects.requireNonNullElseGet(
            call.getAttributes().get(ResponseWriter.KEY), () -> FramedResponse.writer(call));
    try {
      call.sendHeaders(new Metadata());
      writer.write(response, this::awaitClient);
      method.counters().sent(response.size());
      method.close(call, Status.OK);
    } catch (IOException e) {
      fail(response, e.getCause());
    } catch (RuntimeException | OutOfMemoryError e) {
      // Netty's error for a lack of direct memory too: it would cancel all other transfers.
      fail(response, e);
    }
  }

  /** Closes the call also if the client has left, because that frees the framer's last buffer. */
  private void fail(OpenResponse<R> response, @Nullable Throwable cause) {
    response.close();
    Status status = cause == null || ended ? Status.CANCELLED : Statuses.of(cause, method.name());
    // After either code, etcd's Go client may repeat a write that was executed.
    if (status.getCode() == Status.Code.UNAVAILABLE || status.getCode() == Status.Code.CANCELLED) {
      boolean harmless = ended || call.isCancelled() || recipient.mayRepeat();
      status =
          (harmless ? Status.CANCELLED : Status.INTERNAL).withDescription(status.getDescription());
    }
    method.close(call, status);
  }

  private void awaitClient() throws IOException {
    try {
      while (!ended && !call.isCancelled()) {
        if (call.isReady()) {
          return;
        }
        Runnable flush = call.getAttributes().get(WriteQueueFlush.KEY);
        if (flush != null) {
          flush.run();
        }
        signals.acquire();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the server stops");
    }
    throw new IOException("the client has left");
  }

  /** Reports that the client can take more. */
  void ready() {
    signals.release();
  }

  /** Reports that the client has the response, or has left; possibly before {@link #send}. */
  void ended() {
    ended = true;
    signals.release();
    unsent.close();
    all.unsent().unread().remove(recipient);
    CompletableFuture<? extends OpenResponse<?>> response = pending;
    if (response != null && (response.isDone() || !response.cancel(false))) {
      var unused = response.thenAccept(OpenResponse::close);
    }
  }

  private void drop() {
    if (!ended) {
      recipient.drop();
    }
  }
}

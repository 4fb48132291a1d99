package io.metastore.app.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.metastore.app.http.Backpressure;
import io.metastore.app.port.WriteQueueFlush;
import io.metastore.core.reply.OpenResponse;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Transfer of one large response to its client. It runs on a virtual thread, because gRPC takes a
 * message in one call. Any thread may report the client's progress.
 */
final class Transfer implements Backpressure {
  private final ServedMethod method;
  private final ServerCall<?, ?> call;
  private final OpenResponse<?> response;
  private final Recipient recipient;
  private final @Nullable Runnable flush;
  private final Semaphore signals = new Semaphore(0);
  private volatile boolean cancelled;

  Transfer(
      ServedMethod method, ServerCall<?, ?> call, OpenResponse<?> response, Recipient recipient) {
    this.method = method;
    this.call = call;
    this.response = response;
    this.recipient = recipient;
    this.flush = call.getAttributes().get(WriteQueueFlush.KEY);
  }

  /** Reports that the call may be ready again. */
  void ready() {
    signals.release();
  }

  /** Reports that the client has left. */
  void cancel() {
    cancelled = true;
    signals.release();
  }

  /** Sends the response, and closes the call. */
  void run() {
    ResponseWriter writer =
        Objects.requireNonNullElseGet(
            call.getAttributes().get(ResponseWriter.KEY), () -> FramedResponse.writer(call));
    try {
      call.sendHeaders(new Metadata());
      writer.write(response, this);
      method.counters().sent(response.size());
      method.close(call, Status.OK);
    } catch (IOException e) {
      fail(e.getCause());
    } catch (RuntimeException | OutOfMemoryError e) {
      // Netty's error for a lack of direct memory too: it would cancel all other transfers.
      fail(e);
    }
  }

  /** Closes the call also if the client has left, because that frees the framer's last buffer. */
  private void fail(@Nullable Throwable cause) {
    response.close();
    Status status =
        cause == null || cancelled ? Status.CANCELLED : Statuses.of(cause, method.name());
    // After either code, etcd's Go client may repeat a write that was executed.
    if (status.getCode() == Status.Code.UNAVAILABLE || status.getCode() == Status.Code.CANCELLED) {
      boolean harmless = cancelled || call.isCancelled() || recipient.mayRepeat();
      status =
          (harmless ? Status.CANCELLED : Status.INTERNAL).withDescription(status.getDescription());
    }
    method.close(call, status);
  }

  @Override
  public void await() throws IOException {
    try {
      while (!cancelled && !call.isCancelled()) {
        if (call.isReady()) {
          return;
        }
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
}

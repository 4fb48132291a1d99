package io.metastore.app.rest;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.grpc.ServiceCall;
import io.metastore.app.http.Backpressure;
import io.metastore.core.reply.OpenResponse;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Call with one request, whose responses the caller takes one at a time. The service makes the next
 * response only when the previous one was taken. The call is released as soon as it is closed, so a
 * request may make any number of them. Thread-safe.
 */
final class PulledCall<R> implements ServiceCall.Receiver<R> {
  private final ApiRequest request;
  private final CompletableFuture<Status> closed = new CompletableFuture<>();
  // Set before the request is sent, and therefore before the first response.
  private volatile @Nullable ServiceCall<?, R> call;
  private final Object lock = new Object();
  // Guarded by lock, like the field below.
  private final Queue<R> untaken = new ArrayDeque<>();
  private @Nullable CompletableFuture<R> wanted;

  private PulledCall(ApiRequest request) {
    this.request = request;
  }

  /** Starts a call. */
  static <Q, R> PulledCall<R> start(ApiRequest request, MethodDescriptor<Q, R> method, Q message) {
    PulledCall<R> pulled = new PulledCall<>(request);
    ServiceCall<Q, R> call = request.open(method, pulled);
    pulled.call = call;
    call.sendLast(message);
    return pulled;
  }

  /** Returns the response of a method that has only one, after the call has ended. */
  CompletableFuture<R> only() {
    return closed.thenCompose(status -> next());
  }

  /** Returns the next response. Fails with a {@link MetastoreException} if there is none. */
  CompletableFuture<R> next() {
    CompletableFuture<R> next = new CompletableFuture<>();
    synchronized (lock) {
      wanted = next;
    }
    deliver();
    if (!closed.isDone()) {
      request.resume(call());
    }
    return next;
  }

  private ServiceCall<?, R> call() {
    return Objects.requireNonNull(call, "call");
  }

  @Override
  public boolean isReady() {
    synchronized (lock) {
      return untaken.isEmpty();
    }
  }

  @Override
  public void message(R message) {
    synchronized (lock) {
      untaken.add(message);
    }
    deliver();
  }

  @Override
  @SuppressWarnings("unchecked") // it is the response of this call
  public void large(OpenResponse<?> large, Backpressure client) {
    message((R) request.whole(large));
  }

  @Override
  public void closed(Status status) {
    request.release(call());
    closed.complete(status);
    deliver();
  }

  @Override
  public void abandoned() {
    closed.complete(Status.CANCELLED.withDescription(ErrorCode.CANCELED.text()));
    deliver();
  }

  private void deliver() {
    CompletableFuture<R> next;
    R message;
    synchronized (lock) {
      next = wanted;
      if (next == null || (untaken.isEmpty() && !closed.isDone())) {
        return;
      }
      wanted = null;
      message = untaken.poll();
    }
    if (message == null) {
      next.completeExceptionally(CallerPort.failure(closed.resultNow()));
    } else {
      next.complete(message);
    }
  }
}

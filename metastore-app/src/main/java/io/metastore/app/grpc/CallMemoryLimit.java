package io.metastore.app.grpc;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.metastore.api.error.ErrorCode;
import io.metastore.core.consensus.Backlog;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limit for the memory of the open calls of all clients. A call takes memory from its start until
 * the client has received the response, and a client can open any number of calls.
 *
 * <p>Thread-safe.
 */
final class CallMemoryLimit implements ServerInterceptor {
  /** An idle call takes between one and two thousand bytes, an active one takes more. */
  static final int BYTES_PER_CALL = 16 << 10;

  /** The headers of a call that waits for its request stay. All of them may take a part of it. */
  private static final int PART_FOR_HEADERS = 4;

  private final AtomicLong openBytes = new AtomicLong();
  private final long bytesMax;

  /** Returns a limit under which the calls take at most this much memory. */
  static CallMemoryLimit of(long shareBytes) {
    // A call counts for at least this many times the memory that it takes.
    return new CallMemoryLimit(PART_FOR_HEADERS * shareBytes);
  }

  CallMemoryLimit(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  Backlog backlog() {
    return new Backlog("calls", openBytes.get(), bytesMax);
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    ServerCall.Listener<Q> listener;
    long bytes = BYTES_PER_CALL + PART_FOR_HEADERS * RequestHeaders.bytes(headers);
    if (openBytes.addAndGet(bytes) > bytesMax) {
      call.close(Statuses.of(ErrorCode.REQUEST_TOO_MANY_REQUESTS), new Metadata());
      listener = new ServerCall.Listener<>() {};
    } else {
      listener = next.startCall(call, headers);
    }
    // gRPC calls exactly one of these two methods, when the call has ended.
    return new SimpleForwardingServerCallListener<>(listener) {
      @Override
      public void onComplete() {
        openBytes.addAndGet(-bytes);
        super.onComplete();
      }

      @Override
      public void onCancel() {
        openBytes.addAndGet(-bytes);
        super.onCancel();
      }
    };
  }
}

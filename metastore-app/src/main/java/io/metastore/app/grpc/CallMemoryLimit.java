package io.metastore.app.grpc;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryPool;
import io.metastore.api.memory.MemoryShare;
import io.metastore.api.memory.Reservation;
import io.metastore.app.grpc.stub.LeaseGrpc;
import io.metastore.core.fair.Flow;
import io.metastore.core.fair.Holdings;
import org.jspecify.annotations.Nullable;

/**
 * Reserves the memory of each open call, from its start until the client has received the response.
 *
 * <p>A client can open any number of calls. While their memory is full, each connection still gets
 * a few spare calls for requests and renewals. So one client's calls keep no other client out.
 *
 * <p>Thread-safe.
 */
final class CallMemoryLimit implements ServerInterceptor {
  /** The objects of a call, and a message that is too small for a {@link Reservation} to count. */
  private static final int CALL_BYTES = 6 << 10;

  private static final int SPARE_CALLS_MAX = 4;
  private static final String RENEWALS = LeaseGrpc.getLeaseKeepAliveMethod().getFullMethodName();

  private final MemoryPool calls;
  private final MemoryPool spare;
  private final Callers callers;
  private final Holdings spareCalls = new Holdings();

  CallMemoryLimit(MemoryBudget memory, Callers callers) {
    this.callers = callers;
    this.calls = memory.pool(MemoryShare.CALLS);
    this.spare = memory.pool(MemoryShare.SPARE_CALLS);
  }

  /** Takes the memory of a call. Returns the action that frees it; null if there is no memory. */
  private @Nullable Runnable reserve(ServerCall<?, ?> call, Metadata headers) {
    long bytes = CALL_BYTES + RequestHeaders.bytes(headers);
    if (calls.tryAdd(bytes)) {
      return () -> calls.add(-bytes);
    }
    MethodDescriptor<?, ?> method = call.getMethodDescriptor();
    Flow flow = callers.account(call.getAttributes(), headers).flow();
    if ((method.getType() != MethodDescriptor.MethodType.UNARY
            && !method.getFullMethodName().equals(RENEWALS))
        || spareCalls.ofConnection(flow) >= SPARE_CALLS_MAX
        || !spare.hasRoom(bytes * (1 + spareCalls.spared(flow)))
        || !spare.tryAdd(bytes)) {
      return null;
    }
    spareCalls.add(flow, 1);
    return () -> {
      spare.add(-bytes);
      spareCalls.add(flow, -1);
    };
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    Runnable free = reserve(call, headers);
    if (free == null) {
      String method = call.getMethodDescriptor().getFullMethodName();
      Status full = ClientRetries.status(method, ErrorCode.REQUEST_TOO_MANY_REQUESTS);
      call.close(ClientRetries.repeatableIfLogin(method, full, headers), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    // gRPC calls exactly one of these two methods, when the call has ended.
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      @Override
      public void onComplete() {
        free.run();
        super.onComplete();
      }

      @Override
      public void onCancel() {
        free.run();
        super.onCancel();
      }
    };
  }
}

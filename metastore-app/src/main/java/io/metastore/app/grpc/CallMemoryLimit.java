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
import io.metastore.app.account.Account;
import io.metastore.app.grpc.stub.LeaseGrpc;
import org.jspecify.annotations.Nullable;

/**
 * Reserves the memory of each open call, from its start until the client has received the response.
 *
 * <p>A client can open any number of calls. While their memory is full, each caller still gets a
 * few spare calls for requests and renewals. So one client's calls keep no other client out.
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

  CallMemoryLimit(MemoryBudget memory, Callers callers) {
    this.callers = callers;
    this.calls = memory.pool(MemoryShare.CALLS);
    this.spare = memory.pool(MemoryShare.SPARE_CALLS);
  }

  /** Takes the memory of a call. Returns the pool that has it; null if there is no memory. */
  private @Nullable MemoryPool reserve(MethodDescriptor<?, ?> method, Account account, long bytes) {
    if (calls.tryAdd(bytes)) {
      return calls;
    }
    if (method.getType() != MethodDescriptor.MethodType.UNARY
        && !method.getFullMethodName().equals(RENEWALS)) {
      return null;
    }
    if (account.spareCalls().incrementAndGet() <= SPARE_CALLS_MAX && spare.tryAdd(bytes)) {
      return spare;
    }
    account.spareCalls().decrementAndGet();
    return null;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    Account account = callers.account(call, headers);
    long bytes = CALL_BYTES + RequestHeaders.bytes(headers);
    MemoryPool pool = reserve(call.getMethodDescriptor(), account, bytes);
    if (pool == null) {
      String method = call.getMethodDescriptor().getFullMethodName();
      Status full = ClientRetries.status(method, ErrorCode.REQUEST_TOO_MANY_REQUESTS);
      call.close(ClientRetries.repeatableIfLogin(method, full, headers), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    account.openCalls().incrementAndGet();
    Runnable free =
        () -> {
          pool.add(-bytes);
          account.openCalls().decrementAndGet();
          if (pool.equals(spare)) {
            account.spareCalls().decrementAndGet();
          }
        };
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

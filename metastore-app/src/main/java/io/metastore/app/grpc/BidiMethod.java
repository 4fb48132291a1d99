package io.metastore.app.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Bidirectional method that answers each request with one response, in order. It requests the next
 * message after it has sent the last response and the client is ready to receive, so that a stream
 * needs no thread and no queue. A failure ends the stream.
 */
final class BidiMethod<Q extends MessageLite, R extends MessageLite>
    implements ServerCallHandler<Q, R> {
  private final ServedMethod method;
  private final UnaryMethod.Action<Q, R> action;
  private final LeaderMonitor leaders;
  private final Set<Call> open = ConcurrentHashMap.newKeySet();
  private volatile boolean stopping;

  /**
   * Creates a method.
   *
   * @param leaders ends the streams of clients that demand a leader when there is none
   */
  BidiMethod(ServedMethod method, UnaryMethod.Action<Q, R> action, LeaderMonitor leaders) {
    this.method = method;
    this.action = action;
    this.leaders = leaders;
  }

  /** Ends all streams, including those that start later, with the status of a stopped server. */
  void stop() {
    stopping = true;
    open.forEach(call -> call.end(ErrorCode.STOPPED));
  }

  @Override
  public ServerCall.Listener<Q> startCall(ServerCall<Q, R> call, Metadata headers) {
    ErrorCode refusal = method.start(headers);
    Call active = new Call(call, headers, Context.current().getDeadline());
    if (refusal != null) {
      active.end(refusal);
      return active;
    }
    open.add(active);
    if (RequestHeaders.demandsLeader(headers)) {
      leaders.add(active);
    }
    if (stopping) {
      active.end(ErrorCode.STOPPED);
    } else {
      call.request(1);
    }
    return active;
  }

  /** Open stream. gRPC calls the listener's methods one at a time; responses come on any thread. */
  private final class Call extends ServerCall.Listener<Q> implements LeaderMonitor.Stream {
    private final ServerCall<Q, R> call;
    private final Metadata headers;
    private final @Nullable Deadline deadline;
    private final ReentrantLock lock = new ReentrantLock();
    // Guarded by lock, as are all below and the use of call.
    private boolean answering;
    private boolean headersSent;
    private boolean halfClosed;
    private boolean requestWhenReady;
    private boolean ended;

    Call(ServerCall<Q, R> call, Metadata headers, @Nullable Deadline deadline) {
      this.call = call;
      this.headers = headers;
      this.deadline = deadline;
    }

    @Override
    public void onMessage(Q message) {
      Status refusal = method.receive(message);
      if (refusal != null) {
        end(refusal);
        return;
      }
      lock.lock();
      try {
        answering = true;
      } finally {
        lock.unlock();
      }
      var unused =
          action
              .execute(method, method.admit(deadline), message, call, headers, deadline)
              .whenComplete(this::answer);
    }

    private void answer(@Nullable R response, @Nullable Throwable failure) {
      lock.lock();
      try {
        answering = false;
        if (ended || call.isCancelled()) {
          return; // onCancel counts a cancelled stream
        }
        if (response == null) {
          end(Statuses.of(failure, method.name()));
          return;
        }
        if (!headersSent) {
          headersSent = true;
          call.sendHeaders(new Metadata());
        }
        method.counters().sent(response.getSerializedSize());
        call.sendMessage(response);
        if (halfClosed) {
          end(Status.OK);
        } else if (call.isReady()) {
          call.request(1);
        } else {
          requestWhenReady = true;
        }
      } finally {
        lock.unlock();
      }
    }

    @Override
    public void onReady() {
      lock.lock();
      try {
        if (requestWhenReady && !ended) {
          requestWhenReady = false;
          call.request(1);
        }
      } finally {
        lock.unlock();
      }
    }

    @Override
    public void onHalfClose() {
      lock.lock();
      try {
        halfClosed = true;
        if (!answering) {
          end(Status.OK);
        }
      } finally {
        lock.unlock();
      }
    }

    @Override
    public void onCancel() {
      lock.lock();
      try {
        if (!ended) {
          forget();
          method.cancelled();
        }
      } finally {
        lock.unlock();
      }
    }

    @Override
    public void end(ErrorCode reason) {
      end(Statuses.of(reason));
    }

    private void forget() {
      ended = true;
      open.remove(this);
      leaders.remove(this);
    }

    private void end(Status status) {
      lock.lock();
      try {
        if (!ended) {
          forget();
          method.close(call, status);
        }
      } finally {
        lock.unlock();
      }
    }
  }
}

package io.metastore.app.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.metastore.api.memory.MemoryPool;
import io.metastore.app.port.Disconnection;
import io.metastore.core.task.ScopeTimer;
import io.metastore.protocol.logging.LogLine;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limit for the responses of streams that clients have not taken yet. A stream sends no more while
 * its client does not take the last response, but a client can open any number of streams.
 *
 * <p>At the limit, no stream is ready to send until others have taken their responses. Clients that
 * take none for some seconds are then disconnected. So those who read wait no longer than that,
 * however many others do not. Watches continue on their clients' next connections.
 *
 * <p>Thread-safe. The methods whose calls pass through it must expect {@code onReady} on any
 * thread.
 */
final class UntakenResponses implements ServerInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(UntakenResponses.class);

  /** Time for taking a response, when its memory is needed. */
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  // Changed under the lock.
  private final MemoryPool pool;
  private final Executor later;
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock, like the fields below: calls whose clients have not taken the last response.
  private final Set<Call<?, ?>> untaken = new HashSet<>();
  // Calls that may send when there is room, in the order of their arrival.
  private final SequencedSet<Call<?, ?>> held = new LinkedHashSet<>();
  private boolean waking;
  private boolean checking;

  /** Returns a limit whose checks end with a timer. */
  static UntakenResponses of(MemoryPool pool, ScopeTimer timer) {
    return new UntakenResponses(
        pool,
        check -> {
          var unused = timer.delay(PATIENCE).thenRun(check);
        });
  }

  /**
   * Creates a limit.
   *
   * @param later runs a task when clients have had enough time to take a response
   */
  UntakenResponses(MemoryPool pool, Executor later) {
    this.pool = pool;
    this.later = later;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (call.getMethodDescriptor().getType().serverSendsOneMessage()) {
      return next.startCall(call, headers); // MessageDelivery counts its reply
    }
    Call<Q, R> counted = new Call<>(call);
    ServerCall.Listener<Q> listener = next.startCall(counted, headers);
    counted.ready = listener::onReady;
    return new SimpleForwardingServerCallListener<>(listener) {
      @Override
      public void onReady() {
        taken(counted);
        super.onReady();
      }

      @Override
      public void onComplete() {
        ended(counted);
        super.onComplete();
      }

      @Override
      public void onCancel() {
        ended(counted);
        super.onCancel();
      }
    };
  }

  /** Call of a stream. */
  private final class Call<Q, R> extends SimpleForwardingServerCall<Q, R> {
    // Set before the first request arrives, and therefore before the first response.
    private Runnable ready = () -> {};
    // Guarded by lock: bytes that the client has not taken, and whether it had time to.
    private long size;
    private boolean late;

    Call(ServerCall<Q, R> call) {
      super(call);
    }

    @Override
    public boolean isReady() {
      return super.isReady() && (pool.hasRoom(1) || hasRoom(this));
    }

    @Override
    public void sendMessage(R message) {
      super.sendMessage(message);
      // Nearly always ready: small responses wait together without being counted.
      if (!super.isReady()) {
        sent(this, ((MessageLite) message).getSerializedSize());
        if (super.isReady() || isCancelled()) {
          taken(this); // The client was faster than this thread.
        }
      }
    }

    void disconnect() {
      Runnable connection = getAttributes().get(Disconnection.KEY);
      if (connection != null) {
        LogLine.warn(LOG)
            .addKeyValue("client", getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))
            .addKeyValue("method", getMethodDescriptor().getFullMethodName())
            .log(
                "client disconnected, because it does not read its responses and the server"
                    + " needs their memory");
        connection.run();
      }
    }
  }

  private boolean hasRoom(Call<?, ?> call) {
    lock.lock();
    try {
      if (pool.hasRoom(1)) {
        return true;
      }
      held.add(call);
      if (!checking) {
        checking = true;
        later.execute(this::check);
      }
      return false;
    } finally {
      lock.unlock();
    }
  }

  private void sent(Call<?, ?> call, long size) {
    lock.lock();
    try {
      untaken.add(call);
      call.size += size;
      call.late = false;
      pool.add(size);
    } finally {
      lock.unlock();
    }
  }

  private void ended(Call<?, ?> call) {
    lock.lock();
    try {
      held.remove(call);
    } finally {
      lock.unlock();
    }
    taken(call);
  }

  private void taken(Call<?, ?> call) {
    lock.lock();
    try {
      untaken.remove(call);
      pool.add(-call.size);
      call.size = 0;
      // One thread at a time wakes calls. Two senders could wait for the locks of each other's
      // calls.
      if (waking || held.isEmpty()) {
        return;
      }
      waking = true;
    } finally {
      lock.unlock();
    }
    for (Call<?, ?> next = nextToWake(); next != null; next = nextToWake()) {
      try {
        next.ready.run();
      } catch (RuntimeException e) {
        LOG.error("a stream has failed to continue, the others go on", e);
      }
    }
  }

  /** Returns the first held call if there is room; otherwise null, which ends the waking. */
  private @Nullable Call<?, ?> nextToWake() {
    lock.lock();
    try {
      waking = !held.isEmpty() && pool.hasRoom(1);
      return waking ? held.removeFirst() : null;
    } finally {
      lock.unlock();
    }
  }

  /** Disconnects the clients that have taken nothing since the last check. */
  private void check() {
    List<Call<?, ?>> late;
    lock.lock();
    try {
      checking = !held.isEmpty();
      if (!checking) {
        return;
      }
      late = untaken.stream().filter(call -> call.late).toList();
      untaken.forEach(call -> call.late = true);
    } finally {
      lock.unlock();
    }
    late.forEach(Call::disconnect);
    later.execute(this::check);
  }
}

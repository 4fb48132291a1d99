package io.metastore.app.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.metastore.api.memory.MemoryPool;
import io.metastore.app.account.Account;
import io.metastore.app.http.Outlet;
import io.metastore.core.message.WatchResponse;
import io.metastore.core.reply.CallerQueue;
import io.metastore.core.reply.ReplyReader;
import io.metastore.core.task.ScopeTimer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limit for the responses of streams that clients have not taken yet. A stream sends no more while
 * its client leaves up to 64 KiB untaken, but a client can open any number of streams.
 *
 * <p>The more a caller holds, the earlier its streams pause, so it leaves room for the others.
 * Paused callers continue in rotation. While a stream is paused, streams whose clients have taken
 * no byte for some seconds are ended, first those of the caller that holds most.
 *
 * <p>Thread-safe. The methods whose calls pass through it must expect {@code onReady} on any
 * thread.
 */
final class UntakenResponses implements ServerInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(UntakenResponses.class);

  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /** Number of checks within which a client must take a byte, when its memory is needed. */
  static final int IDLE_CHECKS_MAX = 5;

  /** Checks for which a sorted list may pause. Meanwhile it holds memory that other lists need. */
  static final int PAUSED_CHECKS_MAX = 25;

  /**
   * A caller leaves free this fraction of what it holds. Alone, it gets four fifths of the pool.
   */
  private static final int SPARED_DIVISOR = 4;

  /**
   * To count each response slows down watches. So for each such part of the pool's limit, one
   * stream keeps the uncounted queue of its transport, which takes up to 300 KiB.
   */
  private static final int POOL_BYTES_PER_EXEMPTION = 1 << 20;

  /** Unsent bytes from which a stream's responses count. Fewer are part of a call's own memory. */
  private static final int UNCOUNTED_BYTES = 256;

  /** The objects with which gRPC and Netty queue a response. They outweigh a small event. */
  private static final int QUEUED_OBJECT_BYTES = 256;

  /** The names of an event's fields in JSON. */
  private static final int JSON_EVENT_BYTES = 128;

  /** Counted bytes at which a stream pauses, until its client has taken them. */
  private static final int WINDOW_BYTES = 64 << 10;

  // Changed under the lock.
  private final MemoryPool pool;
  private final BiFunction<ServerCall<?, ?>, Metadata, Account> accounts;
  private final Executor later;
  private final Semaphore exemptions;
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock, like the fields below: calls whose clients have not taken the last response.
  private final Set<Call<?, ?>> untaken = new HashSet<>();
  // Calls that may send when there is room.
  private final CallerQueue<Call<?, ?>> held = new CallerQueue<>(call -> call.client.caller());
  private boolean waking;
  private boolean checking;

  /** Returns a limit whose checks end with a timer. */
  static UntakenResponses of(MemoryPool pool, Callers callers, ScopeTimer timer) {
    return new UntakenResponses(
        pool,
        callers::account,
        check -> {
          var unused = timer.delay(CHECK_INTERVAL).thenRun(check);
        });
  }

  /**
   * Creates a limit.
   *
   * @param later runs a task after the interval between two checks
   */
  UntakenResponses(
      MemoryPool pool, BiFunction<ServerCall<?, ?>, Metadata, Account> accounts, Executor later) {
    this.accounts = accounts;
    this.pool = pool;
    this.later = later;
    this.exemptions = new Semaphore(Math.toIntExact(pool.bytesMax() / POOL_BYTES_PER_EXEMPTION));
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (call.getMethodDescriptor().getType().serverSendsOneMessage()) {
      return next.startCall(call, headers); // MessageDelivery counts its reply
    }
    Call<Q, R> counted = new Call<>(call, new Recipient(call, accounts.apply(call, headers)));
    ServerCall.Listener<Q> listener = next.startCall(counted, headers);
    counted.ready = listener::onReady;
    return new SimpleForwardingServerCallListener<>(listener) {
      @Override
      public void onReady() {
        taken(counted);
        if (counted.paused.getAndSet(false) || !counted.hasWindow) {
          super.onReady();
        }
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

  /**
   * Returns the client of a stream that this limit is starting on this thread. While the limit
   * pauses the stream, the client is not stalled, up to {@link #PAUSED_CHECKS_MAX} times.
   */
  static ReplyReader readerOf(ServerCall<?, ?> call) {
    Call<?, ?> counted = (Call<?, ?>) call;
    // Not the call's own recipient: each question about a stall begins a new period of observation.
    Recipient observed = new Recipient(call, counted.client.caller());
    return new ReplyReader() {
      private final AtomicInteger pausedChecks = new AtomicInteger();

      @Override
      public Account caller() {
        return observed.caller();
      }

      @Override
      public boolean isStalled() {
        return counted.waitsForClient()
            ? observed.isStalled()
            : pausedChecks.incrementAndGet() > PAUSED_CHECKS_MAX;
      }
    };
  }

  /** Call of a stream. */
  private final class Call<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private final Recipient client;
    private final boolean json;
    private final boolean exempt = exemptions.tryAcquire();
    // True if the call gets further responses while its transport is not ready.
    private final boolean hasWindow;
    // True if the method waits for onReady. The transport calls that after most responses.
    private final AtomicBoolean paused = new AtomicBoolean(true);
    // Set before the first request arrives, and therefore before the first response.
    private Runnable ready = () -> {};
    // Guarded by lock, like the field below.
    private int idleChecks;
    // What the caller held at the last check. A sort needs a number that does not change.
    private long callerBytes;

    Call(ServerCall<Q, R> call, Recipient client) {
      super(call);
      this.client = client;
      this.json = call.getAttributes().get(ResponseWriter.KEY) != null;
      this.hasWindow = !exempt && Boolean.TRUE.equals(call.getAttributes().get(Outlet.QUEUES));
      if (!exempt) {
        // By default a transport would queue 32 KiB or more before it tells that anything waits.
        call.setOnReadyThreshold(UNCOUNTED_BYTES);
      }
    }

    @Override
    public boolean isReady() {
      if (!canQueue()) {
        paused.set(true);
        // The client may have taken its responses just before the pause began.
        if (!canQueue()) {
          return false;
        }
      }
      return fits() || hasRoom(this);
    }

    boolean waitsForClient() {
      return !super.isReady();
    }

    private boolean canQueue() {
      long queued = client.heldBytes();
      return (hasWindow && queued > 0 && queued < WINDOW_BYTES) || super.isReady();
    }

    @Override
    public void sendMessage(R message) {
      super.sendMessage(message);
      if (!super.isReady()) {
        sent(this, queuedBytes((MessageLite) message));
        if (super.isReady() || isCancelled()) {
          taken(this); // The client was faster than this thread.
        }
      }
    }

    private long queuedBytes(MessageLite message) {
      long events = json && message instanceof WatchResponse watch ? watch.getEventsCount() : 0;
      return events * JSON_EVENT_BYTES + QUEUED_OBJECT_BYTES + message.getSerializedSize();
    }

    boolean fits() {
      // The account also counts lists, which must not pause a stream while this pool is empty.
      long own = Math.min(client.caller().responseBytes().get(), pool.bytes());
      return pool.hasRoom(1 + own / SPARED_DIVISOR);
    }
  }

  private boolean hasRoom(Call<?, ?> call) {
    lock.lock();
    try {
      if (call.fits()) {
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
      call.client.hold(call.client.heldBytes() + size);
      call.idleChecks = 0;
      pool.add(size);
    } finally {
      lock.unlock();
    }
  }

  private void ended(Call<?, ?> call) {
    if (call.exempt) {
      exemptions.release();
    }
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
      pool.add(-call.client.heldBytes());
      call.client.hold(0);
    } finally {
      lock.unlock();
    }
    wake();
  }

  private void wake() {
    lock.lock();
    try {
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

  /** Returns the next held call that has room; otherwise null, which ends the waking. */
  private @Nullable Call<?, ?> nextToWake() {
    lock.lock();
    try {
      Call<?, ?> next = pool.hasRoom(1) ? held.peek(Call::fits) : null;
      waking = next != null && held.remove(next);
      return next;
    } finally {
      lock.unlock();
    }
  }

  private void check() {
    wake(); // other pools may have freed memory
    List<Call<?, ?>> late;
    lock.lock();
    try {
      checking = !held.isEmpty();
      if (!checking) {
        return;
      }
      late = toShed();
    } finally {
      lock.unlock();
    }
    late.forEach(call -> call.client.shed());
    later.execute(this::check);
  }

  /** Returns stalled calls, as many as it takes to free half of the pool. */
  private List<Call<?, ?>> toShed() {
    List<Call<?, ?>> stalled = new ArrayList<>();
    for (Call<?, ?> call : untaken) {
      call.idleChecks = call.client.isStalled() ? call.idleChecks + 1 : 0;
      call.callerBytes = call.client.caller().responseBytes().get();
      if (call.idleChecks >= IDLE_CHECKS_MAX) {
        stalled.add(call);
      }
    }
    stalled.sort(Comparator.comparingLong(call -> -call.callerBytes));
    long excess = pool.bytes() - pool.capacity() / 2;
    int count = 0;
    while (excess > 0 && count < stalled.size()) {
      excess -= stalled.get(count++).client.heldBytes();
    }
    return stalled.subList(0, count);
  }
}

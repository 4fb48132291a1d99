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
import io.metastore.core.fair.FairQueue;
import io.metastore.core.fair.Flow;
import io.metastore.core.fair.Holdings;
import io.metastore.core.fair.SlowReaders;
import io.metastore.core.message.WatchResponse;
import io.metastore.core.reply.ReplyReader;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limit for the responses of streams that clients have not taken yet. A stream sends no more while
 * its client leaves up to 64 KiB untaken, but a client can open any number of streams.
 *
 * <p>A stream pauses when its caller must leave the remaining room to others, and then waits in a
 * {@link FairQueue}. While a stream is paused, {@link SlowReaders} ends the stalled ones.
 *
 * <p>Thread-safe. The methods whose calls pass through it must expect {@code onReady} on any
 * thread.
 */
final class UntakenResponses implements ServerInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(UntakenResponses.class);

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
  private final Holdings holdings = new Holdings();
  private final SlowReaders untaken = new SlowReaders();
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock, like the fields below: calls that may send when there is room.
  private final FairQueue<Call<?, ?>> held = new FairQueue<>();
  private boolean waking;
  private boolean checking;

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
      return next.startCall(call, headers); // Delivery counts its reply
    }
    Call<Q, R> counted = new Call<>(call, accounts.apply(call, headers));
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
   * pauses the stream, the client is not stalled.
   */
  static ReplyReader readerOf(ServerCall<?, ?> call) {
    Call<?, ?> counted = (Call<?, ?>) call;
    // Not the call's own recipient: each question about a stall begins a new period of observation.
    Recipient observed = new Recipient(call, () -> counted.account);
    return () -> counted.waitsForClient() && observed.isStalled();
  }

  /** Call of a stream. */
  private final class Call<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private final Account account;
    private final Flow flow;
    private final Recipient client;
    private final boolean json;
    private final boolean exempt = exemptions.tryAcquire();
    // True if the call gets further responses while its transport is not ready.
    private final boolean hasWindow;
    // True if the method waits for onReady. The transport calls that after most responses.
    private final AtomicBoolean paused = new AtomicBoolean(true);
    // Set before the first request arrives, and therefore before the first response.
    private Runnable ready = () -> {};
    private FairQueue.@Nullable Waiter<Call<?, ?>> waiter; // guarded by lock

    Call(ServerCall<Q, R> call, Account account) {
      super(call);
      this.account = account;
      this.flow = account.flow();
      this.client = new Recipient(call, () -> account);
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
      return pool.hasRoom(1 + holdings.spared(flow));
    }

    void hold(long moreBytes) {
      client.hold(moreBytes);
      holdings.add(flow, moreBytes);
      pool.add(moreBytes);
    }

    void leaveQueue() {
      if (waiter != null) {
        held.take(waiter);
        waiter = null;
      }
    }
  }

  private boolean hasRoom(Call<?, ?> call) {
    lock.lock();
    try {
      if (call.fits()) {
        return true;
      }
      if (call.waiter == null) {
        call.waiter = held.add(call.flow, call, QUEUED_OBJECT_BYTES);
      }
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
      untaken.add(call.client);
      call.hold(size);
      held.charge(call.flow, size);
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
      call.leaveQueue();
    } finally {
      lock.unlock();
    }
    taken(call);
  }

  private void taken(Call<?, ?> call) {
    lock.lock();
    try {
      untaken.remove(call.client);
      call.hold(-call.client.heldBytes());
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
      var next = pool.hasRoom(1) ? held.peek(Call::fits) : null;
      waking = next != null;
      if (next == null) {
        return null;
      }
      next.item().leaveQueue();
      return next.item();
    } finally {
      lock.unlock();
    }
  }

  private void check() {
    wake(); // other pools may have freed memory
    lock.lock();
    try {
      checking = !held.isEmpty();
      if (!checking) {
        return;
      }
    } finally {
      lock.unlock();
    }
    untaken.check(/* lacking= */ true);
    later.execute(this::check);
  }
}

package io.metastore.app.http;

import io.metastore.api.memory.MemoryPool;
import io.metastore.api.memory.Reservation;
import io.metastore.app.account.Account;
import io.metastore.core.fair.FairQueue;
import io.metastore.core.fair.Flow;
import io.metastore.core.fair.Holdings;
import io.metastore.core.fair.SlowReaders;
import io.metastore.core.reply.ReplyReader;
import io.netty.channel.ChannelFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Memory of responses that clients have not read, over gRPC and HTTP. Each call counts its own
 * through a {@link Recipient}. Without room, a reply is refused, and a stream waits in a {@link
 * FairQueue}. In both cases {@link SlowReaders} then ends the stuck calls. Thread-safe.
 */
public final class UnreadResponses {
  private static final Logger LOG = LoggerFactory.getLogger(UnreadResponses.class);

  /** Cost of a waiting stream's next response, until its size is known. */
  private static final int EXPECTED_BYTES = 256;

  private record Paused(Recipient client, Runnable resume) {}

  private final MemoryPool pool;
  private final Executor later;
  // Of streams and of plain HTTP. The replies of calls are first come, first served.
  private final Holdings holdings = new Holdings();
  private final SlowReaders slowReaders = new SlowReaders();
  private final Object lock = new Object();
  // Guarded by lock, like the fields below.
  private final FairQueue<Paused> paused = new FairQueue<>();
  private boolean waking;
  private boolean checking;
  private int checksAfterRefusal;

  /**
   * Creates the limit.
   *
   * @param later runs a task after the interval between two checks of slow readers
   */
  public UnreadResponses(MemoryPool pool, Executor later) {
    this.pool = pool;
    this.later = later;
  }

  /** Returns no limit, for a port whose few connections bound its replies. */
  static UnreadResponses unlimited() {
    return new UnreadResponses(MemoryPool.of(Long.MAX_VALUE), check -> {});
  }

  /** Client of one call, and the memory of what it has not read. A small reply takes no lock. */
  public final class Recipient implements ReplyReader, SlowReaders.Unread, AutoCloseable {
    private final Supplier<Account> account;
    private final Flow flow;
    private final String method;
    private final @Nullable Outlet outlet;
    private final Reservation reply = new Reservation(pool);
    private volatile boolean repeatable; // set before the work starts
    // Neither is reset. The writer of used reads closed afterwards, and close does the reverse.
    private volatile boolean used;
    private volatile boolean closed;
    // Changed under the lock, like the field below.
    private final AtomicLong queuedBytes = new AtomicLong();
    private FairQueue.@Nullable Waiter<Paused> waiter;

    /** Creates a recipient that holds nothing. The caller must close it. */
    public Recipient(Supplier<Account> account, String method, @Nullable Outlet outlet) {
      this.account = account;
      this.flow = account.get().flow();
      this.method = method;
      this.outlet = outlet;
    }

    /** Notes that the client may repeat the call after its response was broken off. */
    public void allowRepeat() {
      repeatable = true;
    }

    /** Counts the only response of a call. Returns false if it must be refused. */
    public boolean tryHoldReply(int bytes) {
      boolean fits = reply.tryResize(bytes);
      if (!fits) {
        refused();
      } else if (reply.bytes() > 0) {
        ifOpen(this::observe);
      }
      return fits;
    }

    /** Counts the only response of a call that cannot be refused. */
    public void holdReply(int bytes) {
      reply.resize(bytes);
      if (reply.bytes() > 0) {
        ifOpen(this::observe);
        if (!pool.hasRoom(1)) {
          refused();
        }
      }
    }

    /** Counts a response over HTTP until it is sent. Metrics must answer, so none is refused. */
    void holdUntil(ChannelFuture sent, int bytes) {
      holdReply(bytes);
      long held = reply.bytes();
      holdings.add(flow, held);
      sent.addListener(
          done -> {
            holdings.add(flow, -held);
            close();
          });
    }

    /** Returns true if a stream may send. Otherwise any thread runs the action when it may. */
    public boolean hasRoom(Runnable resume) {
      if (fits()) {
        return true;
      }
      synchronized (lock) {
        used = true;
        boolean fits = fits();
        if (!fits && waiter == null && !closed) {
          waiter = paused.add(flow, new Paused(this, resume), EXPECTED_BYTES);
          scheduleCheck();
        }
        return fits;
      }
    }

    private boolean fits() {
      return pool.hasRoom(1 + holdings.spared(flow));
    }

    /** Counts a further response of a stream, however small it is. */
    public void queued(long bytes) {
      ifOpen(
          () -> {
            addQueued(bytes);
            paused.charge(flow, bytes);
          });
    }

    /** Notes that the client of a stream has read all its responses. */
    public void taken() {
      locked(() -> addQueued(-queuedBytes.get()));
      wake();
    }

    private void addQueued(long bytes) {
      queuedBytes.addAndGet(bytes);
      pool.add(bytes);
      holdings.add(flow, bytes);
      observe();
    }

    private void observe() {
      if (heldBytes() > 0) {
        slowReaders.add(this);
      } else {
        slowReaders.remove(this);
      }
    }

    private void ifOpen(Runnable step) {
      used = true;
      locked(
          () -> {
            if (!closed) {
              step.run();
            }
          });
    }

    private void leaveQueue() {
      if (waiter != null) {
        paused.take(waiter);
        waiter = null;
      }
    }

    @Override
    public long heldBytes() {
      return reply.bytes() + queuedBytes.get();
    }

    @Override
    public Flow flow() {
      return account.get().flow();
    }

    @Override
    public boolean isStuck() {
      return outlet == null || outlet.isStuck();
    }

    /** Ends the call without a status, which would wait behind the unsent responses. */
    @Override
    public void drop() {
      if (outlet != null && !closed) {
        outlet.drop(account.get(), method, repeatable);
      }
    }

    /** Frees the memory. Later responses are not counted. Closing twice is harmless. */
    @Override
    public void close() {
      closed = true;
      reply.close();
      if (used) {
        locked(this::leaveQueue);
        taken();
      }
    }
  }

  /**
   * Returns true if work may begin whose reply has an unknown size. Such a reply could take the
   * usual room for others, so its caller must leave as much as it holds.
   */
  boolean admitsUnknownSize(Flow flow) {
    boolean fits = pool.hasRoom(1 + holdings.ofCaller(flow));
    if (!fits) {
      refused();
    }
    return fits;
  }

  /** One thread at a time wakes streams. Two could wait for the locks of each other's calls. */
  private void wake() {
    for (Paused next = nextToWake(false); next != null; next = nextToWake(true)) {
      try {
        next.resume().run();
      } catch (RuntimeException e) {
        LOG.error("a stream has failed to continue, the others go on", e);
      }
    }
  }

  /** Returns the next stream that has room; null if there is none, or another thread wakes them. */
  private @Nullable Paused nextToWake(boolean byThisThread) {
    synchronized (lock) {
      if (waking && !byThisThread) {
        return null;
      }
      var next = pool.hasRoom(1) ? paused.peek(one -> one.client().fits()) : null;
      waking = next != null;
      if (next == null) {
        return null;
      }
      next.item().client().leaveQueue();
      return next.item();
    }
  }

  /** Looks for stuck clients for as long as it takes to find them. */
  private void refused() {
    locked(
        () -> {
          checksAfterRefusal = SlowReaders.IDLE_CHECKS_MAX + 1;
          scheduleCheck();
        });
  }

  private boolean isLacking() {
    synchronized (lock) {
      return checksAfterRefusal > 0 || !paused.isEmpty();
    }
  }

  private void scheduleCheck() {
    if (!checking && isLacking()) {
      checking = true;
      later.execute(this::check);
    }
  }

  private void check() {
    wake(); // other pools may have freed memory
    if (isLacking()) {
      slowReaders.check(/* lacking= */ true);
    }
    locked(
        () -> {
          checksAfterRefusal = Math.max(0, checksAfterRefusal - 1);
          checking = false;
          scheduleCheck();
        });
  }

  private void locked(Runnable step) {
    synchronized (lock) {
      step.run();
    }
  }
}

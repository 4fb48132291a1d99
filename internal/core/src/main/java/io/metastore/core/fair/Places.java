package io.metastore.core.fair;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.memory.MemoryPool;
import io.metastore.core.fair.FairQueue.Waiter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Memory behind a {@link FairQueue}. A call waits for its place without a thread, and keeps it
 * until its work is done. Each caller leaves room, as {@link Holdings} says.
 *
 * <p>Clients behind a proxy look like one caller, and a slow client keeps its place for minutes. So
 * that room must not keep out a connection that has no place. Such a connection borrows the memory
 * for a free place from a second pool, and the room stays:
 *
 * <pre>
 *   six places   a a a a a -    a must leave the last one to other callers
 *   borrowed               a    for a's sixth connection; its seventh waits
 * </pre>
 *
 * <p>Thread-safe.
 */
public final class Places {
  /** Memory that one call has, or waits for. */
  public final class Place implements AutoCloseable {
    private final Flow flow;
    private final long bytes;
    private final CompletableFuture<Void> granted = new CompletableFuture<>();
    private final Waiter<Place> waiter;
    private volatile long heldBytes; // written under the lock
    private boolean borrowed; // guarded by lock

    private Place(Flow flow, long bytes) {
      this.flow = flow;
      this.bytes = bytes;
      // A large call is charged at its grant. Otherwise small ones would take each freed place.
      this.waiter = queue.add(flow, this, bytes > bytesMin ? 1 : bytes);
    }

    /** Completes when the call has the place. Fails if the place is closed first. */
    public CompletableFuture<Void> granted() {
      return granted;
    }

    /** Returns the size of the place while the call has it, and otherwise 0. */
    public long heldBytes() {
      return heldBytes;
    }

    private boolean fits() {
      return leavesRoom() || canBorrow();
    }

    /** Any size fits into an empty pool, so no call waits for the holders of other pools. */
    private boolean leavesRoom() {
      return isEmpty() || pool.hasRoom(bytes + spared());
    }

    /** The lender keeps the room too, because the pool itself may have to borrow it there. */
    private boolean canBorrow() {
      return holdings.ofConnection(flow) == 0
          && allHeld.get() + bytes <= pool.capacity()
          && lender.hasRoom(bytes + spared());
    }

    private long spared() {
      return Math.ceilDiv(holdings.spared(flow), bytesMin) * bytesMin;
    }

    /** Only a large call could starve. A small one must not block the room that it leaves. */
    private boolean holdsOthersBack() {
      return bytes > bytesMin && holdings.ofConnection(flow) == 0;
    }

    private void hold(long size) {
      queue.take(waiter);
      (borrowed ? lender : pool).add(size - heldBytes);
      allHeld.addAndGet(size - heldBytes);
      holdings.add(flow, size - heldBytes);
      heldBytes = size;
    }

    /** Frees the place, or ends the wait for it. Closing twice is harmless. */
    @Override
    public void close() {
      lock.lock();
      try {
        hold(0);
      } finally {
        lock.unlock();
      }
      if (!granted.isDone()) {
        granted.completeExceptionally(MetastoreException.of(ErrorCode.CANCELED));
      }
      grant();
    }
  }

  private final MemoryPool pool;
  private final MemoryPool lender;
  private final long bytesMin;
  // Size of the places in both pools. Changed under the lock.
  private final AtomicLong allHeld = new AtomicLong();
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock, like the fields below.
  private final FairQueue<Place> queue = new FairQueue<>();
  private final Holdings holdings = new Holdings();
  private @Nullable Place early;
  private volatile boolean stopped; // never reset

  /** Creates places of at least a size, in a pool that nothing else uses. */
  public Places(MemoryPool pool, MemoryPool lender, long bytesMin) {
    this.pool = pool;
    this.lender = lender;
    this.bytesMin = bytesMin;
  }

  /** Begins to wait for a place, which the caller must close. */
  public Place request(Flow flow, long bytes) {
    Place place;
    lock.lock();
    try {
      place = new Place(flow, bytes);
    } finally {
      lock.unlock();
    }
    grant();
    return place;
  }

  /** Grants the places that fit now. Returns true if a call still waits. */
  public boolean grant() {
    while (true) {
      Waiter<Place> next;
      lock.lock();
      try {
        next = stopped ? null : next();
        if (next == null) {
          return !queue.isEmpty();
        }
        Place place = next.item();
        place.borrowed = !place.leavesRoom() && place.canBorrow();
        place.hold(place.bytes);
        if (place.bytes > bytesMin) {
          queue.charge(place.flow, place.bytes);
        }
      } finally {
        lock.unlock();
      }
      next.item().granted.complete(null);
    }
  }

  /** Returns true if no call has a place. */
  public boolean isEmpty() {
    return allHeld.get() == 0;
  }

  /** Grants no more places. */
  public void stop() {
    stopped = true;
  }

  /** While a large call does not fit, connections without a place go one at a time. */
  private @Nullable Waiter<Place> next() {
    Waiter<Place> first = queue.peek(one -> one.fits() || one.holdsOthersBack());
    if (first == null || first.item().fits()) {
      return first;
    }
    if ((early != null && early.heldBytes > 0) || !pool.hasRoom(bytesMin)) {
      return null;
    }
    Waiter<Place> other = queue.peek(one -> one.fits() && holdings.ofConnection(one.flow) == 0);
    early = other == null ? null : other.item();
    return other;
  }
}

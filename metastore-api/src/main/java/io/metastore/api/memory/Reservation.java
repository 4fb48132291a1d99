package io.metastore.api.memory;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Memory of one holder in a {@link MemoryPool}, such as that of a request.
 *
 * <p>Sizes below 4 KiB are not counted, because the call or the connection that holds them is. So
 * the usual request touches no pool here, and is never refused. Sizes above 64 KiB leave some of
 * the pool to the smaller ones.
 *
 * <p>One thread at a time may change the size. Any thread may close it.
 */
public final class Reservation implements AutoCloseable {
  /** Size up to which a reservation may take the last memory of its pool. */
  public static final int SMALL_BYTES_MAX = 64 << 10;

  private static final int COUNTED_BYTES_MIN = 4 << 10;
  private static final long CLOSED = -1;

  private final MemoryPool pool;
  private final AtomicLong held = new AtomicLong();

  /** Creates an empty reservation, which the caller must close. */
  public Reservation(MemoryPool pool) {
    this.pool = pool;
  }

  /** Returns the pool that counts this reservation. */
  public MemoryPool pool() {
    return pool;
  }

  /** Returns the counted size. */
  public long bytes() {
    return Math.max(0, held.get());
  }

  /** Changes the size. Returns false, and keeps the size, if a larger one does not fit. */
  public boolean tryResize(long bytes) {
    long before = held.get();
    long more = counted(bytes) - before;
    if (before == CLOSED || more <= 0) {
      resize(bytes);
      return true;
    }
    long spared = bytes > SMALL_BYTES_MAX ? pool.sparedBytes() : 0;
    if (!pool.hasRoom(more + spared) || !pool.tryAdd(more)) {
      return false;
    }
    keep(before, more);
    return true;
  }

  /** Changes the size of something that cannot be refused. */
  public void resize(long bytes) {
    long before = held.get();
    long more = counted(bytes) - before;
    if (before != CLOSED && more != 0) {
      pool.add(more);
      keep(before, more);
    }
  }

  private static long counted(long bytes) {
    return bytes < COUNTED_BYTES_MIN ? 0 : bytes;
  }

  private void keep(long before, long more) {
    if (!held.compareAndSet(before, before + more)) {
      pool.add(-more); // closed meanwhile
    }
  }

  /** Frees the memory. Later sizes are not counted. Closing twice is harmless. */
  @Override
  public void close() {
    long before = held.getAndSet(CLOSED);
    if (before > 0) {
      pool.add(-before);
    }
  }
}

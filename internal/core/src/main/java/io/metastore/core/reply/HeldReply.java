package io.metastore.core.reply;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.fair.Flow;
import io.metastore.core.fair.Places;
import io.metastore.core.fair.SlowReaders;
import io.metastore.core.fair.Ticket;
import io.metastore.core.reply.LargeReplies.Use;
import io.metastore.core.task.ThreadPool;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Owner of what one reply holds: the memory of its records, its lists with their views, and its
 * place. All work on them runs under one lock, so any thread may end the reply at any time.
 *
 * <p>Thread-safe. {@link #close} never waits: if another thread is reading, that thread frees the
 * resources when its read ends.
 */
final class HeldReply implements SlowReaders.Unread, AutoCloseable {
  private final LargeReplies replies;
  private final Ticket ticket;
  private final ReplyReader reader;
  private final CompletableFuture<Void> dropped = new CompletableFuture<>();
  private volatile boolean closed; // never reset
  private final ReentrantLock lock = new ReentrantLock();
  // These three are changed under the lock.
  final List<DeferredList> lists = new ArrayList<>();
  private final AtomicLong reserved = new AtomicLong();
  private volatile Places.@Nullable Place place;
  // False while the member works on the reply.
  private volatile boolean withReader;
  private volatile boolean progressed; // reset by the tick
  private volatile boolean viewsWanted; // never reset
  // These two belong to the tick.
  private int ticks;
  private int stuckTicks;

  HeldReply(LargeReplies replies, Ticket ticket, ReplyReader reader) {
    this.replies = replies;
    this.ticket = ticket;
    this.reader = reader;
  }

  /** Runs work under the lock, unless the reply is closed. */
  void ifOpen(Runnable work) {
    lock.lock();
    try {
      if (!closed) {
        work.run();
      }
    } finally {
      unlock();
    }
  }

  /** Runs work under the lock. Throws a {@link MetastoreException} if the reply is closed. */
  <T> T whileOpen(Supplier<T> work) {
    lock.lock();
    try {
      if (closed) {
        throw closure();
      }
      return work.get();
    } finally {
      unlock();
    }
  }

  /** Runs a read of the store, whose native calls would hold the carrier of a virtual thread. */
  <T> CompletableFuture<T> onListThread(Supplier<T> read) {
    return replies.threads().run(ticket, () -> whileOpen(read));
  }

  /** Runs work that blocks, while the reply has its place. */
  <T> CompletableFuture<T> onOwnThread(Supplier<T> work) {
    return CompletableFuture.allOf().thenApplyAsync(forked -> work.get(), replies.tasks());
  }

  boolean reserve(long bytes, Use use) {
    boolean fits = replies.reserve(bytes, use);
    reserved.addAndGet(fits ? bytes : 0);
    return fits;
  }

  void release(long bytes) {
    if (bytes != 0) {
      replies.limits().records().add(-bytes);
      reserved.addAndGet(-bytes);
    }
  }

  /** Gives up the place that the reply has, and waits for another one without a thread. */
  CompletableFuture<Void> awaitPlace(long bytes) {
    long began = System.nanoTime();
    return whileOpen(() -> requestPlace(bytes))
        .whenComplete((granted, failure) -> ticket.waited(System.nanoTime() - began))
        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(closure()));
  }

  private CompletableFuture<Void> requestPlace(long bytes) {
    replies.add(this);
    leavePlace();
    Places.Place wanted = replies.places().request(flow(), bytes);
    place = wanted;
    if (replies.isClosed()) {
      drop();
    }
    return wanted.granted();
  }

  private void leavePlace() {
    if (place != null) {
      place.close();
    }
  }

  /** Starts the time that the reader has. Called under the lock. */
  void passToReader() {
    withReader(true);
    if (reserved.get() > 0) {
      replies.add(this);
    }
  }

  /** Reads the next piece of a list; empty after the last one. */
  CompletableFuture<Piece> next(DeferredList list) {
    withReader(false);
    CompletableFuture<Piece> read =
        list.needsStore()
            ? onListThread(list::next)
            : ThreadPool.supply(() -> whileOpen(list::next), Runnable::run);
    return read.whenComplete((piece, failure) -> withReader(true));
  }

  private void withReader(boolean waitsForReader) {
    withReader = waitsForReader;
    progressed = true;
  }

  /** From now on, the reply ends if its reader is stuck while it holds a view. */
  void wantViews() {
    viewsWanted = true;
  }

  /** Counts a second, and closes idle cursors: they keep files that the engine has replaced. */
  void tick() {
    if (withReader && ++ticks > LargeReplies.TICKS_MAX) {
      drop();
    } else if (lock.tryLock()) {
      boolean holdsView;
      try {
        lists.forEach(DeferredList::pause);
        holdsView = lists.stream().anyMatch(DeferredList::holdsView);
      } finally {
        unlock();
      }
      if (holdsView && viewsWanted && stuckTicks >= SlowReaders.IDLE_CHECKS_MAX) {
        drop();
      }
    }
  }

  private MetastoreException closure() {
    return replies.isClosed()
        ? MetastoreException.of(ErrorCode.STOPPED)
        : MetastoreException.of(ErrorCode.CANCELED, "the reply was not read in time, or closed");
  }

  private void unlock() {
    lock.unlock();
    if (closed) {
      close();
    }
  }

  /** Returns a future that completes if the member ends the reply before its reader does. */
  CompletableFuture<Void> dropped() {
    return dropped;
  }

  @Override
  public Flow flow() {
    return ticket.flow();
  }

  @Override
  public long heldBytes() {
    return reserved.get() + (place == null ? 0 : place.heldBytes());
  }

  @Override
  public boolean isStuck() {
    boolean idle = withReader && !progressed;
    progressed = false;
    stuckTicks = idle && reader.isStuck() ? stuckTicks + 1 : 0;
    return stuckTicks > 0;
  }

  @Override
  public void drop() {
    close();
    dropped.complete(null);
  }

  /** Frees the views and the memory. Closing twice is harmless. */
  @Override
  public void close() {
    closed = true;
    if (!lock.isHeldByCurrentThread() && lock.tryLock()) {
      try {
        lists.forEach(DeferredList::close);
        release(reserved.get());
        replies.remove(this);
        leavePlace();
      } finally {
        lock.unlock();
      }
    }
  }
}

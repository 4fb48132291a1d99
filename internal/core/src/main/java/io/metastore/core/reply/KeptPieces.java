package io.metastore.core.reply;

import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.task.ThreadPool;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pieces of a list that have their memory. Those with separate values are loaded while the earlier
 * ones are sent: by one helper, and by the thread that wants the next piece. That thread waits only
 * for a piece that the helper has begun, so a busy helper delays nothing.
 *
 * <p>One thread at a time may use it, except for {@link #isNextReady}.
 */
final class KeptPieces {
  private static final Logger LOG = LoggerFactory.getLogger(KeptPieces.class);

  private final Queue<CompletableFuture<Piece>> pieces = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> loads = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean helping = new AtomicBoolean();

  void add(Piece piece) {
    pieces.add(CompletableFuture.completedFuture(piece));
  }

  /** Adds a piece that is read from the list's view later. */
  void addUnloaded(Supplier<Piece> load) {
    pieces.add(ThreadPool.supply(load, loads::add));
  }

  /** Returns true while the owner must keep the view open. */
  boolean needsView() {
    return !loads.isEmpty();
  }

  /** Starts the helper, which holds the view itself. The threads of a slow disk have other work. */
  void loadAhead(PublishedView view) {
    if (loads.isEmpty() || view.diskReaders().areNeeded() || helping.getAndSet(true)) {
      return;
    }
    PublishedView held = view.hold();
    try {
      view.diskReaders().gets().execute(() -> loadAll(held));
    } catch (RejectedExecutionException | OutOfMemoryError e) {
      held.close();
      LOG.debug("no thread for loading values ahead; each piece is loaded in its turn", e);
    }
  }

  private void loadAll(PublishedView held) {
    try (held) {
      for (Runnable load = loads.poll(); load != null; load = loads.poll()) {
        load.run();
      }
    } finally {
      helping.set(false);
    }
  }

  /** Returns true if {@link #next} neither reads nor waits. */
  boolean isNextReady() {
    CompletableFuture<Piece> next = pieces.peek();
    return next == null || next.isDone();
  }

  /** Removes the next piece; empty after the last one. */
  Piece next() {
    CompletableFuture<Piece> next = pieces.poll();
    if (next == null) {
      return Piece.END;
    }
    for (Runnable load; !next.isDone() && (load = loads.poll()) != null; ) {
      load.run();
    }
    return next.join();
  }

  void clear() {
    loads.clear();
    pieces.clear();
  }
}

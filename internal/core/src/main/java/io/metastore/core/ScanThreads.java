package io.metastore.core;

import io.metastore.core.apply.PublishedViews;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.ScanProbe;
import io.metastore.core.mvcc.range.RangeCollector;
import io.metastore.core.mvcc.range.RangeReader;
import io.metastore.core.reply.ReplyCollector;
import io.metastore.core.task.ThreadPool;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Choice of the thread for a scan, so that short scans overtake long ones (ADR 71).
 *
 * <p>Every scan queues for its pool. If that pool is busy, another thread probes the scan, and runs
 * it if it is short. A long scan keeps its place in the queue, so it cannot starve.
 *
 * <p>Thread-safe; no method blocks.
 */
record ScanThreads(PublishedViews views, Executor scans) {
  private record Queued(Runnable work, Predicate<ScanProbe> isShort) {}

  /**
   * Returns true if a reply needs about one record's memory beyond what its collector has reserved.
   * Sorts and whole replies need a share of the memory budget, which only the scan threads have.
   */
  static boolean isSmall(List<RangeRequest> requests, RangeCollector ranges) {
    boolean reserves = ranges instanceof ReplyCollector;
    for (RangeRequest request : requests) {
      boolean oneRecord = RangeReader.isSingleKey(request) || request.getLimit() == 1;
      if (!oneRecord && !(reserves && request.getSortTarget() == RangeRequest.SortTarget.KEY)) {
        return false;
      }
    }
    return reserves || requests.size() <= 1;
  }

  /**
   * Runs a scan; see {@link ThreadPool#supply}.
   *
   * @param small true if it needs little memory, so that many may wait for a slow disk at a time
   */
  <R> CompletableFuture<R> run(
      CallerTurn turn, boolean small, Predicate<ScanProbe> isShort, Supplier<R> read) {
    Executor usual = small && views.diskReaders().areNeeded() ? views.diskReaders().scans() : scans;
    return usual instanceof ScanPool pool && pool.isBusy()
        ? ThreadPool.supply(
            read, work -> queueTwice(turn.caller(), new Queued(work, isShort), pool))
        : ThreadPool.supply(read, usual);
  }

  private void queueTwice(Object caller, Queued scan, ScanPool pool) {
    // The thread that runs the scan clears this, so the other queue does not keep the reply.
    AtomicReference<@Nullable Queued> waiting = new AtomicReference<>(scan);
    Runnable once =
        () -> {
          Queued taken = waiting.getAndSet(null);
          if (taken != null) {
            taken.work().run();
          }
        };
    var entry = new ScanPool.WaitingScan(caller, once);
    pool.add(entry);
    // If the probe fails or is refused, the scan stays queued and reports its own failure.
    var unused =
        ThreadPool.supply(
            () -> {
              boolean overtakes = isShort(waiting.get()) && pool.remove(entry);
              if (overtakes) {
                once.run();
              }
              return overtakes;
            },
            views.diskReaders().shortScans());
  }

  private boolean isShort(@Nullable Queued scan) {
    try (PublishedView view = views.acquire()) {
      return scan != null && scan.isShort().test(new ScanProbe(view.view()));
    }
  }
}

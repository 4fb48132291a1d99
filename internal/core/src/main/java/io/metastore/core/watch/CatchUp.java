package io.metastore.core.watch;

import io.metastore.api.storage.StorageException;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.message.Event;
import io.metastore.core.mvcc.KeyEvent;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.task.TaskScope;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Catch-up thread: reads the history for watchers that lag behind, in rounds. A round takes the
 * watchers at the front of the queue and sorts them by their next revision. It reads one section of
 * history for all watchers that need it. Each watcher gets one section per round and then goes to
 * the end of the queue, so a watcher far behind does not delay the others. A section ends when a
 * response is full, so watchers that want few of the changes get long sections and few responses.
 *
 * <pre>
 *   all watch all keys
 *   in the queue     w1 at 5     w2 at 900    w3 at 40 000   w4 at 7
 *   first section    5 … 1004:   w1, w4 from 7 on, w2 from 900 on
 *   second section   40 000 … 40 999: w3
 * </pre>
 */
final class CatchUp {
  private static final int ROUND_MAX = 1024;

  /** Time between two looks at a mirror that lacks a part of a revision, or at the senders. */
  static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final PublishedViews views;
  private final WatchHub hub;
  private final BlockingQueue<Watcher> queue = new LinkedBlockingQueue<>();

  CatchUp(PublishedViews views, WatchHub hub) {
    this.views = views;
    this.hub = hub;
  }

  /** Adds a lagging watcher to the queue. */
  void add(Watcher watch) {
    queue.add(watch);
  }

  /** Returns the number of watchers in the queue, including those that have ended meanwhile. */
  int size() {
    return queue.size();
  }

  /** Runs until interrupted. */
  void run() throws InterruptedException {
    List<Watcher> round = new ArrayList<>();
    while (true) {
      round.clear();
      round.add(queue.take());
      queue.drainTo(round, ROUND_MAX - 1);
      hub.resumeRequests();
      List<LaggingWatcher> behind = new ArrayList<>(round.size());
      for (Watcher watch : round) {
        long at = watch.stream().positionOf(watch);
        if (at >= 0) {
          behind.add(new LaggingWatcher(watch, at));
        }
      }
      behind.sort(Comparator.comparingLong(b -> b.at));
      int done = 0;
      while (done < behind.size()) {
        done += step(behind.subList(done, behind.size()));
      }
    }
  }

  /** Returns the newest view. Waits while a mirror lacks a part of a revision. */
  private PublishedView completeView() throws InterruptedException {
    PublishedView view = views.acquire();
    while (view.state().isPartial()) {
      view.close();
      TaskScope.pause(PAUSE_NANOS);
      view = views.acquire();
    }
    return view;
  }

  /** Serves the first watchers of a sorted list. Returns their number. */
  private int step(List<LaggingWatcher> behind) throws InterruptedException {
    // A ready client is offered events beyond the limit, so reading must not outrun sending.
    while (!hub.hasRoom(0) && hub.senders().areBehind()) {
      TaskScope.pause(PAUSE_NANOS);
    }
    try (PublishedView view = completeView()) {
      LaggingWatcher first = behind.getFirst();
      if (first.at < view.compactedRevision()) {
        first.watch.stream().compacted(first.watch, view.compactedRevision());
        return 1;
      }
      if (first.at > view.revisionToRead()) {
        hub.post(new HubMessage.SyncRequested(first.watch, view.revisionToRead()));
        return 1;
      }
      return stretch(view, behind, view.revisionToRead());
    } catch (StorageException e) {
      if (!e.isDamage()) {
        throw e;
      }
      serveAroundDamage(behind);
      return behind.size();
    }
  }

  /** Serves each watcher alone, so that damage ends only the streams that need the block. */
  private void serveAroundDamage(List<LaggingWatcher> behind) throws InterruptedException {
    if (behind.size() == 1) {
      behind.getFirst().watch.stream().endAtDamage();
      return;
    }
    for (LaggingWatcher one : behind) {
      var _ = step(Arrays.asList(new LaggingWatcher(one.watch, one.at)));
    }
  }

  /**
   * Reads one section for the first watchers of a sorted list. Returns their number.
   *
   * @param last revision after which the section ends at the latest
   */
  private int stretch(PublishedView view, List<LaggingWatcher> behind, long last) {
    SubscriberIndex index = new SubscriberIndex();
    Matching matching = new Matching(index);
    long through = last;
    long at = behind.getFirst().at - 1;
    int revisions = 0;
    int joined = 0;
    try (PrefetchingLog log = PrefetchingLog.open(view, at + 1, views.diskReaders(), index)) {
      for (KeyEvent event = log.next();
          event != null && event.revision().main() <= last;
          event = log.next()) {
        // A section ends between two revisions, because a revision must not be divided.
        if (event.revision().main() > at) {
          if (matching.endsSection(revisions)) {
            through = at;
            break;
          }
          revisions++;
          at = event.revision().main();
          while (joined < behind.size() && behind.get(joined).at <= at) {
            index.add(behind.get(joined++));
          }
        }
        matching.add(event);
        if (matching.heapBytes() > hub.memory().eventBytesMax()) {
          Set<Watcher> largest = matching.abandon();
          index.clear(unlinked -> {});
          return at > behind.getFirst().at
              ? stretch(view, behind, at - 1)
              : sendInFragments(behind, largest);
        }
      }
    }
    int served = 0;
    while (served < behind.size() && behind.get(served).at <= through) {
      offer(view, behind.get(served++), through, matching);
    }
    return served;
  }

  /**
   * Serves some of the first watchers of a sorted list, whose next revision is too large for a
   * batch. Moves them to the front, and returns their number.
   */
  private static int sendInFragments(List<LaggingWatcher> behind, Set<Watcher> chosen) {
    long revision = behind.getFirst().at;
    behind.sort(Comparator.comparing(b -> !chosen.contains(b.watch)));
    chosen.forEach(watch -> watch.stream().offerLarge(new LargeRevision(watch, revision)));
    return chosen.size();
  }

  private void offer(PublishedView view, LaggingWatcher behind, long through, Matching matching) {
    Watcher watch = behind.watch;
    List<Event> events = behind.taken();
    CatchUpResult caught =
        watch.stream()
            .offerHistory(watch, behind.at, through, events, matching.charge(events.size()));
    switch (caught) {
      case ADVANCED -> {
        if (through >= view.revisionToRead()) {
          hub.post(new HubMessage.SyncRequested(watch, view.revisionToRead()));
        } else {
          queue.add(watch);
        }
      }
      case MOVED -> queue.add(watch);
      case GONE -> {}
    }
  }

  /** Lagging watcher in the index of one round. */
  private static final class LaggingWatcher extends Subscriber {
    private final Watcher watch;
    private final long at;

    LaggingWatcher(Watcher watch, long at) {
      super(watch.from(), watch.to());
      this.watch = watch;
      this.at = at;
    }

    @Override
    boolean wants(KeyEvent event) {
      return watch.passes(event);
    }

    @Override
    boolean wantsPrevious() {
      return watch.wantsPrevious();
    }

    @Override
    Watcher watch() {
      return watch;
    }
  }
}

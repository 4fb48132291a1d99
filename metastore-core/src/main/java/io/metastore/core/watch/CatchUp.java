package io.metastore.core.watch;

import io.metastore.core.apply.PublishedViews;
import io.metastore.core.message.Event;
import io.metastore.core.mvcc.ChangeLog;
import io.metastore.core.mvcc.KeyEvent;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.task.TaskScope;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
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
  /** Largest number of revisions in a response, as in etcd. */
  private static final int RESPONSE_REVISIONS_MAX = 1000;

  /** Size of the events at which a section ends: two sections fit into a stream's buffer. */
  private static final long STRETCH_BYTES_MAX = 2L << 20;

  /** Number of changes at which a section ends, however few of them are wanted. */
  private static final int STRETCH_CHANGES_MAX = 1 << 15;

  private static final int ROUND_MAX = 1024;

  /** Time between two looks at a mirror that lacks a part of a revision. */
  private static final long PARTIAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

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

  /** Serves the first watchers of a sorted list. Returns their number. */
  private int step(List<LaggingWatcher> behind) throws InterruptedException {
    if (views.state().isPartial()) {
      TaskScope.pause(PARTIAL_NANOS);
      return 0;
    }
    try (PublishedView view = views.acquire()) {
      if (view.state().isPartial()) {
        return 0;
      }
      LaggingWatcher first = behind.getFirst();
      if (first.at < view.compactedRevision()) {
        first.watch.stream().compacted(first.watch, view.compactedRevision());
        return 1;
      }
      if (first.at > view.revisionToRead()) {
        hub.post(new HubMessage.SyncRequested(first.watch, view.revisionToRead()));
        return 1;
      }
      return stretch(view, behind);
    }
  }

  /** Reads one section for the first watchers of a sorted list. Returns their number. */
  private int stretch(PublishedView view, List<LaggingWatcher> behind) {
    SubscriberIndex index = new SubscriberIndex();
    Matching matching = new Matching(index);
    long through = view.revisionToRead();
    long at = behind.getFirst().at - 1;
    int revisions = 0;
    int joined = 0;
    try (ChangeLog log = ChangeLog.open(view, at + 1)) {
      for (KeyEvent event = log.next(); event != null; event = log.next()) {
        // A section ends between two revisions, because a revision must not be divided.
        if (event.revision().main() > at) {
          if (isFull(matching, revisions)) {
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
      }
    }
    int served = 0;
    while (served < behind.size() && behind.get(served).at <= through) {
      offer(view, behind.get(served++), through, matching);
    }
    return served;
  }

  private static boolean isFull(Matching matching, int revisions) {
    // A watcher has no more revisions than events, and no more than were read.
    return Math.min(revisions, matching.eventsMax()) >= RESPONSE_REVISIONS_MAX
        || matching.bytes() >= STRETCH_BYTES_MAX
        || matching.examined() >= STRETCH_CHANGES_MAX;
  }

  private void offer(PublishedView view, LaggingWatcher behind, long through, Matching matching) {
    Watcher watch = behind.watch;
    List<Event> events = behind.taken();
    CatchUpResult caught =
        watch.stream()
            .offerHistory(
                watch,
                behind.at,
                through,
                view.revisionToRead(),
                events,
                matching.charge(events.size()));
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

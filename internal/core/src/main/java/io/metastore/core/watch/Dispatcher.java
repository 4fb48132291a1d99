package io.metastore.core.watch;

import io.metastore.api.storage.StorageException;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.message.Event;
import io.metastore.core.mvcc.Change;
import io.metastore.core.mvcc.KeyEvent;
import io.metastore.core.mvcc.PublishedView;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Hub thread: reads the mailbox, offers changes to synced watchers, and decides which watchers are
 * synced.
 *
 * <p>Its position is the revision up to which all synced watchers have been offered everything. If
 * the mailbox lacks the revisions after the position, because it was full or because a snapshot was
 * installed, they are read from the store. After a large gap every watcher catches up separately.
 */
final class Dispatcher {
  /** Largest gap that this thread reads itself. Larger ones are left to the catch-up thread. */
  private static final long GAP_MAX = 16_000;

  private final WatchHub hub;
  private final CatchUp catchUp;
  private final PublishedViews views;
  private final SubscriberIndex synced = new SubscriberIndex();
  private final RecentChanges recent;
  private final Timers timers;
  // Written by the hub's thread, after the offers up to that revision.
  private volatile long position;
  private volatile int syncedCount;

  Dispatcher(WatchHub hub, CatchUp catchUp, PublishedViews views, long position) {
    this.hub = hub;
    this.catchUp = catchUp;
    this.views = views;
    this.position = position;
    recent = new RecentChanges(position + 1);
    timers = new Timers(hub.options());
  }

  /** Returns the number of synced watchers, which may be slightly out of date. */
  int syncedCount() {
    return syncedCount;
  }

  /** Returns the position. Any thread may call this method. */
  long position() {
    return position;
  }

  /** Runs until interrupted. */
  void run() throws InterruptedException {
    while (true) {
      // Read this first: everything published up to this revision is now in the mailbox, or was
      // dropped.
      long latest = hub.latest();
      HubMessage message =
          isBehind(latest)
              ? hub.mailbox().poll()
              : hub.mailbox().poll(timers.untilNextNanos(), TimeUnit.NANOSECONDS);
      while (message != null) {
        handle(message);
        message = hub.mailbox().poll();
      }
      hub.resumeRequests();
      if (isBehind(latest)) {
        readGap(latest);
      }
      timers.run(position, this::unsync);
      syncedCount = synced.size();
    }
  }

  private boolean isBehind(long latest) {
    return position < latest && synced.size() > 0;
  }

  private void handle(HubMessage message) {
    switch (message) {
      case HubMessage.Published published -> publish(published);
      case HubMessage.SyncRequested arrived -> syncOrCatchUp(arrived.watch(), arrived.published());
      case HubMessage.WatcherEnded left -> synced.remove(left.watch());
      case HubMessage.StreamClosed closed -> {
        closed.watches().forEach(synced::remove);
        timers.forget(closed.stream());
      }
      case HubMessage.Resumed resumed ->
          resumed.stream().resume().forEach(watch -> syncOrCatchUp(watch, resumed.published()));
      case HubMessage.Backlogged backlogged ->
          timers.checkIfStuck(backlogged.stream(), backlogged.sent());
      case HubMessage.ProgressRequested asked -> asked.stream().reportProgressOfAll(position);
      case HubMessage.HandoverRequested asked ->
          asked.stream().handOverAt(position, asked.silent());
      case HubMessage.ProgressWanted wants -> timers.startNotices(wants.stream());
    }
  }

  private void publish(HubMessage.Published published) {
    hub.releaseMailbox(published);
    if (published.from() > position + 1) {
      readGap(published.from() - 1);
    }
    if (published.through() <= position) {
      return;
    }
    List<Change> events = new ArrayList<>(published.changes().size());
    published.changes().stream()
        .filter(change -> change.revision().main() > position)
        .forEach(events::add);
    if (!loadPrevious(events, this::isPreviousWanted)) {
      readGap(published.through());
      return;
    }
    while (position < published.through()) {
      Matching matching = new Matching(synced);
      if (events.stream().allMatch(event -> add(matching, event))) {
        offer(matching, published.through());
      }
    }
    recent.add(published.through(), events, published.bytes());
  }

  private boolean isPreviousWanted(Change change) {
    List<Subscriber> covering = new ArrayList<>();
    synced.match(change.key(), covering::add);
    return covering.stream().anyMatch(one -> one.wantsPrevious() && one.wants(change));
  }

  /** Loads the previous values that are wanted and not in memory. Returns false at damage. */
  private boolean loadPrevious(List<Change> changes, Predicate<Change> wanted) {
    List<Change> lacking = changes.stream().filter(Change::lacksPrevious).filter(wanted).toList();
    if (lacking.isEmpty()) {
      return true;
    }
    try (PublishedView view = views.acquire()) {
      Change.loadPrevious(view, lacking);
      return true;
    } catch (StorageException e) {
      if (!e.isDamage()) {
        throw e;
      }
      return false;
    }
  }

  /**
   * Adds an event to a batch. Returns false if the batch has become too large. It must then be made
   * again, without its largest watchers, which are left to the catch-up thread.
   */
  private boolean add(Matching matching, KeyEvent event) {
    matching.add(event);
    if (matching.heapBytes() <= hub.memory().eventBytesMax()) {
      return true;
    }
    for (Watcher watch : matching.abandon()) {
      unsync(watch);
      lag(watch);
    }
    return false;
  }

  /** Offers the events after the position, up to a revision. */
  private void offer(Matching matching, long through) {
    long from = position + 1;
    for (Subscriber subscriber : matching.touched()) {
      Watcher watch = subscriber.watch();
      List<Event> taken = watch.taken();
      int charge = matching.charge(taken.size());
      if (!watch.stream().offerLive(watch, from, through, taken, charge)) {
        unsync(watch);
      }
    }
    position = through;
  }

  private void unsync(Watcher watch) {
    synced.remove(watch);
  }

  /** Moves the position to a revision that the mailbox will not deliver. */
  private void readGap(long through) {
    if (synced.size() > 0 && through - position <= GAP_MAX) {
      try (PublishedView view = views.acquire()) {
        if (position + 1 >= view.compactedRevision() && !view.state().isPartial()) {
          while (position < through && synced.size() > 0) {
            readSection(view);
          }
        }
      } catch (StorageException e) {
        // The catch-up thread finds out which watchers need a damaged block.
        if (!e.isDamage()) {
          throw e;
        }
      }
    }
    if (position < through) {
      synced.clear(
          subscriber -> {
            var _ = subscriber.taken(); // the events of a section that has failed
            lag(subscriber.watch());
          });
      position = through;
    }
    recent.restart(position + 1);
  }

  /** Offers the section of the history that follows the position, unless it is too large. */
  private void readSection(PublishedView view) {
    Matching matching = new Matching(synced);
    long through = view.revisionToRead();
    long at = position;
    int revisions = 0;
    try (PrefetchingLog log =
        PrefetchingLog.open(view, position + 1, views.diskReaders(), synced)) {
      for (KeyEvent event = log.next(); event != null; event = log.next()) {
        if (event.revision().main() > at && matching.endsSection(revisions++)) {
          through = at;
          break;
        }
        at = event.revision().main();
        if (!add(matching, event)) {
          return;
        }
      }
    }
    offer(matching, through);
  }

  private void lag(Watcher watch) {
    watch.stream().markLagging(watch, position);
    catchUp.add(watch);
  }

  /**
   * Makes a lagging watcher synced if it lacks only recent events. Otherwise the watcher is handed
   * to the catch-up thread.
   *
   * @param published a revision after which the mailbox delivers everything, or has a gap that will
   *     be read
   */
  private void syncOrCatchUp(Watcher watch, long published) {
    long next = watch.stream().positionOf(watch);
    if (next < 0) {
      return;
    }
    if (synced.size() == 0 && position < published) {
      // The position does not move while there are no synced watchers.
      position = published;
      recent.restart(position + 1);
    }
    if (next <= position && !recent.reachesBackTo(next)) {
      catchUp.add(watch);
      return;
    }
    List<Event> missed = new ArrayList<>();
    long bytes = 0;
    if (next <= position) {
      List<Change> changes = recent.events(watch);
      if (watch.wantsPrevious() && !loadPrevious(changes, change -> true)) {
        catchUp.add(watch);
        return;
      }
      for (KeyEvent event : changes) {
        Event message = event.message(watch.wantsPrevious());
        missed.add(message);
        bytes += message.getSerializedSize();
      }
    }
    int charge = (int) Math.min(Integer.MAX_VALUE, bytes);
    if (watch.stream().sync(watch, position, missed, charge)) {
      synced.add(watch);
    }
  }
}

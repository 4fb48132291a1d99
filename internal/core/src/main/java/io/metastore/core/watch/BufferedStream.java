package io.metastore.core.watch;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.auth.Identity;
import io.metastore.core.message.Event;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stream of one client: its watchers, and a buffer of responses that is bounded in bytes. If events
 * find no room, the buffer refuses them and the watcher is parked. When the client continues, the
 * watcher reads the missed events from the store.
 *
 * <p>Thread-safe. The lock is held for short work only, and never while sending.
 */
final class BufferedStream implements WatchStream {
  /** Number of waiting responses at which the stream takes no more requests. */
  private static final int ANSWERS_MAX = 128;

  /** Number of responses that a stream sends before the other streams have their turn. */
  private static final int TURN_MAX = 256;

  private final WatchHub hub;
  private final WatchReceiver receiver;

  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock, like all fields below.
  private final StreamWatches watches;
  private final Outbox outbox;
  private final StreamRequests requests;
  private long sent;
  private boolean requested;
  private boolean scheduled;
  private boolean askedForMore = true;
  // True if the client has taken nothing for a long time. It receives no events until it does.
  private boolean stuck;
  private boolean checkedIfStuck;
  private boolean closed;
  private @Nullable ErrorCode ending;

  BufferedStream(WatchHub hub, WatchReceiver receiver) {
    this.hub = hub;
    this.receiver = receiver;
    this.watches = new StreamWatches(hub.memory());
    this.outbox = new Outbox(hub);
    this.requests = new StreamRequests(hub, this, watches, outbox, receiver);
  }

  @Override
  public void restrictTo(Identity caller) {
    locked(() -> requests.restrictTo(caller));
  }

  @Override
  public void forEachWatch(Consumer<WatchCreateRequest> action) {
    underLock(watches::running).forEach(watch -> action.accept(watch.keys()));
  }

  @Override
  public void request(WatchRequest request, String refusal) {
    locked(
        () -> {
          if (isEnded()) {
            return;
          }
          askedForMore = false;
          requested = true;
          switch (request.getRequestUnionCase()) {
            case CREATE_REQUEST -> requests.create(request.getCreateRequest(), refusal);
            case CANCEL_REQUEST -> requests.cancel(request.getCancelRequest().getWatchId());
            case PROGRESS_REQUEST -> hub.post(new HubMessage.ProgressRequested(this));
            // As in etcd, an empty request is ignored.
            case REQUESTUNION_NOT_SET -> {}
          }
          schedule();
        });
  }

  // Offers, made by the hub's thread and the catch-up thread.

  /**
   * Offers events to a synced watcher, which is parked if there is no room. Returns false if it is
   * no longer synced.
   */
  boolean offerLive(Watcher watch, long from, long through, List<Event> events, int charge) {
    lock.lock();
    try {
      if (watch.state != Watcher.State.SYNCED) {
        return false;
      }
      if (!hasRoom(charge)) {
        watch.next = Math.max(from, watch.next);
        watches.park(watch);
        return false;
      }
      enqueue(new Outgoing.Events(watch, Math.max(from, watch.next), through, events, charge));
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Offers the last missing events, possibly none. Returns true if the watcher is synced now. */
  boolean sync(Watcher watch, long position, List<Event> events, int charge) {
    return underLock(
        () -> {
          if (watch.state != Watcher.State.LAGGING) {
            return false;
          }
          if (!events.isEmpty()) {
            if (!hasRoom(charge)) {
              watches.park(watch);
              return false;
            }
            enqueue(new Outgoing.Events(watch, watch.next, position, events, charge));
          }
          watch.sync(position);
          return true;
        });
  }

  /** Offers a lagging watcher all its events from one revision to another, possibly none. */
  CatchUpResult offerHistory(
      Watcher watch, long from, long through, List<Event> events, int charge) {
    return underLock(
        () -> {
          if (watch.state != Watcher.State.LAGGING) {
            return CatchUpResult.GONE;
          }
          if (watch.next != from) {
            return CatchUpResult.MOVED;
          }
          if (!events.isEmpty()) {
            if (!hasRoom(charge)) {
              watches.park(watch);
              return CatchUpResult.GONE;
            }
            enqueue(new Outgoing.Events(watch, from, through, events, charge));
          }
          watch.advance(through);
          return CatchUpResult.ADVANCED;
        });
  }

  /** See {@link WatchReceiver#joinsFragments}. */
  boolean joinsFragments() {
    return receiver.joinsFragments();
  }

  /** Offers a lagging watcher its next revision in fragments. That needs no room. */
  void offerLarge(LargeRevision large) {
    locked(
        () -> {
          if (large.watch().state == Watcher.State.LAGGING) {
            outbox.add(large);
            schedule();
          }
        });
  }

  private boolean hasRoom(int charge) {
    return !stuck && !isEnded() && outbox.hasRoom(charge, receiver);
  }

  private void enqueue(Outgoing.Events events) {
    outbox.add(events);
    events.watch().markBusy(events.events().getLast().getKv().getModRevision());
    schedule();
  }

  /** Returns the next revision of a lagging watcher, or -1 if it is no longer lagging. */
  long positionOf(Watcher watch) {
    return underLock(() -> watch.state == Watcher.State.LAGGING ? watch.next : -1);
  }

  /** Makes a synced watcher lagging, because it missed the events after a position of the hub. */
  void markLagging(Watcher watch, long position) {
    locked(() -> watch.markLagging(position));
  }

  /** Ends a watcher that needs compacted revisions. */
  void compacted(Watcher watch, long compactedRevision) {
    locked(
        () -> {
          if (watch.state == Watcher.State.LAGGING && !isEnded()) {
            requests.cancelCompacted(watch, compactedRevision);
            schedule();
          }
        });
  }

  // Notices of progress, sent by the hub's thread.

  /** Sends one notice for all watchers if each has received everything up to a position. */
  void reportProgressOfAll(long position) {
    locked(() -> notice(() -> requests.reportProgress(position)));
  }

  /** Ends the stream after notices, if each watcher has received everything up to a position. */
  void handOverAt(long position, boolean silent) {
    locked(() -> notice(() -> requests.handOver(position, silent)));
  }

  /**
   * Sends a notice for each watcher that wants notices and had no events since the last one.
   * Returns false if no watcher wants notices.
   */
  boolean reportProgressOfQuiet(long position) {
    LongConsumer quiet = id -> notice(() -> outbox.add(new Outgoing.Progress(position, id)));
    return underLock(() -> watches.forEachQuiet(position, quiet) && !isEnded());
  }

  private void notice(Runnable adding) {
    // Notices must not pile up for a client that takes nothing.
    if (!isEnded() && !stuck && (outbox.size() == 0 || receiver.isReady())) {
      adding.run();
      schedule();
    }
  }

  // Sending, by the sender tasks.

  @Override
  public void ready() {
    locked(this::schedule);
  }

  private void locked(Runnable work) {
    lock.lock();
    try {
      work.run();
    } finally {
      lock.unlock();
    }
  }

  private <T> T underLock(Supplier<T> work) {
    lock.lock();
    try {
      return work.get();
    } finally {
      lock.unlock();
    }
  }

  private void schedule() {
    if (!scheduled && !closed) {
      scheduled = true;
      hub.senders().add(this);
    }
  }

  /** Sends responses while the receiver is ready. One sender task at a time calls this. */
  void drain() {
    for (int turn = 0; turn < TURN_MAX; turn++) {
      Outgoing out = poll();
      if (out == null) {
        return;
      }
      send(out);
    }
    hub.senders().add(this);
  }

  void send(Outgoing out) {
    out.send(hub, receiver::send);
    hub.eventsSent(out.eventCount());
  }

  /** Returns the next response of any size, or null. A large revision stays in the outbox. */
  @Nullable Outgoing pollLarge() {
    lock.lock();
    try {
      return !isEnded() && receiver.isReady() ? take(requests.peekPermitted()) : null;
    } finally {
      lock.unlock();
    }
  }

  private @Nullable Outgoing take(@Nullable Outgoing first) {
    sent++;
    return first instanceof LargeRevision ? first : outbox.poll();
  }

  /** Returns the next response; null if this turn is over. */
  private @Nullable Outgoing poll() {
    lock.lock();
    try {
      ErrorCode reason = ending;
      if (reason != null && !closed) {
        reportPositions();
        discard();
        receiver.end(reason);
      }
      if (closed) {
        scheduled = false;
        return null;
      }
      if (!askedForMore && outbox.size() < ANSWERS_MAX && hub.takesRequests()) {
        askedForMore = true;
        receiver.readyForRequest();
      }
      Outgoing next = receiver.isReady() ? requests.peekPermitted() : null;
      if (next != null) {
        return hub.senders().addIfLarge(this, next) ? null : take(next);
      }
      endTurn();
      return null;
    } finally {
      lock.unlock();
    }
  }

  /** Tells the receiver of an ending stream where its watchers can continue. */
  private void reportPositions() {
    Map<Long, Long> firstUnsent = new HashMap<>();
    outbox.dropAllEvents(events -> firstUnsent.putIfAbsent(events.watch().id(), events.from()));
    if (outbox.size() > 0) {
      return; // an answer or a part of a revision is unsent
    }
    for (Watcher watch : watches.running()) {
      long next =
          watch.state == Watcher.State.SYNCED
              ? Math.max(watch.next, hub.position() + 1)
              : watch.next;
      receiver.resumableAt(watch.id(), firstUnsent.getOrDefault(watch.id(), next));
    }
  }

  private void endTurn() {
    scheduled = false;
    if (outbox.size() > 0) {
      if (!checkedIfStuck) {
        checkedIfStuck = true;
        hub.post(new HubMessage.Backlogged(this, sent));
      }
      return;
    }
    if (receiver.isReady()) {
      stuck = false;
      if (watches.hasParked()) {
        hub.post(new HubMessage.Resumed(this, hub.latest()));
      }
    }
  }

  /** Returns the parked watchers, which are lagging from now on. */
  List<Watcher> resume() {
    return underLock(watches::resume);
  }

  /**
   * Checks a stream that has responses waiting. If it has sent nothing since the last check, all
   * waiting events are dropped, and their watchers go back to the revisions before them.
   *
   * @param sentThen result of the last check
   * @param unsynced receives the watchers that are no longer synced
   * @return the number of responses sent so far, or -1 if the stream needs no further checks
   */
  long checkStuck(long sentThen, List<Watcher> unsynced) {
    return underLock(
        () -> {
          if (closed || outbox.size() == 0) {
            checkedIfStuck = false;
            return -1L;
          }
          if (sent != sentThen || receiver.isReady()) {
            return sent;
          }
          checkedIfStuck = false;
          stuck = true;
          outbox.dropAllEvents(events -> watches.rewind(events, unsynced));
          return -1L;
        });
  }

  @Override
  public void handOver() {
    hub.postIfRoom(new HubMessage.HandoverRequested(this, false));
  }

  @Override
  public void handOverSilently() {
    locked(requests::askForSilentHandover);
  }

  @Override
  public void end(ErrorCode reason) {
    locked(
        () -> {
          if (!isEnded()) {
            ending = reason;
            schedule();
          }
        });
  }

  /** Ends the stream, because its next events are in a damaged file. */
  void endAtDamage() {
    end(hub.reasonAtDamage());
  }

  @Override
  public void close() {
    locked(this::discard);
  }

  /** Closes the stream after a failed send, and tells the receiver. */
  void abort() {
    boolean open = underLock(() -> !closed);
    close();
    if (open) {
      receiver.aborted();
    }
  }

  private boolean isEnded() {
    return closed || ending != null;
  }

  private void discard() {
    if (closed) {
      return;
    }
    closed = true;
    outbox.clear();
    List<Watcher> gone = watches.cancelAll();
    hub.watchesRemoved(gone.size());
    hub.streamClosed(this, gone, requested);
  }
}

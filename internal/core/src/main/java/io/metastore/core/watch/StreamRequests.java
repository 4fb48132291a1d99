package io.metastore.core.watch;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.auth.Identity;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.core.mvcc.StoreState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Handler of a client's requests on its stream, with etcd's responses (behaviours 38 to 44 of the
 * contract; etcd {@code server/etcdserver/api/v3rpc/watch.go}).
 *
 * <p>Guarded by the stream's lock.
 */
final class StreamRequests {
  private static final long NO_ID = -1;
  private static final long PROGRESS_OF_ALL = -1;
  private static final String EMPTY_RANGE = "mvcc: watcher range is empty";
  private static final String DUPLICATE_ID = "mvcc: duplicate watch ID provided on the WatchStream";

  private final WatchHub hub;
  private final BufferedStream stream;
  private final StreamWatches watches;
  private final Outbox outbox;
  private final StreamPermissions permissions;

  StreamRequests(
      WatchHub hub,
      BufferedStream stream,
      StreamWatches watches,
      Outbox outbox,
      WatchReceiver receiver) {
    this.hub = hub;
    this.stream = stream;
    this.watches = watches;
    this.outbox = outbox;
    this.permissions = new StreamPermissions(hub, receiver);
  }

  /** Names the caller whose permissions limit the watchers. */
  void restrictTo(Identity caller) {
    permissions.restrictTo(caller);
    watches.countFor(caller.user());
  }

  /** Returns the next response that the caller may receive, which stays in the outbox, or null. */
  @Nullable Outgoing peekPermitted() {
    permissions.enforce(watches, this);
    while (outbox.peek() instanceof LargeRevision large) {
      if (!removeIfEnded(large)) {
        break;
      }
    }
    return outbox.peek();
  }

  /** Removes the large revision at the front. Returns false if another fragment is due instead. */
  private boolean removeIfEnded(LargeRevision large) {
    Watcher watch = large.watch();
    if (watch.state == Watcher.State.LAGGING && large.revision() < large.compactedRevision()) {
      cancelCompacted(watch, large.compactedRevision());
    }
    if (watch.state == Watcher.State.CANCELED) {
      outbox.poll();
      // Only this response makes etcd's client give up the fragments that it has.
      outbox.moveEndToFront(watch);
      return true;
    }
    if (large.isComplete()) {
      watch.advance(large.revision());
      watch.markBusy(large.revision());
    }
    if (watch.next == large.revision()) {
      return false;
    }
    // The revision is complete, or earlier events were dropped before it began.
    outbox.poll();
    hub.catchUp().add(watch);
    return true;
  }

  /**
   * Creates a watcher.
   *
   * @param denied the reason why the client may not watch these keys; empty if it may
   */
  void create(WatchCreateRequest request, String denied) {
    // Counted before the revision is read, so that the hub receives all later changes.
    hub.watchAdded();
    StoreState store = hub.state();
    String refusal = denied.isEmpty() ? refusal(request) : denied;
    if (!refusal.isEmpty()) {
      hub.watchesRemoved(1);
      answer(
          store.revision(),
          WatchResponse.newBuilder()
              .setWatchId(NO_ID)
              .setCreated(true)
              .setCanceled(true)
              .setCancelReason(refusal));
      return;
    }
    long id = watches.takeId(request.getWatchId());
    Watcher watch = Watcher.of(stream, id, request, store.revision());
    watches.add(watch);
    permissions.added(watch);
    WatchStart start = start(watch.next, request.getMetastoreClusterId(), store);
    watch.next = start.next();
    answer(
        store.revision(),
        WatchResponse.newBuilder()
            .setWatchId(id)
            .setCreated(true)
            .setMetastoreSharedRevision(start.sharedRevision()));
    if (start.readable() != start.next()) {
      cancelCompacted(watch, start.readable());
      return;
    }
    hub.post(new HubMessage.SyncRequested(watch, store.revision()));
    if (watches.isFirstToNotify(watch)) {
      hub.post(new HubMessage.ProgressWanted(stream));
    }
  }

  private WatchStart start(long revision, long clusterId, StoreState store) {
    boolean foreign = clusterId != 0 && clusterId != hub.headers().apply(0).getClusterId();
    return revision == store.revision() + 1 && !foreign
        ? WatchStart.at(revision)
        : WatchStart.of(hub.views(), revision, foreign ? clusterId : 0);
  }

  private String refusal(WatchCreateRequest request) {
    if (request.getStartRevision() < 0) {
      return ErrorCode.COMPACTED.text();
    }
    if (Watcher.isEmptyRange(request)) {
      return EMPTY_RANGE;
    }
    if (request.getWatchId() != 0 && watches.find(request.getWatchId()) != null) {
      return DUPLICATE_ID;
    }
    return watches.hasRoomFor(request) ? "" : ErrorCode.REQUEST_TOO_MANY_REQUESTS.text();
  }

  /** Adds one notice for all watchers if each has received everything up to a position. */
  void reportProgress(long position) {
    if (watches.areAllAt(position)) {
      outbox.add(new Outgoing.Progress(position, PROGRESS_OF_ALL));
    }
  }

  /**
   * Adds notices of progress and the end of the stream, if no watcher lacks events up to a
   * position.
   *
   * <p>A client resumes a watch after the last revision that it has heard of. Without a notice, a
   * quiet watch would resume at a revision that may be compacted. A watcher with an event at the
   * position gets no notice: older clients of etcd resume at the revision of a notice, and would
   * receive that event twice.
   *
   * @param silent true if the stream must stay rather than send a notice that was not asked for
   */
  void handOver(long position, boolean silent) {
    if (silent && needsUnaskedNotice(position)) {
      return;
    }
    List<Watcher> begun = begunAt(position);
    if (begun.stream().allMatch(watch -> watch.isAt(position))) {
      begun.stream()
          .filter(watch -> !watch.hadEventAt(position))
          .forEach(watch -> outbox.add(new Outgoing.Progress(position, watch.id())));
      outbox.add(new Outgoing.End(stream, ErrorCode.STOPPED));
    }
  }

  /** Asks the hub, unless it would refuse: streams that stay for days must not fill its mailbox. */
  void askForSilentHandover() {
    if (!needsUnaskedNotice(hub.state().revision())) {
      hub.postIfRoom(new HubMessage.HandoverRequested(stream, true));
    }
  }

  private boolean needsUnaskedNotice(long position) {
    return begunAt(position).stream()
        .anyMatch(watch -> !watch.notifiesProgress() && !watch.hadEventAt(position));
  }

  private List<Watcher> begunAt(long position) {
    List<Watcher> begun = watches.running();
    begun.removeIf(watch -> watch.state == Watcher.State.CANCELED || watch.beginsAfter(position));
    return begun;
  }

  /** Cancels a watcher. As in etcd, an unknown id is ignored. */
  void cancel(long id) {
    Watcher watch = watches.find(id);
    if (watch != null) {
      cancel(watch, "");
    }
  }

  /** Replaces all that waits by the end of the stream, because the caller must log in again. */
  void endForLogin() {
    outbox.clear();
    outbox.add(new Outgoing.End(stream, ErrorCode.INVALID_AUTH_TOKEN));
  }

  /** Cancels a watcher whose keys the caller may not read. */
  void cancelDenied(Watcher watch, String reason) {
    // They would say that the dropped events were sent.
    outbox.dropProgress();
    cancel(watch, reason);
  }

  private void cancel(Watcher watch, String reason) {
    watches.remove(watch);
    if (watch.state != Watcher.State.CANCELED) {
      watch.state = Watcher.State.CANCELED;
      hub.watchesRemoved(1);
      hub.post(new HubMessage.WatcherEnded(watch));
    }
    outbox.dropEventsOf(watch);
    answer(
        hub.state().revision(),
        WatchResponse.newBuilder()
            .setWatchId(watch.id())
            .setCanceled(true)
            .setCancelReason(reason));
  }

  /** Ends a watcher that needs compacted revisions. It keeps its id until the client cancels it. */
  void cancelCompacted(Watcher watch, long compactedRevision) {
    watch.state = Watcher.State.CANCELED;
    hub.watchesRemoved(1);
    // As in etcd, the response has neither a revision in its header nor a reason.
    answer(
        0,
        WatchResponse.newBuilder()
            .setWatchId(watch.id())
            .setCanceled(true)
            .setCompactRevision(compactedRevision));
  }

  private void answer(long revision, WatchResponse.Builder response) {
    outbox.add(new Outgoing.Control(revision, response.build()));
  }
}

package io.metastore.core.watch;

import com.google.protobuf.ByteString;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchCreateRequest.FilterType;
import io.metastore.core.mvcc.KeyEvent;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Watcher of one key or range, created by a client's request. There may be very many, so it is
 * small: it contains no collection, and its place in an index needs no further object.
 *
 * <p>The stream's lock guards its state, its next revision and its flags. Only the hub's thread
 * makes a watcher {@link State#SYNCED} or ends that state, so it may read the next revision of a
 * synced watcher without the lock.
 */
final class Watcher extends Subscriber {
  /** State of a watcher, which determines the component that is responsible for it. */
  enum State {
    /**
     * The watcher has received all earlier events, and the hub offers it new ones as they happen.
     */
    SYNCED,
    /**
     * The watcher lacks events. It waits in the hub's mailbox, for the catch-up thread, or for its
     * {@link LargeRevision}.
     */
    LAGGING,
    /** The watcher waits until its stream is ready. */
    PARKED,
    /**
     * The watcher has ended. After a compaction it keeps its id until the client cancels it, as in
     * etcd.
     */
    CANCELED
  }

  private static final byte[] SMALLEST = {0};

  private static final int NO_PUT = 1;
  private static final int NO_DELETE = 2;
  private static final int PREVIOUS = 4;
  private static final int FRAGMENT = 8;
  private static final int PROGRESS = 16;
  private static final int BEGUN = 32;
  private static final int BUSY = 64;

  private final BufferedStream stream;
  private final long id;
  private int flags;
  State state = State.LAGGING;
  // Events below this revision are not sent. A synced watcher has received everything up to the
  // hub's position.
  long next;
  // Revision of the newest event that was put into the outbox; 0 if there was none.
  private long newestEvent;

  private Watcher(
      BufferedStream stream, long id, long next, int flags, byte[] from, byte @Nullable [] to) {
    super(from, to);
    this.stream = stream;
    this.id = id;
    this.next = next;
    this.flags = flags;
  }

  /**
   * Creates a watcher from a request.
   *
   * @param revision the store's revision; a watcher without a start revision begins after it
   */
  static Watcher of(BufferedStream stream, long id, WatchCreateRequest request, long revision) {
    int flags =
        (request.getFiltersList().contains(FilterType.NOPUT) ? NO_PUT : 0)
            | (request.getFiltersList().contains(FilterType.NODELETE) ? NO_DELETE : 0)
            | (request.getPrevKv() ? PREVIOUS : 0)
            | (request.getFragment() ? FRAGMENT : 0)
            | (request.getProgressNotify() ? PROGRESS : 0)
            | (request.getStartRevision() == 0 ? BEGUN : 0);
    long next = request.getStartRevision() == 0 ? revision + 1 : request.getStartRevision();
    return new Watcher(stream, id, next, flags, from(request), to(request));
  }

  private static byte[] from(WatchCreateRequest request) {
    return request.getKey().isEmpty() ? SMALLEST : request.getKey().toByteArray();
  }

  private static byte @Nullable [] to(WatchCreateRequest request) {
    if (request.getRangeEnd().isEmpty()) {
      return null;
    }
    byte[] to = request.getRangeEnd().toByteArray();
    return Arrays.equals(to, SMALLEST) ? OPEN : to;
  }

  /** Returns true if the requested range cannot contain a key. */
  static boolean isEmptyRange(WatchCreateRequest request) {
    byte[] to = to(request);
    return to != null && !isOpen(to) && Arrays.compareUnsigned(from(request), to) >= 0;
  }

  /** Returns a request for the keys of this watcher. */
  WatchCreateRequest keys() {
    WatchCreateRequest.Builder keys =
        WatchCreateRequest.newBuilder().setKey(ByteString.copyFrom(from()));
    byte[] to = to();
    if (to != null) {
      keys.setRangeEnd(ByteString.copyFrom(isOpen(to) ? SMALLEST : to));
    }
    return keys.build();
  }

  BufferedStream stream() {
    return stream;
  }

  long id() {
    return id;
  }

  @Override
  boolean wants(KeyEvent event) {
    return event.revision().main() >= next && passes(event);
  }

  /** Returns true if an event passes the watcher's filters. */
  boolean passes(KeyEvent event) {
    return (flags & (event.isPut() ? NO_PUT : NO_DELETE)) == 0;
  }

  /** Returns true if the watcher's range contains a key. */
  boolean covers(byte[] key) {
    byte[] to = to();
    if (to == null) {
      return Arrays.equals(from(), key);
    }
    return Arrays.compareUnsigned(from(), key) <= 0
        && (isOpen(to) || Arrays.compareUnsigned(key, to) < 0);
  }

  @Override
  boolean wantsPrevious() {
    return (flags & PREVIOUS) != 0;
  }

  @Override
  Watcher watch() {
    return this;
  }

  /** Returns true if responses may be sent in fragments. */
  boolean fragments() {
    return (flags & FRAGMENT) != 0;
  }

  /** Returns true if the client wants periodic notices of progress. */
  boolean notifiesProgress() {
    return (flags & PROGRESS) != 0;
  }

  /** Records that the watcher has received all its events up to a revision. */
  void advance(long through) {
    next = through + 1;
    flags |= BEGUN;
  }

  /**
   * Makes the watcher synced at a position of the hub. A watcher with a later start revision has
   * not begun yet.
   */
  void sync(long position) {
    state = State.SYNCED;
    if (next <= position) {
      advance(position);
    }
  }

  /** Makes a synced watcher lagging, because it missed the events after a position of the hub. */
  void markLagging(long position) {
    if (state == State.SYNCED) {
      state = State.LAGGING;
      next = Math.max(next, position + 1);
    }
  }

  /**
   * Returns true if a notice of progress at the hub's position would be true for this watcher. A
   * watcher that was created or caught up while the hub lagged is ahead of that position, and the
   * notice would take its client back.
   */
  boolean isAt(long position) {
    long earliest = (flags & BEGUN) != 0 ? next - 1 : next;
    return state == State.SYNCED && earliest <= position;
  }

  /** Returns true if the watcher is synced, and its start revision is after a position. */
  boolean beginsAfter(long position) {
    return state == State.SYNCED && (flags & BEGUN) == 0 && next > position;
  }

  /** Returns true if the newest event of the watcher has this revision. */
  boolean hadEventAt(long revision) {
    return newestEvent == revision;
  }

  /** Records that events up to a revision were sent. The next periodic notice is then skipped. */
  void markBusy(long revision) {
    newestEvent = revision;
    flags |= BUSY;
  }

  /** Returns true if events were sent since the last call. */
  boolean clearBusy() {
    boolean busy = (flags & BUSY) != 0;
    flags &= ~BUSY;
    return busy;
  }
}

package io.metastore.core.watch;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.core.apply.PublicationListener;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.auth.AuthState;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.mvcc.Change;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.StoreState;
import io.metastore.core.task.TaskScope;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongFunction;

/**
 * Hub for all watches of a node. Thread-safe.
 *
 * <p>{@link #published} passes the changes of the apply thread to the hub's thread. If too many are
 * under way it drops them, and the hub's thread reads them from the store. So the apply thread
 * never waits for a watcher.
 */
public final class WatchHub implements PublicationListener, AutoCloseable {

  private final PublishedViews views;
  private final LongFunction<ResponseHeader> headers;
  private final WatchHubOptions options;
  private final WatchMemory memory;
  private final WatchLimits limits;
  // The hub stops taking requests at the limit. The messages above it are at most two for each
  // stream, which has one request under way, and one for each watcher that has caught up.
  private final BlockingQueue<HubMessage> mailbox = new LinkedBlockingQueue<>();
  private final Set<BufferedStream> streams = ConcurrentHashMap.newKeySet();
  private final AtomicLong watches = new AtomicLong();
  private final AtomicLong waitingEvents = new AtomicLong();
  private final LongAdder eventsSent = new LongAdder();
  private final Senders senders;
  private final CatchUp catchUp;
  private final Dispatcher dispatcher;
  // Starts of tasks, which are run and removed under the lock.
  private final Queue<Runnable> unstarted = new ConcurrentLinkedQueue<>();
  private final ReentrantLock starting = new ReentrantLock();
  private volatile long latest;
  private volatile boolean closed;

  // Written by the guard of the store.
  private volatile ErrorCode reasonAtDamage = ErrorCode.CORRUPT;
  // True if a stream may wait for room before it takes its next request.
  private volatile boolean requestsWait;

  private WatchHub(
      PublishedViews views,
      LongFunction<ResponseHeader> headers,
      WatchHubOptions options,
      WatchMemory memory,
      WatchLimits limits) {
    this.views = views;
    this.headers = headers;
    this.options = options;
    this.memory = memory;
    this.limits = limits;
    latest = views.state().revision();
    senders = new Senders(views, this);
    catchUp = new CatchUp(views, this);
    dispatcher = new Dispatcher(this, catchUp, views, latest);
  }

  /**
   * Creates a hub. Make it a listener for publications, then {@linkplain #start start} it.
   *
   * @param headers returns a complete response header for a revision; called often, from any thread
   * @param memory the member's budget
   */
  public static WatchHub open(
      PublishedViews views,
      LongFunction<ResponseHeader> headers,
      WatchHubOptions options,
      MemoryBudget memory) {
    return open(views, headers, options, WatchMemory.of(memory), WatchLimits.DEFAULT);
  }

  /** Creates a hub with other limits. */
  static WatchHub open(
      PublishedViews views,
      LongFunction<ResponseHeader> headers,
      WatchHubOptions options,
      WatchMemory memory,
      WatchLimits limits) {
    return new WatchHub(views, headers, options, memory, limits);
  }

  /**
   * Lets the hub's tasks run in a scope, from the first stream on. A task fails only because of a
   * storage failure or a defect.
   */
  public void start(TaskScope scope) {
    // Platform threads, because with some engines reading the history is a long native call.
    unstarted.add(() -> scope.forkPlatform("watch-hub", dispatcher::run));
    // This thread reads the history, too.
    unstarted.add(() -> scope.forkPlatform("watch-catch-up", catchUp::run));
    unstarted.addAll(senders.start(scope));
    streams.forEach(this::startTasksFor);
  }

  private void startTasksFor(BufferedStream stream) {
    starting.lock();
    try {
      for (Runnable start = unstarted.peek(); start != null; start = unstarted.peek()) {
        start.run();
        unstarted.remove();
      }
    } catch (IllegalStateException scopeCancelled) {
      stream.end(ErrorCode.STOPPED);
    } catch (OutOfMemoryError noThread) {
      stream.end(ErrorCode.REQUEST_TOO_MANY_REQUESTS);
    } finally {
      starting.unlock();
    }
  }

  /**
   * Opens a stream for a client. It ends at once if there are too many, or after {@link #close}.
   */
  public WatchStream stream(WatchReceiver receiver) {
    BufferedStream stream = new BufferedStream(this, receiver);
    streams.add(stream);
    if (closed) {
      stream.end(ErrorCode.STOPPED);
    } else if (views.isDistrusted()) {
      stream.end(ErrorCode.CORRUPT);
    } else if (streams.size() > limits.streamsMax()) {
      stream.end(ErrorCode.REQUEST_TOO_MANY_REQUESTS);
    } else if (!unstarted.isEmpty()) {
      startTasksFor(stream);
    }
    return stream;
  }

  @Override
  public void published(PublishedView view, List<Change> changes) {
    if (view.state().isPartial()) {
      return; // The next complete state has a gap before it, which is read from the store.
    }
    long through = view.state().revision();
    long before = latest;
    // Without watchers, or without a new revision, there is nothing to send. A later watcher begins
    // at this view or a newer one.
    if (watches.get() > 0 && through > before) {
      long bytes = changes.stream().mapToLong(Change::bytes).sum();
      if (mailbox.size() < limits.messagesMax() && memory.changes().tryAdd(bytes)) {
        long from = changes.isEmpty() ? through + 1 : changes.getFirst().revision().main();
        mailbox.add(new HubMessage.Published(from, through, changes, bytes));
      }
    }
    latest = through;
  }

  /** Returns the figures for monitoring. */
  public WatchStatistics statistics() {
    return new WatchStatistics(
        streams.size(),
        watches.get(),
        dispatcher.syncedCount(),
        eventsSent.sum(),
        waitingEvents.get(),
        memory.events().bytes());
  }

  /**
   * Ends every stream with {@link ErrorCode#STOPPED}. The hub's tasks end with their scope. Closing
   * twice is harmless.
   */
  @Override
  public void close() {
    closed = true;
    streams.forEach(stream -> stream.end(ErrorCode.STOPPED));
    // A failure may have cancelled the senders, and receivers must learn where they can continue.
    senders.finish();
  }

  /** Ends every stream, because the store of this member is wrong. Clients go to another member. */
  public void distrusted() {
    streams.forEach(stream -> stream.end(ErrorCode.CORRUPT));
  }

  /** Sets whether a stream that meets a damaged file ends in a way that lets its client resume. */
  public void expectRepair(boolean soon) {
    reasonAtDamage = soon ? ErrorCode.UNHEALTHY : ErrorCode.CORRUPT;
  }

  ErrorCode reasonAtDamage() {
    return reasonAtDamage;
  }

  // Methods for the other classes of this package.

  long position() {
    return dispatcher.position();
  }

  StoreState state() {
    return views.state();
  }

  PublishedViews views() {
    return views;
  }

  /** Returns users and roles, at least as new as every event that the hub has received. */
  AuthState auth() {
    return views.auth();
  }

  LongFunction<ResponseHeader> headers() {
    return headers;
  }

  WatchHubOptions options() {
    return options;
  }

  WatchMemory memory() {
    return memory;
  }

  /**
   * Returns the newest revision that was put into the mailbox, or dropped because the mailbox was
   * full.
   */
  long latest() {
    return latest;
  }

  BlockingQueue<HubMessage> mailbox() {
    return mailbox;
  }

  CatchUp catchUp() {
    return catchUp;
  }

  /**
   * Returns true if the queues have room for what a request adds to them. If not, {@link
   * #resumeRequests} wakes the stream that called this.
   */
  boolean takesRequests() {
    if (hasRoomForRequests()) {
      return true;
    }
    requestsWait = true;
    // There may be room since before the flag was set, which nothing would then notice.
    return hasRoomForRequests();
  }

  private boolean hasRoomForRequests() {
    return mailbox.size() < limits.messagesMax() && catchUp.size() < limits.laggingMax();
  }

  /** Wakes the streams that wait for room in the queues. Called after messages were taken. */
  void resumeRequests() {
    if (requestsWait && hasRoomForRequests()) {
      requestsWait = false;
      streams.forEach(BufferedStream::ready);
    }
  }

  void post(HubMessage message) {
    mailbox.add(message);
  }

  /** Posts a message that its sender repeats anyway, unless the queues are full. */
  void postIfRoom(HubMessage message) {
    if (hasRoomForRequests()) {
      post(message);
    }
  }

  void releaseMailbox(HubMessage.Published published) {
    memory.changes().add(-published.bytes());
  }

  Senders senders() {
    return senders;
  }

  void watchAdded() {
    watches.incrementAndGet();
  }

  void watchesRemoved(int count) {
    watches.addAndGet(-count);
  }

  /**
   * Forgets a stream.
   *
   * @param inHub false if the hub's thread has never heard of the stream
   */
  void streamClosed(BufferedStream stream, List<Watcher> gone, boolean inHub) {
    streams.remove(stream);
    if (inHub) {
      post(new HubMessage.StreamClosed(stream, gone));
    }
  }

  /** Changes the number of events that wait to be sent. */
  void addWaitingEvents(int change) {
    waitingEvents.addAndGet(change);
  }

  void eventsSent(int count) {
    eventsSent.add(count);
  }

  void addWaitingBytes(int bytes) {
    if (bytes != 0) {
      memory.events().add(bytes);
    }
  }

  boolean hasRoom(int bytes) {
    return memory.events().bytes() + bytes <= options.totalBytesMax()
        && memory.events().hasRoom(bytes);
  }
}

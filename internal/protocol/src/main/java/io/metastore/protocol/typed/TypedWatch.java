package io.metastore.protocol.typed;

import io.metastore.api.Keys;
import io.metastore.api.Watch;
import io.metastore.api.WatchEvent;
import io.metastore.api.WatchOptions;
import io.metastore.api.WatchOutcome;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.host.Callbacks;
import io.metastore.api.host.LastingLog;
import io.metastore.api.host.TaskErrors;
import io.metastore.api.recipe.KeysText;
import io.metastore.core.message.Event;
import io.metastore.core.message.WatchProgressRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.core.task.Failures;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Watch over a {@link WatchFeed}. Responses arrive on the stream's threads and wait in a bounded
 * queue. While the queue is full, this class is not ready, and the stream keeps further events.
 */
final class TypedWatch implements Watch {
  /**
   * Number of waiting events at which the stream must pause. The last response is taken as a whole,
   * so there may be more.
   */
  private static final int WAITING_MAX = 1000;

  /** Likewise for their size. */
  private static final long WAITING_BYTES_MAX = 4L << 20;

  private static final String ETCD = "etcdserver: ";

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  // Guarded by lock, like all mutable fields below.
  private final ArrayDeque<WatchEvent> waiting = new ArrayDeque<>();
  // Null until the watch has ended.
  private @Nullable WatchOutcome outcome;
  private long revision;
  // Revision up to which every event has arrived in the queue.
  private long received;
  // Size of the events that have arrived since the queue was empty.
  private long arrivedBytes;
  // True if the stream has found the queue full, and waits for a notice.
  private boolean paused;
  // True once the store has confirmed the watch.
  private boolean created;

  // Set by the reader. It runs without the lock.
  private volatile Runnable onActivity = () -> {};
  // True if that action has failed, and so runs again at any response.
  private volatile boolean unreported;

  private final Keys keys;
  private final boolean fromNow;
  private final boolean fragments;
  private final Consumer<TypedWatch> onEnd;
  private final WatchFeed stream;
  private final Consumer<Throwable> resumeAgain;
  private final Consumer<Throwable> actionFailed = this::noteFailedAction;

  private TypedWatch(
      StorePort port, WatchOptions options, boolean fragments, Consumer<TypedWatch> onEnd) {
    this.fragments = fragments;
    this.revision = Math.max(0, options.startRevision() - 1);
    this.received = revision;
    this.keys = options.keys();
    this.fromNow = options.startRevision() == 0;
    this.onEnd = onEnd;
    this.stream = port.watch(new Receiver());
    this.resumeAgain = failure -> stream.ready();
  }

  /**
   * Opens a watch.
   *
   * @param onEnd called once, when no more events will arrive
   */
  static TypedWatch open(
      StorePort port, WatchOptions options, boolean fragments, Consumer<TypedWatch> onEnd) {
    TypedWatch watch = new TypedWatch(port, options, fragments, onEnd);
    watch.stream.request(ToMessages.watch(options, fragments));
    return watch;
  }

  /**
   * Waits until a watch from now on has its first revision. Every write that begins later gets a
   * higher revision, even if the watch's member lags.
   *
   * @throws MetastoreException after the timeout or an interrupt; the watch is then closed
   */
  void awaitStart(Duration timeout) {
    try {
      if (fromNow && !await(timeout.toNanos(), () -> created || outcome != null)) {
        throw Failures.withCause(
            new UnavailableException(
                ErrorCode.TIMEOUT,
                "the watch has not begun in time" + stream.obstacle().map(": "::concat).orElse("")),
            stream.obstacleCause().orElse(null));
      }
    } catch (MetastoreException e) {
      close();
      throw e;
    }
  }

  @Override
  public boolean hasNext() {
    return awaitEvent(Long.MAX_VALUE);
  }

  @Override
  public WatchEvent next() {
    while (hasNext()) {
      Optional<WatchEvent> event = take();
      if (event.isPresent()) {
        return event.get();
      }
    }
    throw new NoSuchElementException("the watch has ended: " + outcome());
  }

  @Override
  public Optional<WatchEvent> poll(Duration timeout) {
    return awaitEvent(TimeUnit.NANOSECONDS.convert(timeout)) ? take() : Optional.empty();
  }

  /**
   * Waits until an event is available; returns false after the timeout, or if the watch has ended.
   */
  private boolean awaitEvent(long nanos) {
    return await(nanos, () -> !waiting.isEmpty());
  }

  /** Waits for a condition, or until the watch has ended. Returns the condition. */
  private boolean await(long nanos, BooleanSupplier condition) {
    try {
      lock.lockInterruptibly();
      try {
        long left = nanos;
        while (!condition.getAsBoolean() && outcome == null && left > 0) {
          left = changed.awaitNanos(left);
        }
        return condition.getAsBoolean();
      } finally {
        lock.unlock();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Failures.withCause(MetastoreException.of(ErrorCode.CANCELED), e);
    }
  }

  private Optional<WatchEvent> take() {
    boolean resume = false;
    Optional<WatchEvent> first;
    lock.lock();
    try {
      // The allocation comes first, so that a full heap loses no event.
      first = Optional.ofNullable(waiting.peek());
      if (first.isEmpty()) {
        return first;
      }
      WatchEvent event = waiting.remove();
      // A revision is complete when the last event of its last fragment is taken.
      if (waiting.isEmpty()) {
        resume = paused;
        paused = false;
        revision = received;
        arrivedBytes = 0;
      } else if (waiting.getFirst().revision() > event.revision()) {
        revision = event.revision();
      }
    } finally {
      lock.unlock();
    }
    if (resume) {
      try {
        stream.ready();
      } catch (OutOfMemoryError e) {
        TaskErrors.handle(e, resumeAgain);
      }
    }
    return first;
  }

  @Override
  public long revision() {
    lock.lock();
    try {
      return revision;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public long reconnections() {
    return stream.reconnections();
  }

  @Override
  public void onActivity(Runnable action) {
    onActivity = Objects.requireNonNull(action, "action");
    boolean happened;
    lock.lock();
    try {
      happened = !waiting.isEmpty() || outcome != null;
    } finally {
      lock.unlock();
    }
    if (happened || reconnections() > 0) {
      action.run();
    }
  }

  @Override
  public void requestProgress() {
    stream.request(
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build());
  }

  @Override
  public Optional<WatchOutcome> outcome() {
    lock.lock();
    try {
      return waiting.isEmpty() ? Optional.ofNullable(outcome) : Optional.empty();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    end(new WatchOutcome.Closed());
    lock.lock();
    try {
      waiting.clear();
    } finally {
      lock.unlock();
    }
    // Also if the watch has ended: its stream may still be open.
    stream.close();
  }

  private void end(WatchOutcome reason) {
    lock.lock();
    try {
      if (outcome != null) {
        return;
      }
      outcome = reason;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    onEnd.accept(this);
    reportActivity();
  }

  /** Runs the reader's action, whose failure would otherwise end all watches of the stream. */
  private void reportActivity() {
    unreported = false;
    Callbacks.run(onActivity, actionFailed);
  }

  private void noteFailedAction(Throwable failure) {
    unreported = true;
    LastingLog.of(Watch.class)
        .log(System.Logger.Level.WARNING, "the action of a watch has failed", failure);
  }

  /** Takes the whole response, or nothing of it if the heap is full. */
  private void receive(WatchResponse response) {
    List<WatchEvent> events = new ArrayList<>(response.getEventsCount());
    long bytes = 0;
    for (Event each : response.getEventsList()) {
      events.add(FromMessages.event(each));
      bytes += each.getSerializedSize();
    }
    lock.lock();
    try {
      if (outcome != null) {
        // The response was on its way when the watch was closed.
        return;
      }
      created |= response.getCreated();
      waiting.addAll(events);
      if (!events.isEmpty()) {
        // In older releases of etcd, progress may have overtaken these events.
        revision = Math.min(revision, events.getFirst().revision() - 1);
        received = Math.min(received, events.getFirst().revision() - 1);
      }
      arrivedBytes += bytes;
      if (!response.getFragment()) {
        received = Math.max(received, completeThrough(response));
      }
      if (waiting.isEmpty()) {
        revision = received;
      }
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the revision up to which a response makes the events complete. The lock must be held.
   */
  private long completeThrough(WatchResponse response) {
    int events = response.getEventsCount();
    if (events > 0) {
      return response.getEvents(events - 1).getKv().getModRevision();
    }
    if (response.getCreated()) {
      // A watch from now on begins after this revision. A stream that resumed repeats the message
      // with a later revision, which must not count.
      return fromNow && received == 0 ? response.getHeader().getRevision() : 0;
    }
    return response.getHeader().getRevision();
  }

  private WatchOutcome outcomeOf(WatchResponse response) {
    if (response.getCompactRevision() != 0) {
      return new WatchOutcome.Compacted(response.getCompactRevision());
    }
    String reason = response.getCancelReason();
    int text = reason.indexOf(ETCD);
    ErrorCode code = text < 0 ? ErrorCode.WATCH_CANCELED : ErrorCode.ofText(reason.substring(text));
    String details =
        code == ErrorCode.PERMISSION_DENIED ? " (a watch of " + KeysText.of(keys) + ")" : "";
    return new WatchOutcome.Failed(
        MetastoreException.of(code, (reason.isEmpty() ? code.text() : reason) + details));
  }

  /** Receiver of the stream's messages. The stream makes one call at a time. */
  private final class Receiver implements WatchSink {
    @Override
    public boolean isReady() {
      lock.lock();
      try {
        boolean ready =
            waiting.size() < WAITING_MAX && arrivedBytes < WAITING_BYTES_MAX && outcome == null;
        paused |= !ready;
        return ready;
      } finally {
        lock.unlock();
      }
    }

    @Override
    public boolean takesFragments() {
      return fragments;
    }

    @Override
    public void send(WatchResponse response) {
      if (response.getCanceled()) {
        TypedWatch.this.end(outcomeOf(response));
      } else {
        receive(response);
        if (unreported
            || response.getEventsCount() > 0
            || (response.getCreated() && reconnections() > 0)) {
          reportActivity();
        }
      }
    }

    @Override
    public void end(ErrorCode reason) {
      TypedWatch.this.end(new WatchOutcome.Failed(MetastoreException.of(reason)));
    }
  }
}

package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.Election;
import io.metastore.api.ElectionCandidate;
import io.metastore.api.KeyValue;
import io.metastore.api.Lease;
import io.metastore.api.RangeResult;
import io.metastore.api.Watch;
import io.metastore.api.WatchOptions;
import io.metastore.api.WatchOutcome;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.host.Arguments;
import java.time.Duration;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Election whose leader is at the front of a {@link ContenderQueue}. Thread-safe. */
final class QueuedElection extends Election {
  private final RecipeHost store;
  private final ContenderQueue queue;
  private final @Nullable Duration stopTimeout;

  QueuedElection(RecipeHost store, String name) {
    this(store, new ContenderQueue(store, name), null);
  }

  private QueuedElection(RecipeHost store, ContenderQueue queue, @Nullable Duration stopTimeout) {
    this.store = store;
    this.queue = queue;
    this.stopTimeout = stopTimeout;
  }

  private static final class Succession extends Leaders {
    private final RecipeHost store;
    private final ContenderQueue queue;
    // Written by the iterating thread. It checks closed after writing, and close() closes the watch
    // after setting closed, so one of the two closes a new watch.
    private volatile Watch watch;
    private volatile boolean closed;
    private @Nullable KeyValue last;
    private @Nullable KeyValue next;
    // True if the leader may have changed since it was last read.
    private boolean changed;
    private long reconnections;

    private Succession(RecipeHost store, ContenderQueue queue) {
      this.store = store;
      this.queue = queue;
      RangeResult now = queue.front();
      next = now.first().orElse(null);
      watch = watchFrom(now);
    }

    private Watch watchFrom(RangeResult seen) {
      return store.watch(WatchOptions.of(queue.allKeys()).from(seen.revision() + 1));
    }

    @Override
    public boolean hasNext() {
      while (next == null) {
        if (changed) {
          update(queue.front());
        } else if (watch.outcome().isPresent()) {
          if (!resume()) {
            return false;
          }
        } else if (watch.reconnections() != reconnections) {
          reconnections = watch.reconnections();
          changed = true;
        } else {
          changed = watch.poll(Background.CHECK_INTERVAL).isPresent();
        }
      }
      return true;
    }

    private void update(RangeResult now) {
      next = now.first().filter(leader -> !leader.equals(last)).orElse(null);
      changed = false;
    }

    /** Restarts the watch after the compacted history; returns false if it was closed. */
    private boolean resume() {
      return switch (watch.outcome().orElseThrow()) {
        case WatchOutcome.Closed closing -> false;
        case WatchOutcome.Failed(MetastoreException cause) -> throw cause.withCallerTrace();
        case WatchOutcome.Compacted compacted -> {
          RangeResult now = queue.front();
          watch.close();
          watch = watchFrom(now);
          reconnections = 0;
          if (closed) {
            watch.close();
          }
          update(now);
          yield true;
        }
      };
    }

    @Override
    public KeyValue next() {
      KeyValue leader = hasNext() ? next : null;
      if (leader == null) {
        throw new NoSuchElementException("the watch of the election has ended: " + watch.outcome());
      }
      last = leader;
      next = null;
      return leader;
    }

    @Override
    public void close() {
      closed = true;
      watch.close();
    }
  }

  @Override
  public Election withTtl(Duration ttl) {
    return new QueuedElection(store, queue.withTtl(ttl), stopTimeout);
  }

  @Override
  public Election withStopTimeout(Duration timeout) {
    if (!Arguments.present(timeout, "timeout").isPositive()) {
      throw new IllegalArgumentException("the stop timeout must be positive, but is " + timeout);
    }
    return new QueuedElection(store, queue, timeout);
  }

  @Override
  public ElectionCandidate join(String value, Consumer<Leadership> onElected, Runnable onDeposed) {
    return StandingCandidate.start(queue, stopTimeout, bytes(value), onElected, onDeposed);
  }

  @Override
  public Leadership campaign(String value) {
    return new WonLeadership(queue.awaitFront(bytes(value), Long.MAX_VALUE).orElseThrow());
  }

  @Override
  public Leadership campaign(Lease lease, String value) {
    return new WonLeadership(queue.awaitFront(lease, bytes(value), Long.MAX_VALUE).orElseThrow());
  }

  @Override
  public Optional<Leadership> tryCampaign(String value, Duration timeout) {
    return queue.awaitFront(bytes(value), Arguments.timeoutNanos(timeout)).map(WonLeadership::new);
  }

  @Override
  public Optional<Leadership> tryCampaign(Lease lease, String value, Duration timeout) {
    return queue
        .awaitFront(lease, bytes(value), Arguments.timeoutNanos(timeout))
        .map(WonLeadership::new);
  }

  @Override
  public Optional<KeyValue> leader() {
    return queue.front().first();
  }

  @Override
  public List<KeyValue> candidates() {
    return queue.contenders(store.range(queue.inOrder()));
  }

  @Override
  public Leaders observe() {
    return new Succession(store, queue);
  }

  private static Bytes bytes(String value) {
    return Bytes.of(Arguments.present(value, "value"));
  }
}

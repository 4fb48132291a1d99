package io.metastore.vertx;

import io.metastore.api.PrefixCache;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.api.host.Callbacks;
import io.metastore.api.host.LastingLog;
import io.vertx.core.spi.cluster.NodeListener;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The nodes of the cluster, as Vert.x on this node sees them. Thread-safe.
 *
 * <p>Each node computes for itself who takes over the verticles of a dead node. So all nodes must
 * see the same list during the same event, and the list advances only when the listener has
 * returned. A node that is cut off from the store sees no nodes: it has lost Vert.x's quorum.
 */
final class NodeView implements PrefixCache.Listener, AutoCloseable {
  private static final System.Logger LOG = LastingLog.of(NodeView.class);

  /** The listener calls the store, which may be electing a leader after the same failure. */
  private static final int ATTEMPTS_MAX = 3;

  /** Revision of the event that the listener on this thread is handling. */
  private static final ThreadLocal<Long> EVENT_REVISION = ThreadLocal.withInitial(() -> 0L);

  private final PrefixCache live;
  private final Supplier<NodeListener> listener;
  // A platform thread, because the listener blocks in a monitor during a whole failover.
  private final ExecutorService events =
      new ThreadPoolExecutor(
          1,
          1,
          0,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          Thread.ofPlatform().daemon().name("metastore-vertx-nodes").factory(),
          new ThreadPoolExecutor.DiscardPolicy());
  // Written by the thread of the events.
  private volatile List<String> nodes;
  // Guarded by the cache, which calls its listeners one at a time.
  private boolean inTouch = true;

  NodeView(PrefixCache live, Supplier<NodeListener> listener) {
    this.live = live;
    this.listener = listener;
    nodes = cached(live);
  }

  private static List<String> cached(PrefixCache live) {
    return live.entries(KeyLayout.NODES).stream()
        .map(entry -> entry.keyText().substring(KeyLayout.NODES.length()))
        .toList();
  }

  List<String> nodes() {
    return nodes;
  }

  /** Returns the revision of the event that this thread is handling; otherwise 0. */
  static long eventRevision() {
    return EVENT_REVISION.get();
  }

  @Override
  public void changed(PrefixCache.Change change) {
    // A listed change may have no events, and yet be newer than the list of the constructor.
    if (change.listed()
        || change.events().stream().anyMatch(e -> e.key().utf8().startsWith(KeyLayout.NODES))) {
      post(change.revision());
    }
  }

  @Override
  public void contactChanged(boolean now) {
    inTouch = now;
    post(live.revision());
  }

  private void post(long revision) {
    List<String> next = inTouch ? cached(live) : List.of();
    events.execute(() -> show(next, revision));
  }

  private void show(List<String> next, long revision) {
    Callbacks.ownThread(events::isShutdown);
    List<String> former = nodes;
    nodes = next;
    EVENT_REVISION.set(revision);
    former.stream().filter(id -> !next.contains(id)).forEach(id -> tell(to -> to.nodeLeft(id)));
    next.stream().filter(id -> !former.contains(id)).forEach(id -> tell(to -> to.nodeAdded(id)));
  }

  private void tell(Consumer<NodeListener> event) {
    for (int attempt = 1; !events.isShutdown(); attempt++) {
      try {
        Callbacks.run(() -> event.accept(listener.get()));
        return;
      } catch (RuntimeException e) {
        boolean outage = e instanceof UnavailableException || e instanceof UnknownOutcomeException;
        if (!outage || attempt == ATTEMPTS_MAX) {
          LOG.log(Level.WARNING, "Vert.x has not handled a change of the cluster's nodes", e);
          return;
        }
      }
    }
  }

  /** Begins no further event. A failover that is under way gets some seconds to finish. */
  @Override
  public void close() {
    StoreCalls.drain(events);
  }
}

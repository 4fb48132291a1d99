package io.metastore.vertx;

import io.metastore.api.Compare;
import io.metastore.api.Delete;
import io.metastore.api.InstanceRegistry;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.PrefixCache;
import io.metastore.api.Txn;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.host.LastingLog;
import io.vertx.core.Completable;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.spi.cluster.NodeListener;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;

/** The parts of a node from its join until it leaves. Thread-safe. */
final class JoinedNode implements AutoCloseable {
  private static final System.Logger LOG = LastingLog.of(JoinedNode.class);

  /** Synchronous map in which Vert.x keeps the verticles that fail over, by their nodes. */
  private static final String FAILOVER_MAP = "__vertx.haInfo";

  private final Metastore store;
  private final NodeKeys keys;
  private final InstanceRegistry.Registration registration;
  private final PrefixCache live;
  private final NodeView view;
  private final Subscriptions subscriptions;
  private final StoreCalls calls;
  private final ClusterLocks locks;
  private final LeaderWait leaderWait;
  private final Vertx vertx;
  private final FailoverMap failover;

  /** Joins, and blocks for that. After a failure, nothing is left running. */
  JoinedNode(
      Vertx vertx,
      Metastore whole,
      String id,
      Duration ttl,
      Supplier<NodeListener> nodeListener,
      Supplier<RegistrationListener> consumerListener) {
    store = whole.namespace(KeyLayout.ROOT);
    // The store outlives a cluster whose nodes were all killed. Their verticles must not return.
    store.txn(
        Txn.when(Compare.createRevision(Keys.prefix(KeyLayout.NODES)).equalTo(0L))
            .then(Delete.of(Keys.prefix(StoredMap.prefix(KeyLayout.SYNC_MAPS, FAILOVER_MAP)))));
    this.vertx = vertx;
    leaderWait = new LeaderWait(whole);
    keys = new NodeKeys(store);
    registration = register(store.registry(KeyLayout.NODES).withTtl(ttl), id, keys);
    try {
      live = store.cache(Keys.prefix(KeyLayout.LIVE), ttl);
    } catch (RuntimeException e) {
      registration.close();
      throw e;
    }
    keys.start();
    view = new NodeView(live, nodeListener);
    subscriptions = new Subscriptions(store, live, id, keys, consumerListener);
    live.addListener(subscriptions);
    live.addListener(view);
    calls = new StoreCalls(vertx);
    locks = new ClusterLocks(store, ttl, calls);
    // Vert.x takes an entry without a node for that of a dead node. So during an event, it must not
    // see the entries of nodes that have joined after the event.
    Map<String, String> entries =
        new ClusterSyncMap<>(
            new StoredMap<>(store, KeyLayout.SYNC_MAPS, FAILOVER_MAP), NodeView::eventRevision);
    failover = new FailoverMap(entries, vertx, id, store, keys);
  }

  /** A full store does not stop the start, because this node may bring the remedy. */
  private static InstanceRegistry.Registration register(
      InstanceRegistry nodes, String id, NodeKeys keys) {
    try {
      return nodes.register(id, "", keys::moveTo);
    } catch (MetastoreException e) {
      if (e.code() != ErrorCode.NO_SPACE) {
        throw e;
      }
      LOG.log(
          System.Logger.Level.WARNING,
          "the store is full: until it has space, no message or reply of another node reaches this one");
      return nodes.registerOrRetry(id, "", keys::moveTo);
    }
  }

  boolean hasFailed() {
    return store.failure().isPresent();
  }

  List<String> nodes() {
    return view.nodes();
  }

  Subscriptions subscriptions() {
    return subscriptions;
  }

  /**
   * Removes a consumer. While Vert.x closes without a leader, this soon fails, and the key goes
   * later.
   */
  void unsubscribe(String address, RegistrationInfo consumer, Completable<Void> done) {
    if (!(vertx instanceof VertxInternal whole && whole.closeFuture().isClosed())) {
      subscriptions.remove(address, consumer, done);
      return;
    }
    CountDownLatch answered = new CountDownLatch(1);
    Promise<Void> removal = Promise.promise();
    removal.future().onComplete(result -> answered.countDown()).onComplete(done);
    subscriptions.remove(
        address,
        consumer,
        (nothing, failure) -> {
          var _ = failure == null ? removal.tryComplete() : removal.tryFail(failure);
        });
    calls.start(
        () -> leaderWait.await(answered),
        (inTime, failure) -> {
          if (failure != null) {
            // The consumer has left together with the node.
            removal.tryComplete();
          } else if (!inTime) {
            removal.tryFail(
                new UnavailableException(
                    ErrorCode.NO_LEADER,
                    "the store has no leader, so the consumer is removed from it later"));
          }
        });
  }

  StoreCalls calls() {
    return calls;
  }

  ClusterLocks locks() {
    return locks;
  }

  <K, V> AsyncMap<K, V> asyncMap(String name) {
    return new ClusterAsyncMap<>(new StoredMap<>(store, KeyLayout.MAPS, name), calls, name);
  }

  // Vert.x has chosen the types of its own map.
  @SuppressWarnings("unchecked")
  <K, V> Map<K, V> syncMap(String name) {
    return name.equals(FAILOVER_MAP)
        ? (Map<K, V>) failover
        : new ClusterSyncMap<>(new StoredMap<>(store, KeyLayout.SYNC_MAPS, name), () -> 0);
  }

  Counter counter(String name) {
    return new ClusterCounter(
        store.counter(KeyLayout.COUNTERS + KeyLayout.escape(name)), calls, name);
  }

  /** Leaves, and blocks for that. If the store does not answer, the keys end by their TTL. */
  @Override
  public void close() {
    live.close();
    view.close();
    keys.close();
    locks.close();
    CountDownLatch left = new CountDownLatch(1);
    // A platform thread needs no carrier, for which the program's virtual threads compete.
    Thread leaving =
        Thread.ofPlatform().daemon().name("metastore-vertx-leave").start(() -> endLeases(left));
    try {
      if (!leaderWait.await(left)) {
        leaving.interrupt();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void endLeases(CountDownLatch done) {
    try (calls) {
      registration.close();
    } finally {
      done.countDown();
    }
  }
}

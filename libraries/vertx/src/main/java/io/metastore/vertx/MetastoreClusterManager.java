package io.metastore.vertx;

import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.RemoteSetup;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.api.host.LastingLog;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.NodeListener;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Cluster manager for Vert.x 5 that keeps nodes, consumers, maps, locks and counters in a store: an
 * embedded one, MetaStore's servers, or etcd. Its keys begin with {@code /vertx/}.
 *
 * <p>{@code Vertx.clusteredVertx} finds this class by itself. A program that has a store already
 * passes it:
 *
 * <pre>{@code
 * Vertx.builder().withClusterManager(new MetastoreClusterManager(store)).buildClustered();
 * }</pre>
 *
 * <p>Each Vert.x instance needs a manager of its own. Thread-safe. No method blocks; only the
 * synchronous maps do. Futures fail with the exceptions of {@link Metastore}.
 */
public final class MetastoreClusterManager implements ClusterManager {
  private static final System.Logger LOG = LastingLog.of(MetastoreClusterManager.class);
  private static final Duration JOIN_PAUSE = Duration.ofMillis(200);

  private final String nodeId = UUID.randomUUID().toString();
  private final @Nullable Metastore given;
  private final Duration givenTtl;
  // Held during a whole join or leave.
  private final ReentrantLock lifecycle = new ReentrantLock();
  // Written under lifecycle, like the next two fields.
  private volatile @Nullable JoinedNode node;
  private volatile @Nullable String peerHost;
  private volatile @Nullable Metastore inUse;
  // The store that this manager has opened and must close. The one in use may be a namespace of it.
  private volatile @Nullable Metastore owned;
  // The program sets these two before Vert.x starts.
  private volatile UnaryOperator<EmbeddedSetup> ofEmbedded = setup -> setup;
  private volatile UnaryOperator<RemoteSetup> ofRemote = setup -> setup;
  // Vert.x sets the remaining fields while it starts.
  private volatile @Nullable Vertx vertx;
  private volatile @Nullable NodeInfo nodeInfo;
  private volatile RegistrationListener consumerListener = new RegistrationListener() {};
  private volatile NodeListener nodeListener =
      new NodeListener() {
        @Override
        public void nodeAdded(String id) {}

        @Override
        public void nodeLeft(String id) {}
      };

  /**
   * Creates a manager that opens the store of the properties {@code vertx.metastore.*} when it
   * joins, and closes that store when it leaves.
   */
  public MetastoreClusterManager() {
    given = null;
    givenTtl = ClusterSettings.TTL;
  }

  /**
   * Creates a manager that uses the program's store, and reads no properties. The program closes
   * the store after Vert.x. Clusters that share a store each need a {@link Metastore#namespace}.
   */
  public MetastoreClusterManager(Metastore store) {
    this(store, ClusterSettings.TTL);
  }

  /**
   * Like {@link #MetastoreClusterManager(Metastore)}, with another TTL than 10 seconds.
   *
   * @param ttl time for which a dead node stays in the cluster and keeps its locks
   * @throws IllegalArgumentException if the TTL is less than a second
   */
  public MetastoreClusterManager(Metastore store, Duration ttl) {
    if (ttl.toSeconds() < 1) {
      throw new IllegalArgumentException("ttl must be at least a second: " + ttl);
    }
    given = Objects.requireNonNull(store, "store");
    givenTtl = ttl;
  }

  /**
   * Sets the function that adjusts the embedded store of the properties before it opens.
   *
   * @return this manager
   * @throws IllegalStateException if the manager was given a store, or Vert.x has started
   */
  public MetastoreClusterManager setEmbeddedCustomizer(UnaryOperator<EmbeddedSetup> customizer) {
    ofEmbedded = checked(customizer);
    return this;
  }

  /** Like {@link #setEmbeddedCustomizer}, for properties that name servers. */
  public MetastoreClusterManager setRemoteCustomizer(UnaryOperator<RemoteSetup> customizer) {
    ofRemote = checked(customizer);
    return this;
  }

  private <T> UnaryOperator<T> checked(UnaryOperator<T> customizer) {
    Objects.requireNonNull(customizer, "customizer");
    if (given != null || vertx != null) {
      throw new IllegalStateException(
          "a customizer must be set before Vert.x starts, on a manager that opens its own store");
    }
    return setup ->
        Objects.requireNonNull(customizer.apply(setup), "the customizer has returned null");
  }

  /**
   * Returns the store of this manager, within the namespace of the properties. Do not close it
   * while Vert.x runs. Its calls block, so use {@link Metastore#async} on an event loop.
   *
   * @throws IllegalStateException before the manager has joined its cluster, or after it has left
   */
  public Metastore store() {
    Metastore store = inUse;
    if (store == null) {
      throw new IllegalStateException("the cluster manager has a store only while Vert.x runs");
    }
    return store;
  }

  @Override
  public void init(Vertx instance) {
    if (vertx != null) {
      throw new IllegalStateException("each Vert.x instance needs a cluster manager of its own");
    }
    vertx = instance;
  }

  @Override
  public void join(Completable<Void> promise) {
    Vertx instance = Objects.requireNonNull(vertx, "init must be called before join");
    Context context = instance.getOrCreateContext();
    inBackground(
        () -> enter(instance),
        (nothing, failure) -> context.runOnContext(now -> promise.complete(null, failure)));
  }

  private void enter(Vertx instance) {
    if (node != null) {
      return;
    }
    if (given != null) {
      node = enter(instance, given, givenTtl, ClusterSettings.JOIN_TIMEOUT);
      inUse = given;
      return;
    }
    ClusterSettings settings = ClusterSettings.read();
    Duration ttl = settings.ttl();
    Duration timeout = settings.joinTimeout();
    ClusterSettings.Opened own = settings.open(ofEmbedded, ofRemote);
    Metastore store = own.store();
    try {
      peerHost = patiently(timeout, own::peerHost).orElse(null);
      node = enter(instance, store, ttl, timeout);
      inUse = store;
      owned = own.whole();
    } catch (RuntimeException | Error e) {
      own.whole().close();
      throw e;
    }
  }

  private JoinedNode enter(Vertx instance, Metastore store, Duration ttl, Duration timeout) {
    return patiently(
        timeout,
        () ->
            new JoinedNode(
                instance, store, nodeId, ttl, () -> nodeListener, () -> consumerListener));
  }

  /** Tries until the store answers: the first member of an embedded cluster waits for a second. */
  private static <T> T patiently(Duration timeout, Supplier<T> attempt) {
    long start = System.nanoTime();
    for (boolean first = true; ; first = false) {
      try {
        return attempt.get();
      } catch (UnavailableException | UnknownOutcomeException e) {
        if (System.nanoTime() - start > timeout.toNanos()) {
          throw e;
        }
        if (first) {
          LOG.log(Level.WARNING, "Vert.x waits for the store: {0}", e.getMessage());
        }
        LockSupport.parkNanos(JOIN_PAUSE.toNanos());
      }
    }
  }

  @Override
  public void leave(Completable<Void> promise) {
    // Not completed on a context: Vert.x may wait for the result on an event loop.
    inBackground(this::exit, promise);
  }

  private void exit() {
    JoinedNode leaving = node;
    Metastore store = owned;
    owned = null;
    node = null;
    inUse = null;
    try (store) {
      if (leaving != null) {
        leaving.close();
      }
    }
  }

  private void inBackground(Runnable step, Completable<Void> done) {
    // No daemon thread: main may have returned, and Vert.x starts its own threads only when needed.
    Thread.ofPlatform().daemon(false).name("metastore-vertx-node").start(() -> run(step, done));
  }

  private void run(Runnable step, Completable<Void> done) {
    Throwable failure = null;
    lifecycle.lock();
    try {
      step.run();
    } catch (RuntimeException | Error e) {
      failure = e;
    } finally {
      lifecycle.unlock();
    }
    done.complete(null, failure);
  }

  /** Runs an action that completes the promise, or fails the promise outside a cluster. */
  private void ifJoined(Completable<?> promise, Consumer<JoinedNode> action) {
    JoinedNode joined = node;
    if (joined == null) {
      promise.fail(StoreCalls.notJoined());
    } else {
      action.accept(joined);
    }
  }

  /** Returns true from the join until the node leaves, or its embedded store stops for good. */
  @Override
  public boolean isActive() {
    JoinedNode joined = node;
    return joined != null && !joined.hasFailed();
  }

  @Override
  public String getNodeId() {
    return nodeId;
  }

  @Override
  public List<String> getNodes() {
    JoinedNode joined = node;
    return joined == null ? List.of() : joined.nodes();
  }

  @Override
  public void nodeListener(NodeListener listener) {
    nodeListener = Objects.requireNonNull(listener, "listener");
  }

  /** Returns the host of an embedded member's peer URL, as the default for the event bus. */
  @Override
  public @Nullable String clusterHost() {
    return peerHost;
  }

  @Override
  public void setNodeInfo(NodeInfo info, Completable<Void> promise) {
    nodeInfo = info;
    ifJoined(promise, joined -> joined.subscriptions().publish(info, promise));
  }

  @Override
  public @Nullable NodeInfo getNodeInfo() {
    return nodeInfo;
  }

  @Override
  public void getNodeInfo(String id, Completable<NodeInfo> promise) {
    ifJoined(
        promise, joined -> joined.calls().start(() -> joined.subscriptions().info(id), promise));
  }

  @Override
  public void registrationListener(RegistrationListener listener) {
    consumerListener = Objects.requireNonNull(listener, "listener");
  }

  @Override
  public void addRegistration(String address, RegistrationInfo info, Completable<Void> promise) {
    ifJoined(promise, joined -> joined.subscriptions().add(address, info, promise));
  }

  @Override
  public void removeRegistration(String address, RegistrationInfo info, Completable<Void> promise) {
    JoinedNode joined = node;
    if (joined == null) {
      // The consumers have left together with the node.
      promise.succeed();
    } else {
      joined.unsubscribe(address, info, promise);
    }
  }

  @Override
  public void getRegistrations(String address, Completable<List<RegistrationInfo>> promise) {
    ifJoined(
        promise,
        joined -> joined.calls().start(() -> joined.subscriptions().consumers(address), promise));
  }

  @Override
  public <K, V> void getAsyncMap(String name, Completable<AsyncMap<K, V>> promise) {
    ifJoined(promise, joined -> promise.succeed(joined.asyncMap(name)));
  }

  @Override
  public <K, V> Map<K, V> getSyncMap(String name) {
    JoinedNode joined = node;
    if (joined == null) {
      throw StoreCalls.notJoined();
    }
    return joined.syncMap(name);
  }

  @Override
  public void getLockWithTimeout(String name, long timeoutMillis, Completable<Lock> promise) {
    ifJoined(promise, joined -> joined.locks().acquire(name, timeoutMillis, promise));
  }

  @Override
  public void getCounter(String name, Completable<Counter> promise) {
    ifJoined(promise, joined -> promise.succeed(joined.counter(name)));
  }
}

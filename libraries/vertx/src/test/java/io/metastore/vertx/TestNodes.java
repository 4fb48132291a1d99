package io.metastore.vertx;

import io.metastore.api.Metastore;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.spi.cluster.ClusterManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The Vert.x instances of one test, in a namespace of their own. Not thread-safe. */
final class TestNodes implements AutoCloseable {
  static final Duration LONG = Duration.ofMinutes(2);

  /** A clustered instance. */
  record Node(Vertx vertx, ClusterManager manager) {
    String id() {
      return manager.getNodeId();
    }

    /** Adds a consumer that answers with the id of this node, and waits for its registration. */
    void answer(String address) {
      await(vertx.eventBus().consumer(address, message -> message.reply(id())).completion());
    }

    /** Returns the id of the node that answers. */
    Object ask(String address) {
      return await(vertx.eventBus().request(address, "who?")).body();
    }
  }

  private final String namespace = "/" + UUID.randomUUID();
  private final List<Vertx> started = new ArrayList<>();

  /** Waits for a result. A failure is the cause of a {@code CompletionException}. */
  static <T extends @Nullable Object> T await(Future<T> future) {
    return future
        .toCompletionStage()
        .toCompletableFuture()
        .orTimeout(LONG.toSeconds(), TimeUnit.SECONDS)
        .join();
  }

  /** Returns the keys of these nodes, as {@link KeyLayout} names them. */
  Metastore keys(Metastore store) {
    return store.withTimeout(LONG).namespace(namespace + KeyLayout.ROOT);
  }

  Node start(Metastore store) {
    return start(store.withTimeout(LONG), LONG, new VertxOptions());
  }

  Node start(Metastore store, Duration ttl, VertxOptions options) {
    ClusterManager manager = new MetastoreClusterManager(store.namespace(namespace), ttl);
    options.getEventBusOptions().setHost("127.0.0.1");
    Vertx vertx = await(Vertx.builder().with(options).withClusterManager(manager).buildClustered());
    started.add(vertx);
    return new Node(vertx, manager);
  }

  @Override
  public void close() {
    await(Future.join(started.stream().map(Vertx::close).toList()));
  }
}

package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.MoreExecutors;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.PutResponse;
import io.metastore.support.TestThread;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * As many puts under way as the log can hold: each member always has hundreds of them, so that all
 * stages between a client and the engine are full when a fault happens. Each put has a key of its
 * own, which therefore shows whether it was applied, and how often. Not thread-safe.
 */
final class DeepLoad {
  private static final int UNDER_WAY = 400;
  private static final Executor LATER =
      CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS);

  private final ProcessCluster cluster;
  private final String prefix;
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean stopped;

  private DeepLoad(ProcessCluster cluster, String prefix) {
    this.cluster = cluster;
    this.prefix = prefix;
  }

  /** Starts to put through all members. */
  static DeepLoad start(ProcessCluster cluster, String prefix) {
    DeepLoad load = new DeepLoad(cluster, prefix);
    for (String member : cluster.names()) {
      load.threads.add(TestThread.start(() -> load.put(member)));
    }
    return load;
  }

  private void put(String member) {
    Semaphore room = new Semaphore(UNDER_WAY);
    for (int i = 0; !stopped; i++) {
      room.acquireUninterruptibly();
      String key = prefix + member + "-" + i;
      Futures.addCallback(
          cluster.client(member).put(key),
          new FutureCallback<>() {
            @Override
            public void onSuccess(PutResponse answer) {
              acknowledged.add(key);
              room.release();
            }

            @Override
            public void onFailure(Throwable failure) {
              // A member that is down refuses at once. This loop must leave the processor to
              // others.
              LATER.execute(room::release);
            }
          },
          MoreExecutors.directExecutor());
    }
    room.acquireUninterruptibly(UNDER_WAY);
  }

  /** Waits until a number of further puts are acknowledged. */
  void awaitAcknowledged(int more) throws Exception {
    int enough = acknowledged.size() + more;
    cluster.await("acknowledged puts", () -> acknowledged.size() >= enough);
  }

  /**
   * Stops, and checks that each acknowledged put was applied, and that no put was applied twice.
   */
  void end() throws Exception {
    stopped = true;
    for (Thread thread : threads) {
      thread.join();
    }
    for (String member : cluster.names()) {
      Map<String, Long> versions = new HashMap<>();
      for (KeyValue found : cluster.client(member).withPrefix(prefix)) {
        versions.put(found.getKey().toStringUtf8(), found.getVersion());
      }
      acknowledged.forEach(
          key -> assertEquals(1L, versions.get(key), () -> key + " at " + member + " is lost"));
      versions.forEach((key, version) -> assertEquals(1L, version, () -> key + " came twice"));
    }
    System.out.println(prefix + ": " + acknowledged.size() + " acknowledged puts");
  }
}

package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.error.MetastoreException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Test of a connection that is closed while other threads use it. */
@Timeout(300)
@Tag("long")
final class CloseTest {
  private static final int ROUNDS = 200;

  /** Repeats a use of a store until it fails; returns the failure. */
  private static Throwable failure(Runnable use, CountDownLatch begun) {
    while (true) {
      try {
        use.run();
      } catch (Throwable e) {
        return e;
      } finally {
        begun.countDown();
      }
    }
  }

  @Test
  void callsDuringCloseFailWithMetastoreException() throws Exception {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (Metastore server = Metastore.inMemory().servingClients(any).open();
        ExecutorService users = Executors.newCachedThreadPool()) {
      for (int round = 0; round < ROUNDS; round++) {
        Metastore store = Metastore.remote(server.endpoints().getFirst().toString()).connect();
        List<Runnable> uses =
            List.of(
                () -> store.put("a", "b"),
                () -> store.watch(Keys.all()).close(),
                () -> store.watch(Keys.all()).close());
        CountDownLatch begun = new CountDownLatch(uses.size());
        List<Future<Throwable>> failures = new ArrayList<>();
        for (Runnable use : uses) {
          failures.add(users.submit(() -> failure(use, begun)));
        }
        begun.await();
        store.close();
        for (Future<Throwable> failure : failures) {
          assertInstanceOf(MetastoreException.class, failure.get());
        }
      }
    }
  }
}

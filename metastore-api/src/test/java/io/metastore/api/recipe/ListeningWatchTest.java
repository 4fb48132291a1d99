package io.metastore.api.recipe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Keys;
import io.metastore.api.ListeningWatch;
import io.metastore.api.Watch;
import io.metastore.api.WatchEvent;
import io.metastore.api.WatchListener;
import io.metastore.api.WatchOptions;
import io.metastore.api.WatchOutcome;
import java.time.Duration;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Test of the life of a listener's thread. */
@Timeout(120)
final class ListeningWatchTest {
  /** Watch without events, whose polls take no time. */
  private static final class QuietWatch implements Watch {
    private volatile Runnable action = () -> {};
    private volatile long reconnections;
    private volatile boolean closed;

    @Override
    public void onActivity(Runnable next) {
      action = next;
    }

    @Override
    public void requestProgress() {}

    @Override
    public boolean hasNext() {
      return false;
    }

    @Override
    public WatchEvent next() {
      throw new NoSuchElementException();
    }

    @Override
    public Optional<WatchEvent> poll(Duration timeout) {
      return Optional.empty();
    }

    @Override
    public long revision() {
      return 1;
    }

    @Override
    public long reconnections() {
      return reconnections;
    }

    @Override
    public Optional<WatchOutcome> outcome() {
      return closed ? Optional.of(new WatchOutcome.Closed()) : Optional.empty();
    }

    @Override
    public void close() {
      closed = true;
      action.run();
    }
  }

  @Test
  void threadEndsWhileTheWatchIsQuietAndNoCallIsLost() throws InterruptedException {
    QuietWatch quiet = new QuietWatch();
    BlockingQueue<Thread> callers = new LinkedBlockingQueue<>();
    ThreadLocal<String> tenant = new InheritableThreadLocal<>();
    Set<String> tenants = ConcurrentHashMap.newKeySet();
    tenant.set("creator");
    WatchListener listener =
        new WatchListener() {
          @Override
          public void changed(WatchEvent event) {}

          @Override
          public void reconnected() {
            tenants.add(String.valueOf(tenant.get()));
            callers.add(Thread.currentThread());
          }
        };
    ListeningWatch watch =
        WatchDelivery.start(options -> quiet, WatchOptions.of(Keys.all()), listener);
    tenant.set("waker");
    for (int i = 1; i <= 100; i++) {
      quiet.reconnections = i;
      quiet.action.run();
      Thread caller = callers.take();
      // In the other rounds, the next activity races with the end of the thread.
      if (i % 10 == 0) {
        caller.join();
      }
    }
    watch.close();
    assertTrue(watch.awaitEnd(Duration.ofMinutes(1)));
    assertEquals(0, callers.size());
    assertEquals(Set.of("creator"), tenants);
  }
}

package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.support.TestThread;
import io.metastore.support.history.Action;
import io.metastore.testkit.Await;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Puts of new keys with random values, and the record of those that were acknowledged. */
final class PowerLoad {
  private static final int PAUSE_MILLIS_MAX = 80;
  private static final int SMALL_BYTES_MAX = 2000;

  /** More than the log usually preallocates, so that some entries extend their file. */
  private static final int LARGE_BYTES_MAX = 400_000;

  private final Random random;
  private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
  private final List<Thread> writers = new ArrayList<>();
  private final CountDownLatch stop = new CountDownLatch(1);

  /** Creates a load without writers. It belongs to the calling thread. */
  PowerLoad(Random random) {
    this.random = random;
  }

  /** Returns a text that hardly compresses. */
  static String value(Random random, int length) {
    byte[] bytes = new byte[length * 3 / 4 + 1];
    random.nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  /** Puts a new key, until that is acknowledged. */
  void put(MemberClient client, String key, int length) {
    String value = value(random, length);
    Await.until("the put of " + key, () -> tryPut(client, key, value));
  }

  private boolean tryPut(MemberClient client, String key, String value) {
    boolean done = client.run(key, new Action.Put(value)).isAcknowledged();
    if (done) {
      acknowledged.put(key, value);
    }
    return done;
  }

  /** Adds a writer, which goes on until {@link #stop}. */
  void start(MemberClient client) {
    String prefix = "writer-" + writers.size() + "/";
    Random own = new Random(random.nextLong());
    writers.add(TestThread.start(() -> write(client, prefix, own)));
  }

  private void write(MemberClient client, String prefix, Random own) {
    try {
      for (int i = 0; !stop.await(own.nextInt(PAUSE_MILLIS_MAX), TimeUnit.MILLISECONDS); i++) {
        int length = own.nextInt(own.nextInt(30) == 0 ? LARGE_BYTES_MAX : SMALL_BYTES_MAX);
        tryPut(client, prefix + i, value(own, length));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Ends the writers. */
  void stop() {
    stop.countDown();
    Await.until("the writers end", () -> writers.stream().noneMatch(Thread::isAlive));
  }

  /** Returns the number of acknowledged puts. */
  int count() {
    return acknowledged.size();
  }

  /** Checks that a member has each acknowledged put. */
  void check(MemberClient client) {
    acknowledged.forEach(
        (key, value) ->
            assertTrue(
                Await.answer("the get of " + key, () -> client.value(key))
                    .equals(Optional.of(value)),
                "the acknowledged put of " + key + " is lost"));
  }
}

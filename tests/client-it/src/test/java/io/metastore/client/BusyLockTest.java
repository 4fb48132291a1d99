package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Delete;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Lock;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.Range;
import io.metastore.api.Txn;
import io.metastore.api.TxnResult;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.testkit.Await;
import io.metastore.testkit.storage.Seed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Random test of the write that releases a lock for one thread and joins its queue for another. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class BusyLockTest {
  private static final int THREADS = 8;
  private static final int SHARED_WRITES = 100;
  private static final Range QUEUE =
      Range.of(Keys.prefix("/l/")).ascending(Range.SortBy.CREATE_REVISION);

  private enum SharedWriteFate {
    ANSWERED,
    REFUSED,
    REQUEST_LATE,
    ANSWER_LOST
  }

  @RegisterExtension static final SharedStore SHARED = new SharedStore();

  private final Metastore real = SHARED.store();
  private final Random random = new Random(Seed.of("BusyLockTest"));
  private final Set<SharedWriteFate> fates = ConcurrentHashMap.newKeySet();
  private final Queue<Txn> late = new ConcurrentLinkedQueue<>();
  private final AtomicInteger sharedWrites = new AtomicInteger();
  private final AtomicLong lastToken = new AtomicLong();
  private volatile boolean stopped;

  @Test
  void holderIsTheFirstOfTheQueueWhateverHappensToSharedWrites() throws Exception {
    ScriptedStore script = new ScriptedStore(real);
    script.replaceAll(BusyLockTest::releasesAndJoins, this::writeWithFaults);
    Metastore store = script.host();
    List<Future<?>> threads = new ArrayList<>();
    for (int i = 0; i < THREADS; i++) {
      // The first thread has other names for the same keys.
      Lock lock = i == 0 ? store.namespace("/").lock("l") : store.lock("/l");
      FutureTask<?> task = new FutureTask<>(() -> contend(lock), true);
      Thread.ofPlatform().daemon().start(task);
      threads.add(task);
    }
    try {
      Await.until("shared writes", () -> hasSeenEnough() || stopped);
    } finally {
      stopped = true;
    }
    for (Future<?> thread : threads) {
      thread.get();
    }
    Await.until("an empty store", () -> real.range(Range.of(Keys.all())).count() == 0);
    late.forEach(txn -> assertFalse(real.txn(txn).succeeded()));
  }

  private boolean hasSeenEnough() {
    return sharedWrites.get() >= SHARED_WRITES && fates.size() == SharedWriteFate.values().length;
  }

  private void contend(Lock lock) {
    try {
      while (!stopped) {
        try (Lock.Held held = lock.withTtl(Duration.ofMinutes(20)).acquire()) {
          KeyValue first = real.range(QUEUE).first().orElseThrow();
          assertEquals(first.createRevision(), held.fencingToken());
          assertTrue(lastToken.getAndSet(held.fencingToken()) < held.fencingToken());
        }
      }
    } finally {
      stopped = true;
    }
  }

  private static boolean releasesAndJoins(Txn txn) {
    return txn.success().stream().anyMatch(Delete.class::isInstance)
        && txn.success().stream().anyMatch(Put.class::isInstance);
  }

  private TxnResult writeWithFaults(Txn txn) {
    SharedWriteFate[] all = SharedWriteFate.values();
    SharedWriteFate fate = all[random.nextInt(all.length)];
    fates.add(fate);
    sharedWrites.incrementAndGet();
    return switch (fate) {
      case ANSWERED -> real.txn(txn);
      case REFUSED -> throw MetastoreException.of(ErrorCode.LEASE_NOT_FOUND);
      case REQUEST_LATE -> {
        late.add(txn);
        throw MetastoreException.of(ErrorCode.TIMEOUT);
      }
      case ANSWER_LOST -> {
        assertTrue(real.txn(txn).succeeded());
        throw MetastoreException.of(ErrorCode.TIMEOUT);
      }
    };
  }
}

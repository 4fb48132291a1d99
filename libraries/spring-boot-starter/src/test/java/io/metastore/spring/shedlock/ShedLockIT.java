package io.metastore.spring.shedlock;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Metastore;
import io.metastore.api.Txn;
import io.metastore.api.TxnResult;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.junit.TestMember;
import io.metastore.junit.TestStore;
import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aop.framework.ProxyFactory;

/** Providers of several instances. Most have a monotonic clock that only the test advances. */
@Tag("examples")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // by start()
final class ShedLockIT {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final String PREFIX = "/shedlock/";

  private TestStore ours;
  private Etcd etcd;
  private Metastore etcdClient;
  private Metastore server;

  /** Instance of a program that competes for one lock. */
  private record Instance(LockProvider provider, AtomicLong nanos, String name) {
    static Instance of(Metastore store, String name) {
      AtomicLong nanos = new AtomicLong();
      return new Instance(new MetastoreLockProvider(store, PREFIX, nanos::get), nanos, name);
    }

    Instance after(Duration time) {
      nanos.addAndGet(time.toNanos());
      return this;
    }

    Optional<SimpleLock> lock(Duration atLeast) {
      return provider.lock(configuration(name, HOUR, atLeast));
    }

    boolean isRefused() {
      return lock(ZERO).isEmpty();
    }
  }

  @BeforeAll
  void start(@TempDir Path folder) throws IOException {
    Installed.require(Etcd.EXECUTABLE, "etcd-server");
    etcd = Etcd.start(folder);
    ours = TestStore.open(1, "memory");
    server = ours.client().withTimeout(HOUR);
    etcdClient = Metastore.remote(etcd.endpoint()).connect().withTimeout(HOUR);
    Await.answer("etcd", () -> etcdClient.get("/"));
  }

  @AfterAll
  void stop() throws Exception {
    for (AutoCloseable part : new AutoCloseable[] {etcdClient, etcd, ours}) {
      if (part != null) {
        part.close();
      }
    }
  }

  Stream<Named<Metastore>> stores() {
    return Stream.of(
        Named.of("embedded", ours.members().getFirst().store().withTimeout(HOUR)),
        Named.of("server", server),
        Named.of("etcd", etcdClient));
  }

  private static String newName() {
    return UUID.randomUUID().toString();
  }

  /** The wall clock of the instance is wrong by decades. */
  private static LockConfiguration configuration(String name, Duration atMost, Duration atLeast) {
    return new LockConfiguration(Instant.EPOCH, name, atMost, atLeast);
  }

  /** Returns a store whose transactions go through a function. */
  private Metastore serverWith(Function<Txn, TxnResult> transactions) {
    ProxyFactory proxy = new ProxyFactory(server);
    proxy.setInterfaces(Metastore.class);
    proxy.addAdvice(
        (MethodInterceptor)
            call ->
                call.getArguments().length == 1 && call.getArguments()[0] instanceof Txn txn
                    ? transactions.apply(txn)
                    : call.proceed());
    return (Metastore) proxy.getProxy();
  }

  @ParameterizedTest(autoCloseArguments = false)
  @MethodSource("stores")
  void extensionKeepsTheLockAndUnlockLeavesNothing(Metastore store) {
    String name = newName();
    Instance holder = Instance.of(store, name);
    Instance other = Instance.of(store, name);
    List<Long> leases = store.leases();
    SimpleLock first = holder.lock(ZERO).orElseThrow();
    assertTrue(holder.isRefused());
    assertTrue(other.isRefused());

    assertTrue(other.after(ofMinutes(50)).isRefused());
    SimpleLock extended = first.extend(HOUR, ZERO).orElseThrow();
    assertThrows(IllegalStateException.class, first::unlock);
    assertTrue(other.after(ofMinutes(50)).isRefused());

    Thread.currentThread().interrupt();
    extended.unlock();
    assertTrue(Thread.interrupted());
    assertEquals(Optional.empty(), store.get(PREFIX + name));
    assertTrue(leases.containsAll(store.leases()), "a lease is left");
  }

  @ParameterizedTest(autoCloseArguments = false)
  @MethodSource("stores")
  void lockAtLeastForCountsFromTheAcquisition(Metastore store) {
    String name = newName();
    Instance holder = Instance.of(store, name);
    SimpleLock lock = holder.lock(ofMinutes(20)).orElseThrow();
    holder.after(ofMinutes(5));
    lock.unlock();
    Instance other = Instance.of(store, name);
    assertTrue(other.isRefused());
    assertTrue(other.after(ofMinutes(15).minusMillis(1)).isRefused());
    assertFalse(other.after(Duration.ofMillis(1)).isRefused());
  }

  @ParameterizedTest(autoCloseArguments = false)
  @MethodSource("stores")
  void expiredHolderNeitherReleasesNorExtendsTheNextLock(Metastore store) {
    List<Function<SimpleLock, Boolean>> attempts =
        List.of(
            lock -> lock.extend(HOUR, ZERO).isPresent(),
            lock -> {
              lock.unlock();
              return false;
            });
    for (Duration atLeast : List.of(ZERO, ofMinutes(1))) {
      for (Function<SimpleLock, Boolean> attempt : attempts) {
        String name = newName();
        // The clock of this holder stands still, so only the store can stop it.
        SimpleLock expired = Instance.of(store, name).lock(atLeast).orElseThrow();
        Instance next = Instance.of(store, name);
        assertTrue(next.isRefused());
        assertTrue(next.after(HOUR).isRefused());
        assertFalse(next.after(ofSeconds(1)).isRefused());
        var entry = store.get(PREFIX + name).orElseThrow();
        assertFalse(attempt.apply(expired));
        assertEquals(Optional.of(entry), store.get(PREFIX + name));
      }
    }
  }

  @Test
  void storeEndsTheLocksOfDeadHoldersButNotEarly() {
    String name = newName();
    Duration time = Duration.ofMillis(2900);
    long start = System.nanoTime();
    for (Metastore store : List.of(server, etcdClient)) {
      LockProvider holder = new MetastoreLockProvider(store);
      assertTrue(holder.lock(configuration(name + "-most", time, ZERO)).isPresent());
      holder.lock(configuration(name + "-least", HOUR, time)).orElseThrow().unlock();
    }
    Await.until(
        "the end of all four locks",
        () -> {
          long left =
              Stream.of(server, etcdClient)
                  .flatMap(
                      store ->
                          Stream.of("-most", "-least")
                              .flatMap(kind -> store.get(PREFIX + name + kind).stream()))
                  .count();
          assertTrue(left == 4 || System.nanoTime() - start >= time.toNanos(), "ended early");
          return left == 0;
        });
  }

  @Test
  void changeOfTheLeaderNeitherShortensNorRestartsALock() {
    try (TestStore cluster = TestStore.open(3, "memory")) {
      Metastore store = cluster.client();
      Instance holder = Instance.of(store, "job");
      Await.until(
          "a lock",
          () ->
              Await.answer(
                  "the store", () -> store.get(PREFIX + "job").isPresent() || !holder.isRefused()));
      Instance witness = Instance.of(store, "job");
      assertTrue(Await.answer("a refusal", witness::isRefused));
      long lease = Await.answer("a get", () -> store.get(PREFIX + "job")).orElseThrow().lease();
      // After a renewal, each leader begins the lease again, as etcd does with all leases.
      assertTrue(Await.answer("a renewal", () -> store.renewLease(lease)).isPresent());
      cluster.skipLeaseTime(ofMinutes(40));
      assertTrue(Await.answer("a refusal", witness.after(ofMinutes(40))::isRefused));

      Await.answer("a leader", () -> leader(cluster)).stop();
      Instance newcomer = Instance.of(store, "job");
      assertTrue(Await.answer("a refusal", newcomer::isRefused));
      cluster.skipLeaseTime(ofMinutes(20));
      assertTrue(Await.answer("a refusal", newcomer.after(ofMinutes(20))::isRefused));
      Duration remaining =
          Await.answer("the lease", () -> store.leaseStatus(lease)).orElseThrow().remaining();
      assertTrue(remaining.compareTo(ofMinutes(20)) > 0, "the lease began again: " + remaining);
      newcomer.after(ofSeconds(1));
      Await.until("the next holder", () -> !Await.answer("the store", newcomer::isRefused));
    }
  }

  private static TestMember leader(TestStore cluster) {
    return cluster.members().stream()
        .filter(
            member -> {
              var status = member.store().status();
              return status.member().id() == status.raft().leaderId();
            })
        .findFirst()
        .orElseThrow();
  }

  @Test
  void lostAnswerGivesTheLockToItsWriterOnly() {
    String name = newName();
    AtomicBoolean lose = new AtomicBoolean(true);
    Metastore lossy =
        serverWith(
            txn -> {
              TxnResult result = server.txn(txn);
              if (lose.getAndSet(false)) {
                throw MetastoreException.of(ErrorCode.TIMEOUT);
              }
              return result;
            });
    SimpleLock lock = Instance.of(lossy, name).lock(ZERO).orElseThrow();
    assertTrue(Instance.of(server, name).isRefused());
    lock.unlock();
    assertFalse(Instance.of(server, name).isRefused());
  }

  @Test
  void interruptedAcquisitionLeavesTheLockFree() {
    String name = newName();
    Metastore interrupted =
        serverWith(
            txn -> {
              assertTrue(server.txn(txn).succeeded());
              Thread.currentThread().interrupt();
              throw MetastoreException.of(ErrorCode.CANCELED);
            });
    assertThrows(LockException.class, Instance.of(interrupted, name)::isRefused);
    assertTrue(Thread.interrupted());
    assertFalse(Instance.of(server, name).isRefused());
  }

  @Test
  void delayedWriteNeitherRunsTheJobAgainNorBlocksTheLock() {
    String name = newName();
    List<Txn> delayed = new ArrayList<>();
    Metastore lossy =
        serverWith(
            txn -> {
              if (!delayed.isEmpty()) {
                return server.txn(txn);
              }
              delayed.add(txn);
              // Another instance runs the whole job while the write is under way.
              Instance.of(server, name).lock(ZERO).orElseThrow().unlock();
              throw MetastoreException.of(ErrorCode.TIMEOUT);
            });
    assertTrue(Instance.of(lossy, name).isRefused());
    assertThrows(RefusedException.class, () -> server.txn(delayed.getFirst()));
  }

  @Test
  void extensionWithAnUnknownOutcomeKeepsTheLockUntilItIsUnlocked() {
    String name = newName();
    AtomicBoolean lose = new AtomicBoolean();
    Metastore lossy =
        serverWith(
            txn -> {
              TxnResult result = server.txn(txn);
              if (lose.get()) {
                throw MetastoreException.of(ErrorCode.TIMEOUT);
              }
              return result;
            });
    SimpleLock lock = Instance.of(lossy, name).lock(ZERO).orElseThrow();
    lose.set(true);
    assertThrows(LockException.class, () -> lock.extend(HOUR, ZERO));
    assertTrue(Instance.of(server, name).isRefused());
    lock.unlock();
    assertFalse(Instance.of(server, name).isRefused());
  }

  @Test
  void slowAcquisitionLeavesTheJobAllOfItsTime() {
    String name = newName();
    AtomicLong nanos = new AtomicLong();
    Metastore slow =
        serverWith(
            txn -> {
              nanos.addAndGet(ofMinutes(10).toNanos());
              return server.txn(txn);
            });
    Instance holder =
        new Instance(new MetastoreLockProvider(slow, PREFIX, nanos::get), nanos, name);
    SimpleLock lock = holder.lock(ZERO).orElseThrow();
    assertTrue(holder.after(HOUR).isRefused());
    assertEquals(Optional.empty(), lock.extend(HOUR, ZERO), "the time is over by now");
  }

  @Test
  void foreignValueIsReportedAndKept() {
    String name = newName();
    server.put(PREFIX + name, "mine");
    LockException failure = assertThrows(LockException.class, Instance.of(server, name)::isRefused);
    assertTrue(String.valueOf(failure.getMessage()).contains(name), failure::getMessage);
    assertEquals("mine", server.get(PREFIX + name).orElseThrow().valueText());
  }

  @ParameterizedTest(autoCloseArguments = false)
  @MethodSource("stores")
  void competingInstancesNeverHoldTogether(Metastore store) throws Exception {
    String name = newName();
    AtomicInteger holders = new AtomicInteger();
    Callable<Void> competitor =
        () -> {
          Instance instance = Instance.of(store, name);
          for (int runs = 0; runs < 5; ) {
            Optional<SimpleLock> lock = instance.lock(ZERO);
            if (lock.isPresent()) {
              assertEquals(1, holders.incrementAndGet());
              SimpleLock extended = lock.get().extend(HOUR, ZERO).orElseThrow();
              assertEquals(0, holders.decrementAndGet());
              extended.unlock();
              runs++;
            }
          }
          return null;
        };
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Void> done : threads.invokeAll(List.of(competitor, competitor, competitor))) {
        done.get();
      }
    }
  }
}

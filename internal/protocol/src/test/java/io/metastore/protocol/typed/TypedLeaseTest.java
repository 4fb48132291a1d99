package io.metastore.protocol.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.message.LeaseGrantResponse;
import io.metastore.core.message.LeaseKeepAliveResponse;
import io.metastore.core.task.ScopeTimer;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.Call;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests of the times at which a lease is renewed. */
@Timeout(300)
final class TypedLeaseTest {
  private static final Duration TTL = Duration.ofHours(10);

  private record Renewal(Duration timeout, CompletableFuture<LeaseKeepAliveResponse> answer) {
    void grant(Duration ttl) {
      answer.complete(LeaseKeepAliveResponse.newBuilder().setTTL(ttl.toSeconds()).build());
    }
  }

  private final BlockingQueue<Renewal> renewals = new LinkedBlockingQueue<>();
  private final StorePort port =
      (StorePort)
          Proxy.newProxyInstance(
              StorePort.class.getClassLoader(),
              new Class<?>[] {StorePort.class},
              (proxy, method, arguments) -> {
                Renewal renewal = new Renewal((Duration) arguments[2], new CompletableFuture<>());
                renewals.add(renewal);
                return renewal.answer();
              });

  @Test
  void renewalIsDueAThirdOfTheTtlAfterTheRequestAndMayTakeTheTimeLeft() throws Exception {
    try (TypedMetastore store =
            new TypedMetastore(port, TTL, List.of(), new CompletableFuture<>(), () -> {});
        TaskScope scope = TaskScope.open("test")) {
      // The answer to the grant took that long.
      long asked = System.nanoTime() - TTL.dividedBy(3).toNanos();
      TypedLease lease = new TypedLease(store, port, 7, TTL, asked);
      lease.keepAlive(new RenewalTimer(scope).started());
      assertEquals(5, renewals.take().timeout().toHours());
      assertTrue(lease.isAlive());
      scope.cancel();
      lease.awaitEnd();
    }
  }

  @Test
  void aLeaseWhoseGrantHasWaitedIsRenewedBeforeItsUse() {
    List<Object> calls = new CopyOnWriteArrayList<>();
    Thread caller = Thread.currentThread();
    InvocationHandler slowGrant =
        (proxy, method, arguments) -> {
          if (Thread.currentThread().equals(caller)) {
            calls.add(arguments[0]);
          }
          return arguments[0].equals(Call.LEASE_GRANT)
              ? new CompletableFuture<>()
                  .completeOnTimeout(
                      LeaseGrantResponse.newBuilder().setTTL(1).build(), 600, TimeUnit.MILLISECONDS)
              : CompletableFuture.completedFuture(
                  LeaseKeepAliveResponse.newBuilder().setTTL(1).build());
        };
    Class<?>[] types = {StorePort.class};
    var slow = (StorePort) Proxy.newProxyInstance(types[0].getClassLoader(), types, slowGrant);
    try (var store =
        new TypedMetastore(slow, TTL, List.of(), new CompletableFuture<>(), () -> {})) {
      var _ = store.lease(Duration.ofSeconds(1));
      assertTrue(calls.contains(Call.LEASE_KEEP_ALIVE), calls::toString);
    }
  }

  @Test
  @Tag("long")
  void slowRenewalIsJoinedByAnotherAndStillCounts() throws Exception {
    try (TypedMetastore store =
            new TypedMetastore(port, TTL, List.of(), new CompletableFuture<>(), () -> {});
        TaskScope scope = TaskScope.open("test")) {
      ScopeTimer timer = new RenewalTimer(scope).started();
      Duration ttl = Duration.ofSeconds(9);
      TypedLease lease =
          new TypedLease(store, port, 7, ttl, System.nanoTime() - ttl.dividedBy(3).toNanos());
      lease.keepAlive(timer);
      // From here on, no pause of the machine ends the lease.
      renewals.take().grant(TTL);
      Renewal slow = renewals.take();
      var _ = renewals.take();
      assertTrue(lease.isAlive());
      slow.grant(Duration.ZERO);
      assertFalse(lease.isAlive());
    }
  }
}

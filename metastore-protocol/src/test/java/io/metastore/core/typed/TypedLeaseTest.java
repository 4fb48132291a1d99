package io.metastore.core.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests of the times at which a lease is renewed. */
@Timeout(300)
final class TypedLeaseTest {
  private static final Duration TTL = Duration.ofHours(10);

  @Test
  void renewalIsDueAThirdOfTheTtlAfterTheRequestAndLeavesTimeForAnother() {
    List<Duration> timeouts = new ArrayList<>();
    StorePort port =
        (StorePort)
            Proxy.newProxyInstance(
                StorePort.class.getClassLoader(),
                new Class<?>[] {StorePort.class},
                (proxy, method, arguments) -> {
                  timeouts.add((Duration) arguments[1]);
                  Thread.currentThread().interrupt();
                  return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.TIMEOUT));
                });
    try (TypedMetastore store =
        new TypedMetastore(port, TTL, List.of(), new CompletableFuture<>(), () -> {})) {
      // The answer to the grant took that long.
      long asked = System.nanoTime() - TTL.dividedBy(3).toNanos();
      TypedLease lease = new TypedLease(store, port, 7, TTL, asked);
      assertThrows(InterruptedException.class, lease::renew);
      assertEquals(List.of(TTL.dividedBy(3)), timeouts);
      assertTrue(lease.isAlive());
    }
  }
}

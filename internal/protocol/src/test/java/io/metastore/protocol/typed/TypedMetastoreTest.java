package io.metastore.protocol.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Keys;
import io.metastore.api.Lease;
import io.metastore.api.WatchOptions;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.storage.StorageException;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseGrantResponse;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.LeaseKeepAliveResponse;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.LeaseRevokeResponse;
import io.metastore.core.message.WatchRequest;
import io.metastore.protocol.Call;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests of the typed store with prepared responses. */
final class TypedMetastoreTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final long SOON_SECONDS = 60;

  /**
   * Long enough that a lease outlives a pause of this machine, and its first renewal comes soon.
   */
  private static final long TTL_SECONDS = 12;

  private final CompletableFuture<Void> stopped = new CompletableFuture<>();
  private final AtomicInteger renewals = new AtomicInteger();
  private final CountDownLatch renewedAgain = new CountDownLatch(2);
  private final Queue<ErrorCode> revocationFailures = new ConcurrentLinkedQueue<>();
  private final BlockingQueue<Long> revoked = new LinkedBlockingQueue<>();

  private StorePort calls() {
    return (StorePort)
        Proxy.newProxyInstance(
            StorePort.class.getClassLoader(),
            new Class<?>[] {StorePort.class},
            (proxy, method, arguments) ->
                switch (arguments[0] instanceof Call ? arguments[1] : arguments[0]) {
                  case LeaseGrantRequest grant ->
                      CompletableFuture.completedFuture(
                          LeaseGrantResponse.newBuilder()
                              .setID(renewals.get() + 7)
                              .setTTL(TTL_SECONDS)
                              .build());
                  case LeaseKeepAliveRequest renewal -> renewal();
                  case WatchSink sink -> new StuckStream();
                  case LeaseRevokeRequest revoke -> revocation(revoke);
                  default -> throw new UnsupportedOperationException(method.getName());
                });
  }

  /** Stream that fails when it is closed. */
  private static final class StuckStream implements WatchFeed {
    @Override
    public void request(WatchRequest request) {}

    @Override
    public void ready() {}

    @Override
    public void close() {
      throw new IllegalStateException("a watch does not close");
    }
  }

  /**
   * Returns the response to a renewal. The first one is a failed future, the second one an
   * exception.
   */
  private CompletableFuture<LeaseKeepAliveResponse> renewal() {
    int number = renewals.incrementAndGet();
    if (number == 1) {
      return CompletableFuture.failedFuture(new IllegalStateException("1 is not 2"));
    }
    if (number == 2) {
      throw new IllegalStateException("2 is not 1");
    }
    renewedAgain.countDown();
    return CompletableFuture.completedFuture(
        LeaseKeepAliveResponse.newBuilder().setID(7).setTTL(TTL_SECONDS).build());
  }

  private CompletableFuture<LeaseRevokeResponse> revocation(LeaseRevokeRequest request) {
    ErrorCode failure = revocationFailures.poll();
    if (failure != null) {
      return CompletableFuture.failedFuture(MetastoreException.of(failure));
    }
    revoked.add(request.getID());
    return CompletableFuture.completedFuture(LeaseRevokeResponse.getDefaultInstance());
  }

  private TypedMetastore store(Runnable closer) {
    return new TypedMetastore(calls(), TIMEOUT, List.of(), stopped, closer);
  }

  @Test
  void storeThatFailedReportsTheFailureAndRefusesCalls() throws Exception {
    try (TypedMetastore store = store(() -> {})) {
      assertEquals(Optional.empty(), store.failure());
      StorageException cause = new StorageException("the disk is gone");
      stopped.completeExceptionally(cause);
      store.awaitEnd();
      assertEquals(Optional.of(cause), store.failure());
      RefusedException refused = assertThrows(RefusedException.class, () -> store.get("a"));
      assertEquals(ErrorCode.STOPPED, refused.code());
      assertTrue(String.valueOf(refused.getMessage()).contains("the disk is gone"));
    }
  }

  @Test
  void closeContinuesAfterAFailedStep() throws Exception {
    AtomicInteger closes = new AtomicInteger();
    TypedMetastore store =
        store(
            () -> {
              closes.incrementAndGet();
              throw new IllegalStateException("the node does not close");
            });
    store.watch(WatchOptions.of(Keys.one("a")).from(1));
    store.watch(WatchOptions.of(Keys.one("b")).from(1));
    IllegalStateException failure = assertThrows(IllegalStateException.class, store::close);
    assertEquals("a watch does not close", failure.getMessage());
    assertEquals(2, failure.getSuppressed().length);
    assertEquals(1, closes.get());
    store.close();
    store.awaitEnd();
    assertEquals(1, closes.get());
  }

  @Test
  @Tag("long")
  void unexpectedFailureOfARenewalEndsNoLease() throws Exception {
    TypedMetastore store = store(() -> {});
    try (Lease one = store.lease(TIMEOUT);
        Lease other = store.lease(TIMEOUT)) {
      assertTrue(
          renewedAgain.await(SOON_SECONDS, TimeUnit.SECONDS), "the lease is no longer renewed");
      assertTrue(one.isAlive() && other.isAlive());
      assertTrue(store.lease(TIMEOUT).isAlive());
    } finally {
      store.close();
    }
    assertFalse(renewals.get() < 4);
  }

  @Test
  void revocationOfAClosedLeaseIsRepeatedUnlessItIsRefused() throws Exception {
    try (TypedMetastore store = store(() -> {})) {
      revocationFailures.add(ErrorCode.PERMISSION_DENIED);
      new TypedLease(store, calls(), 1, TIMEOUT, System.nanoTime()).close();
      // A server that shuts down answers STOPPED, and another one may take over.
      revocationFailures.addAll(List.of(ErrorCode.STOPPED, ErrorCode.TIMEOUT));
      Lease lease = store.lease(TIMEOUT);
      lease.close();
      assertEquals(lease.id(), revoked.poll(SOON_SECONDS, TimeUnit.SECONDS));
    }
    assertEquals(List.of(), List.copyOf(revoked));
  }
}

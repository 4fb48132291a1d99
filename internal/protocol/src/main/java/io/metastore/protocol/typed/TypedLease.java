package io.metastore.protocol.typed;

import io.metastore.api.Lease;
import io.metastore.api.host.RenewedLease;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.task.ScopeTimer;
import io.metastore.protocol.Call;
import io.metastore.protocol.logging.LogLine;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lease that is renewed three times per TTL by the store's {@link RenewalTimer}.
 *
 * <p>It counts as ended when the store says so, or when nine tenths of the TTL have passed since
 * the last acknowledged renewal was <em>sent</em>. After the whole TTL another client may have what
 * the lease protected; the last tenth allows for clock drift and for the holder to stop. An ended
 * lease stays ended, even if a late renewal is acknowledged. Thread-safe.
 */
final class TypedLease implements Lease, RenewedLease {
  private static final Logger LOG = LoggerFactory.getLogger(TypedLease.class);

  private static final int RENEWALS_PER_TTL = 3;
  private static final int MARGINS_PER_TTL = 10;
  private static final Duration RETRY = Duration.ofMillis(250);

  private final TypedMetastore store;
  private final StorePort port;
  private final long id;
  private final Duration ttl;
  private final long asked;
  private final CountDownLatch ended = new CountDownLatch(1);
  private final AtomicBoolean closed = new AtomicBoolean();
  // In the time of System.nanoTime.
  private final AtomicLong deadline;
  // Completing it cancels the next renewal.
  private final AtomicReference<CompletableFuture<Void>> pause =
      new AtomicReference<>(new CompletableFuture<>());
  // Set by the first thread that finds the deadline passed.
  private volatile boolean expired;

  /**
   * Creates a lease that the store has granted.
   *
   * @param asked time at which the grant was requested, by {@link System#nanoTime()}
   */
  TypedLease(TypedMetastore store, StorePort port, long id, Duration ttl, long asked) {
    this.store = store;
    this.port = port;
    this.id = id;
    this.ttl = ttl;
    this.asked = asked;
    this.deadline = new AtomicLong(deadline(asked, ttl.toNanos()));
  }

  private static long deadline(long sent, long ttlNanos) {
    return sent + ttlNanos - ttlNanos / MARGINS_PER_TTL;
  }

  /** Renews the lease until it or the timer ends. Does not block. */
  void keepAlive(ScopeTimer timer) {
    var _ = renewAt(timer, asked + interval());
  }

  private long interval() {
    return ttl.toNanos() / RENEWALS_PER_TTL;
  }

  /** Plans the next renewal, in place of the planned one. */
  private CompletableFuture<Void> renewAt(ScopeTimer timer, long due) {
    CompletableFuture<Void> next = new CompletableFuture<>();
    CompletableFuture<Void> former = pause.getAndSet(next);
    Duration delay = Duration.ofNanos(Math.min(due - System.nanoTime(), left()));
    timer.runAfter(delay, next, () -> renewIfAlive(timer));
    former.complete(null);
    if (ended.getCount() == 0) {
      next.complete(null);
    }
    return next;
  }

  private void renewIfAlive(ScopeTimer timer) {
    if (timer.hasEnded()) {
      ended.countDown();
    } else if (isAlive()) {
      renew(timer);
    } else if (expired) {
      LogLine.warn(LOG)
          .addKeyValue("id", hex())
          .addKeyValue("because", "no renewal was answered in time for a TTL of " + ttl)
          .log("lease lost");
    }
  }

  private void renew(ScopeTimer timer) {
    long sent = System.nanoTime();
    Duration timeout = Duration.ofNanos(Math.max(1, left()));
    // The next renewal does not wait for a slow answer, which still counts when it arrives.
    CompletableFuture<Void> next = renewAt(timer, sent + interval());
    var _ =
        CompletableFuture.completedFuture(LeaseKeepAliveRequest.newBuilder().setID(id).build())
            .thenCompose(request -> port.call(Call.LEASE_KEEP_ALIVE, request, timeout))
            .thenAccept(renewed -> extend(sent, renewed.getTTL()))
            .whenComplete(
                (renewed, failure) -> {
                  if (failure != null && !next.isDone()) {
                    LogLine.debug(LOG)
                        .addKeyValue("id", hex())
                        .addKeyValue("because", failure.toString())
                        .log("lease not renewed");
                    var _ = renewAt(timer, sent + RETRY.toNanos());
                  }
                });
  }

  private void extend(long sent, long ttlSeconds) {
    if (ttlSeconds <= 0) {
      ended.countDown();
    } else if (isAlive()) {
      long next = deadline(sent, TimeUnit.SECONDS.toNanos(ttlSeconds));
      deadline.updateAndGet(former -> next - former > 0 ? next : former);
    }
  }

  private long left() {
    return deadline.get() - System.nanoTime();
  }

  private String hex() {
    return Long.toString(id, 16);
  }

  @Override
  public long id() {
    return id;
  }

  @Override
  public Duration ttl() {
    return ttl;
  }

  @Override
  public boolean isAlive() {
    if (ended.getCount() > 0 && left() <= 0) {
      expired = true;
      ended.countDown();
    }
    return ended.getCount() > 0;
  }

  @Override
  public void awaitEnd() throws InterruptedException {
    // By the caller's own clock: a renewal may be waiting for an answer.
    boolean over = false;
    while (!over) {
      over = ended.await(left(), TimeUnit.NANOSECONDS) || !isAlive();
    }
  }

  @Override
  public void stopRenewing() {
    ended.countDown();
    // Frees the entry of the timer, which may be hours away.
    pause.get().complete(null);
  }

  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    stopRenewing();
    store.revokeClosed(id);
  }
}

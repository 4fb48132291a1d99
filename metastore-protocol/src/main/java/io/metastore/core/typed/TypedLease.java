package io.metastore.core.typed;

import io.metastore.api.Lease;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.logging.LogLine;
import io.metastore.core.message.LeaseKeepAliveRequest;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lease that is renewed three times per TTL by a thread of its own.
 *
 * <p>It counts as ended when the store says so, or when nine tenths of the TTL have passed since
 * the last acknowledged renewal was <em>sent</em>. After the whole TTL another client may have what
 * the lease protected; the last tenth allows for clock drift and for the holder to stop. An ended
 * lease stays ended, even if a late renewal is acknowledged. Thread-safe.
 */
final class TypedLease implements Lease {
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
  // In the time of System.nanoTime; written by the renewing thread only.
  private volatile long deadline;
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
    this.deadline = deadline(asked, ttl.toNanos());
  }

  private static long deadline(long sent, long ttlNanos) {
    return sent + ttlNanos - ttlNanos / MARGINS_PER_TTL;
  }

  /** Renews the lease until it ends or the calling thread is interrupted. */
  void renew() throws InterruptedException {
    long interval = ttl.toNanos() / RENEWALS_PER_TTL;
    // From the time of sending, like the deadline: a slow answer must not delay the next renewal.
    long due = asked + interval;
    while (!ended.await(Math.min(due - System.nanoTime(), left()), TimeUnit.NANOSECONDS)) {
      if (isAlive()) {
        long sent = System.nanoTime();
        // One interval at most, so that a renewal without an answer leaves time for another.
        Duration timeout = Duration.ofNanos(Math.max(1, Math.min(left(), interval)));
        due = sent + (renewOnce(sent, timeout) ? interval : RETRY.toNanos());
      }
    }
    if (expired) {
      LogLine.warn(LOG)
          .addKeyValue("id", hex())
          .addKeyValue("because", "no renewal was answered in time for a TTL of " + ttl)
          .log("lease lost");
    }
  }

  private boolean renewOnce(long sent, Duration timeout) throws InterruptedException {
    try {
      long seconds =
          Responses.awaitRead(
                  port.leaseKeepAlive(
                      LeaseKeepAliveRequest.newBuilder().setID(id).build(), timeout),
                  timeout)
              .getTTL();
      if (seconds <= 0) {
        ended.countDown();
      } else if (isAlive()) {
        deadline = deadline(sent, TimeUnit.SECONDS.toNanos(seconds));
      }
      return true;
    } catch (RuntimeException e) {
      // Catches every failure: one that escaped would cancel the scope, and with it every lease of
      // the store.
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      LogLine.debug(LOG)
          .addKeyValue("id", hex())
          .addKeyValue("because", e.getMessage())
          .log("lease not renewed");
      return false;
    }
  }

  private long left() {
    return deadline - System.nanoTime();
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
    // By the caller's own clock: the renewing thread may be waiting for an answer.
    boolean over = false;
    while (!over) {
      over = ended.await(left(), TimeUnit.NANOSECONDS) || !isAlive();
    }
  }

  /** Stops the renewals. The lease ends by its TTL. */
  void stopRenewing() {
    ended.countDown();
  }

  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    ended.countDown();
    try {
      store.revokeLease(id);
    } catch (MetastoreException e) {
      if (e.code() != ErrorCode.STOPPED) {
        LogLine.info(LOG)
            .addKeyValue("id", hex())
            .addKeyValue("because", "revoke failed: " + e.getMessage())
            .log("lease ends by its TTL");
      }
    }
  }
}

package io.metastore.raft.simulation;

import com.google.protobuf.ByteString;
import io.metastore.core.lock.Locks;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.LockRequest;
import io.metastore.core.message.LockResponse;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * Client that takes a lock with a lease. It holds the lock for as long as the answers to its
 * renewals promise, and not one moment longer.
 */
final class LockHolder {
  private static final long TTL_NANOS = TimeUnit.SECONDS.toNanos(Member.TTL_SECONDS);
  private static final long LATE_NANOS = TTL_NANOS * 2 / 3;
  private static final int RENEWALS = 8;
  private static final ByteString LOCK = ByteString.copyFromUtf8("lock");

  private final Client client;
  private final Invariants invariants;
  private final Step step;
  private final SplittableRandom random;
  private final long lease;

  LockHolder(Client client, Invariants invariants, Step step, SplittableRandom random) {
    this.random = random;
    this.client = client;
    this.invariants = invariants;
    this.step = step;
    this.lease = 1000L + step.number();
  }

  void run() throws InterruptedException {
    try {
      long started = now();
      client.call(
          step.member(),
          store ->
              store.leaseGrant(
                  LeaseGrantRequest.newBuilder().setID(lease).setTTL(Member.TTL_SECONDS).build(),
                  Member.TIMEOUT),
          r -> r.getHeader());
      invariants.leasePromised(lease, started + TTL_NANOS);
      take();
      invariants.lockTaken(lease);
      renew();
      if (step.number() % 2 == 0) {
        invariants.lockGivenUp(lease);
        revoke();
      }
    } catch (Client.Failed ignored) {
      // The lease ends by itself.
    }
  }

  private static long now() {
    return Scheduler.current().now();
  }

  /** Waits for the lock, at most until the lease ends. */
  private void take() throws Client.Failed, InterruptedException {
    LockRequest request = LockRequest.newBuilder().setName(LOCK).setLease(lease).build();
    var _ =
        client.patientCall(
            step.member(),
            store -> new Locks(store, Hooks.member().timer, Member.TIMEOUT).lock(request),
            LockResponse::getHeader);
  }

  private void renew() throws Client.Failed, InterruptedException {
    for (int i = 0; i < step.number() % RENEWALS; i++) {
      // One renewal in five is late, and may meet the end of the lease.
      Scheduler.current()
          .pause(
              random.nextInt(5) == 0
                  ? TTL_NANOS + random.nextLong(LATE_NANOS)
                  : random.nextLong(TTL_NANOS / 3));
      long started = now();
      long ttl =
          client
              .call(
                  (step.member() + i) % Cluster.SIZE,
                  store ->
                      store.leaseKeepAlive(
                          LeaseKeepAliveRequest.newBuilder().setID(lease).build(), Member.TIMEOUT),
                  r -> r.getHeader())
              .getTTL();
      if (ttl == 0) {
        return;
      }
      invariants.leasePromised(lease, started + TTL_NANOS);
    }
  }

  private void revoke() throws Client.Failed, InterruptedException {
    client.call(
        step.member(),
        store ->
            store.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build(), Member.TIMEOUT),
        r -> r.getHeader());
  }
}

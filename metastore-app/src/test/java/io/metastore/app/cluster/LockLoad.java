package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.grpc.StatusRuntimeException;
import io.metastore.core.message.CampaignRequest;
import io.metastore.core.message.Event;
import io.metastore.core.message.LeaderKey;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.core.message.LockRequest;
import io.metastore.core.message.LockResponse;
import io.metastore.core.message.ProclaimRequest;
import io.metastore.core.message.ResignRequest;
import io.metastore.core.message.UnlockRequest;
import io.metastore.support.TestThread;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Clients of every member that contend for one lock, half of the time as candidates of an election
 * with its name, who wait in the same queue. Each has a lease, which it revokes after a failure, so
 * that a lost client does not block the others. Half of the time a client is impatient: it gives up
 * its first call after a moment, and repeats it at any member. Not thread-safe.
 */
final class LockLoad {
  /** Longer than a fault, so that no lease ends by itself. */
  private static final long LEASE_SECONDS = 300;

  private static final long HELD_MILLIS = 20;

  /**
   * Lock or leadership that a client received.
   *
   * @param revision revision at which the client had it
   */
  private record Grant(String key, long revision) {}

  private final String name;
  private final Random random;
  private final Queue<Grant> grants = new ConcurrentLinkedQueue<>();
  private final Queue<Grant> takenAway = new ConcurrentLinkedQueue<>();
  private final List<MemberClient> clients = new CopyOnWriteArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final CountDownLatch stop = new CountDownLatch(1);

  private LockLoad(String name, long seed) {
    this.random = new Random(seed);
    this.name = name;
  }

  /** Starts one client of each member. */
  static LockLoad start(
      ProcessCluster cluster, ClientLoad.Connections connections, String name, long seed) {
    LockLoad load = new LockLoad(name, seed);
    for (String member : cluster.withClients()) {
      MemberClient client = connections.client(cluster, member);
      load.clients.add(client);
      load.threads.add(TestThread.start(() -> load.contend(client, cluster.starts())));
    }
    return load;
  }

  private void contend(MemberClient client, MemberStarts starts) {
    try {
      while (!stop.await(random.nextLong(HELD_MILLIS), TimeUnit.MILLISECONDS)) {
        starts.giveWay();
        long lease = random.nextLong(1, Long.MAX_VALUE);
        try {
          var _ =
              client
                  .leases()
                  .leaseGrant(
                      LeaseGrantRequest.newBuilder().setID(lease).setTTL(LEASE_SECONDS).build());
          if (random.nextBoolean()) {
            callImpatiently(lease);
          }
          holdOnce(client, lease);
        } catch (StatusRuntimeException e) {
          // The member is down or has no leader.
        } finally {
          revoke(client, lease);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void callImpatiently(long lease) {
    try {
      var _ =
          clients
              .get(random.nextInt(clients.size()))
              .locks()
              .withDeadlineAfter(random.nextLong(1, HELD_MILLIS), TimeUnit.MILLISECONDS)
              .lock(
                  LockRequest.newBuilder()
                      .setName(MemberClient.bytes(name))
                      .setLease(lease)
                      .build());
    } catch (StatusRuntimeException e) {
      // The next call repeats this one.
    }
  }

  /** Keeps a lock for a moment, and checks that it is still there. Returns false at the stop. */
  private boolean keep(MemberClient client, long lease, Grant grant) throws InterruptedException {
    grants.add(grant);
    if (stop.await(HELD_MILLIS, TimeUnit.MILLISECONDS)) {
      return false;
    }
    var left =
        client
            .leases()
            .leaseTimeToLive(
                LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build());
    if (left.getTTL() > 0 && left.getKeysCount() == 0) {
      takenAway.add(grant);
    }
    return true;
  }

  private void holdOnce(MemberClient client, long lease) throws InterruptedException {
    if (random.nextBoolean()) {
      leadOnce(client, lease);
      return;
    }
    LockResponse lock =
        client
            .locks()
            .lock(
                LockRequest.newBuilder().setName(MemberClient.bytes(name)).setLease(lease).build());
    if (keep(
        client, lease, new Grant(lock.getKey().toStringUtf8(), lock.getHeader().getRevision()))) {
      var _ = client.locks().unlock(UnlockRequest.newBuilder().setKey(lock.getKey()).build());
    }
  }

  private void leadOnce(MemberClient client, long lease) throws InterruptedException {
    CampaignRequest campaign =
        CampaignRequest.newBuilder().setName(MemberClient.bytes(name)).setLease(lease).build();
    LeaderKey leader = client.elections().campaign(campaign).getLeader();
    // The header of the response to a campaign is from its begin, not from the victory.
    ProclaimRequest proclaim = ProclaimRequest.newBuilder().setLeader(leader).build();
    long revision = client.elections().proclaim(proclaim).getHeader().getRevision();
    if (keep(client, lease, new Grant(leader.getKey().toStringUtf8(), revision))) {
      var _ = client.elections().resign(ResignRequest.newBuilder().setLeader(leader).build());
    }
  }

  /** Revokes a lease, which may not exist. Tries again until the member answers. */
  private void revoke(MemberClient client, long lease) throws InterruptedException {
    boolean revoked = false;
    while (!revoked) {
      try {
        var _ = client.leases().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
        revoked = true;
      } catch (StatusRuntimeException e) {
        revoked = String.valueOf(e.getStatus().getDescription()).contains("lease not found");
        if (stop.await(HELD_MILLIS, TimeUnit.MILLISECONDS)) {
          return;
        }
      }
    }
  }

  /** Returns true if a client has received the lock. */
  boolean wasReceived() {
    return !grants.isEmpty();
  }

  /** Stops the clients. */
  void stop() throws InterruptedException {
    stop.countDown();
    for (Thread thread : threads) {
      thread.join();
    }
  }

  /**
   * Checks that each client received the lock when its key was the oldest, so that no two had it at
   * the same revision.
   *
   * @param events all events of the keys of the lock, in order
   */
  void check(List<Event> events) {
    assertFalse(grants.isEmpty(), "nobody received the lock");
    assertEquals(List.of(), List.copyOf(takenAway), "keys that were deleted under their holders");
    for (Grant grant : grants) {
      Set<String> places = new LinkedHashSet<>();
      for (Event event : events) {
        String key = event.getKv().getKey().toStringUtf8();
        if (event.getKv().getModRevision() > grant.revision() || !key.startsWith(name + "/")) {
          continue;
        }
        if (event.getType() == Event.EventType.DELETE) {
          places.remove(key);
        } else {
          places.add(key);
        }
      }
      if (places.isEmpty() || !places.iterator().next().equals(grant.key())) {
        throw new AssertionError(grant + " was not the first in " + places);
      }
    }
  }
}

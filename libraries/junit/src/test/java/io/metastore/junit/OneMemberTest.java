package io.metastore.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Keys;
import io.metastore.api.Lease;
import io.metastore.api.Lock;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.Watch;
import io.metastore.api.WatchOptions;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@MetastoreTest
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
class OneMemberTest {
  @Test
  void allClientsSeeTheSameStore(TestStore store, Metastore client) {
    Patient.put(client, "/seen", "1");
    try (Metastore other = Metastore.remote(store.endpoint()).connect()) {
      assertEquals("1", Patient.get(other, "/seen"));
    }
    assertEquals("1", Patient.get(store.members().getFirst().store(), "/seen"));
  }

  @Test
  void memberComesBackWithItsData(TestStore store, Metastore client) {
    Patient.put(client, "/kept", "1");
    store.members().getFirst().stop();
    assertFalse(store.members().getFirst().isRunning());
    store.members().getFirst().start();
    assertEquals("1", Patient.get(client, "/kept"));
  }

  @Test
  void leaseTimeCanBeSkipped(TestStore store, Metastore client) {
    // The client renews the lease after a third of its TTL, so not during this test.
    try (Lease lease = client.lease(Duration.ofHours(1))) {
      long revision = client.put(Put.of("/leased", "1").withLease(lease)).revision();
      store.skipLeaseTime(Duration.ofMinutes(59));
      assertTrue(client.leaseStatus(lease.id()).orElseThrow().remaining().toMinutes() < 2);
      store.skipLeaseTime(Duration.ofMinutes(2));
      try (Watch watch = client.watch(WatchOptions.of(Keys.one("/leased")).from(revision + 1))) {
        assertEquals("/leased", watch.next().key().utf8());
      }
      assertEquals(Optional.empty(), client.leaseStatus(lease.id()));
    }
  }

  @Test
  void restartKeepsTheAgeOfALeaseThatNobodyRenews(TestStore store, Metastore client) {
    TestMember member = store.members().getFirst();
    Duration ttl = Duration.ofHours(10);
    Duration age = Duration.ofHours(4);
    boolean kept = false;
    // A disk that stalls makes the member forget the skipped time, so there are several attempts.
    for (int attempt = 0; !kept && attempt < 10; attempt++) {
      Patient.put(client, "/ready", "1");
      long lease = client.grantLease(0, ttl);
      assertTrue(client.leaseStatus(lease).isPresent());
      store.skipLeaseTime(age);
      member.restart();
      Patient.put(client, "/ready", "2");
      kept = client.leaseStatus(lease).orElseThrow().remaining().toHours() <= 6;
    }
    assertTrue(kept);
  }

  @Test
  void skippedTimeDoesNotCountForALaterHolder(TestStore store, Metastore client) {
    Patient.put(client, "/ready", "1");
    Metastore patient = client.withTimeout(Duration.ofMinutes(2));
    Lock lock = patient.lock("/lock").withTtl(Duration.ofHours(10));
    lock.acquire().close();
    store.skipLeaseTime(Duration.ofHours(9));
    try (Lock.Held held = lock.acquire()) {
      long lease = patient.get(held.key()).orElseThrow().lease();
      assertTrue(patient.leaseStatus(lease).orElseThrow().remaining().toHours() >= 9);
    }
  }

  @Test
  void endlessTimeCanBeSkipped(TestStore store, Metastore client) {
    long lease = client.grantLease(0, Duration.ofDays(365));
    long revision = client.put(Put.of("/yearly", "1").withLease(lease)).revision();
    store.skipLeaseTime(ChronoUnit.FOREVER.getDuration());
    try (Watch watch = client.watch(WatchOptions.of(Keys.one("/yearly")).from(revision + 1))) {
      assertEquals("/yearly", watch.next().key().utf8());
    }
  }
}

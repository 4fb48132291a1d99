package io.metastore.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageOptions;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import io.metastore.store.rocksdb.ReadLatency.Probe;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class ReadLatencyTest {
  private static final long SLOW = 2_000_000;
  private static final long FAST = 10_000;

  private final ReadLatency latency = new ReadLatency();

  private void record(int times, Probe probe, long nanos) {
    for (int i = 0; i < times; i++) {
      latency.record(probe, nanos, 100);
    }
  }

  @Test
  void slowDiskIsNoticedWithinFiveTimedReadsAndForgottenWhenMissesAreFast() {
    record(1, Probe.NONE, SLOW);
    for (int i = 0; i < 4; i++) {
      record(1, latency.sample(() -> false), SLOW);
    }
    assertTrue(latency.isSlow());
    record(100, Probe.MISS, FAST);
    assertFalse(latency.isSlow());
  }

  @Test
  void rareMissesAmongHitsAreNoticed() {
    record(1, Probe.NONE, SLOW);
    for (int i = 0; i < 5; i++) {
      for (int hit = 0; hit < 100; hit++) {
        record(1, latency.sample(() -> true), FAST);
      }
      record(1, latency.sample(() -> false), SLOW);
    }
    assertTrue(latency.isSlow());
  }

  @Test
  void busyMachineAndLargeValuesAreNoSlowDisk() {
    for (int i = 0; i < 100; i++) {
      record(50, Probe.MISS, FAST);
      record(1, Probe.MISS, SLOW);
      record(10, Probe.HIT, SLOW);
      for (int large = 0; large < 10; large++) {
        latency.record(Probe.MISS, SLOW, 1 << 20);
      }
      assertFalse(latency.isSlow());
    }
  }

  /** As fast misses, the reads of hot values would hide a slow disk. */
  @ParameterizedTest
  @EnumSource(names = {"CURRENT", "VALUES"})
  void largeValueCountsAsCachedOnceItWasRead(Keyspace keyspace, @TempDir Path directory) {
    WriteBatch batch = new WriteBatch();
    for (int n = 0; n < 2; n++) {
      batch.put(keyspace, BlobStores.key(n), BlobStores.value(n, 5000));
    }
    try (StorageEngine engine = BlobStores.open(directory)) {
      engine.commit(batch);
      engine.flush();
      try (StorageView view = engine.view()) {
        assertTrue(view.get(keyspace, BlobStores.key(0)).isPresent());
        assertTrue(view.isCached(keyspace, BlobStores.key(0)));
        assertFalse(view.isCached(keyspace, BlobStores.key(1)));
      }
    }
  }

  @Test
  void keyInAFileIsCachedByAGetAndNotByAProbe(@TempDir Path directory) {
    byte[] key = {1};
    WriteBatch batch = new WriteBatch();
    batch.put(Keyspace.CURRENT, key, new byte[100]);
    try (StorageEngine engine = new RocksDbEngineProvider().open(StorageOptions.of(directory))) {
      engine.commit(batch);
      try (StorageView view = engine.view()) {
        assertTrue(view.isCached(Keyspace.CURRENT, key));
        engine.flush();
        assertFalse(view.isCached(Keyspace.CURRENT, key));
        assertFalse(view.isCached(Keyspace.CURRENT, key));
        assertTrue(view.isCached(Keyspace.CURRENT, new byte[] {2}));
        assertEquals(100, view.get(Keyspace.CURRENT, key).orElseThrow().length);
        assertTrue(view.isCached(Keyspace.CURRENT, key));
      }
    }
  }
}

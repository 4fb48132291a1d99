package io.metastore.raft.ratis.file;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.apache.ratis.server.raftlog.segmented.Preallocation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests of the rule for zeros, with the times that the test gives. */
final class PreallocationTest {
  private static final int KIB = 1024;

  private long now = -1000;
  private final Preallocation rule = new Preallocation(now);

  private void sync(int count, int kib, int waitedPercent) {
    for (int i = 0; i < count; i++) {
      now += 100;
      rule.synced((long) kib * KIB, now - waitedPercent, now);
    }
  }

  private long roomKib(int neededKib) {
    return rule.roomBytes((long) neededKib * KIB) / KIB;
  }

  @ParameterizedTest
  @CsvSource({"4, 10, 4", "4, 90, 4", "128, 40, 0", "128, 60, 1024", "300, 10, 0", "300, 90, 0"})
  void zerosFollowTheSizeOfTheSyncsAndTheWaitForThem(int kib, int waitedPercent, int room) {
    sync(20, kib, waitedPercent);
    assertEquals(room, roomKib(kib));
  }

  @Test
  void aNewSegmentGetsZerosOnlyForSmallEntries() {
    assertEquals(4, roomKib(4));
    assertEquals(0, roomKib(128));
  }

  @Test
  void aSmallSyncAmongLargeOnesBringsNoZeros() {
    sync(20, 300, 90);
    sync(1, 4, 90);
    assertEquals(0, roomKib(4));
  }

  @Test
  void zerosFollowAChangeOfTheLoad() {
    sync(1000, 128, 90);
    sync(20, 128, 10);
    assertEquals(0, roomKib(128));
    sync(20, 4, 10);
    assertEquals(4, roomKib(4));
  }
}

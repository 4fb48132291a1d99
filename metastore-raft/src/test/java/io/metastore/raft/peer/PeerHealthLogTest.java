package io.metastore.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.peer.PeerHealthLog.Observation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Log lines about the health of the other members, one for each change. */
class PeerHealthLogTest {
  private final List<Long> lost = new ArrayList<>();
  private final AtomicInteger missed = new AtomicInteger();
  private final AtomicLong nanos = new AtomicLong();
  private final PeerHealthLog log =
      new PeerHealthLog(
          "n1", Duration.ofSeconds(2), lost::add, missed::incrementAndGet, nanos::get);

  @Test
  void aLostLeaderIsLoggedOnce() {
    assertEquals(List.of(), log.changes(new Observation(0, Map.of())));
    assertEquals(List.of(), log.changes(new Observation(7, Map.of())));
    assertEquals(
        List.of("leader lost name=n1 leader=" + MemberIds.hex(7)),
        log.changes(new Observation(0, Map.of())));
    assertEquals(List.of(), log.changes(new Observation(0, Map.of())));
  }

  @Test
  void eachLastingLackOfALeaderIsReportedOnce() {
    observe(9, 0);
    assertEquals(0, missed.get());
    observe(30, 0);
    assertEquals(1, missed.get());
    observe(1, 7);
    observe(3, 0);
    assertEquals(1, missed.get());
    observe(30, 0);
    assertEquals(2, missed.get());
  }

  private void observe(int times, long leader) {
    for (int i = 0; i < times; i++) {
      log.changes(new Observation(leader, Map.of()));
    }
  }

  @Test
  void theBeginningAndTheEndOfAMembersSilenceAreReported() {
    String keys = " name=n1 member=" + MemberIds.hex(8);
    assertEquals(List.of(), log.changes(new Observation(7, Map.of(8L, 2000L, 9L, 10L))));
    assertEquals(List.of(), log.changes(new Observation(7, Map.of(8L, 2100L, 9L, 20L))));
    assertEquals(List.of(), log.changes(new Observation(7, Map.of(8L, 2600L))));
    assertEquals(
        List.of("member answers again" + keys), log.changes(new Observation(7, Map.of(8L, 3L))));
    assertEquals(List.of(8L), lost);
  }

  @Test
  void aLeaderThatWasPausedBlamesOnlyMembersThatStaySilent() {
    log.changes(new Observation(7, Map.of(8L, 10L, 9L, 10L)));
    nanos.addAndGet(Duration.ofSeconds(15).toNanos());
    log.changes(new Observation(7, Map.of(8L, 15_000L, 9L, 15_000L)));
    assertEquals(List.of(), lost);
    for (long millis = 15_500; millis <= 17_500; millis += 500) {
      nanos.addAndGet(Duration.ofMillis(500).toNanos());
      assertEquals(List.of(), log.changes(new Observation(7, Map.of(8L, 10L, 9L, millis))));
    }
    assertEquals(List.of(9L), lost);
  }

  @Test
  void aNewLeaderGivesTheOthersTimeToAnswer() {
    assertEquals(List.of(), log.changes(new Observation(7, Map.of(8L, 2200L, 9L, 4000L))));
    assertEquals(List.of(), log.changes(new Observation(7, Map.of(8L, 10L, 9L, 4000L))));
    assertEquals(List.of(), lost);
    assertEquals(List.of(), log.changes(new Observation(7, Map.of(8L, 510L, 9L, 4001L))));
    assertEquals(List.of(9L), lost);
  }

  @Test
  void aMemberThatNoLongerLeadsForgetsSilentMembers() {
    log.changes(new Observation(7, Map.of(8L, 5000L)));
    assertEquals(List.of(), log.changes(new Observation(9, Map.of())));
    assertEquals(List.of(), log.changes(new Observation(7, Map.of(8L, 1L))));
  }
}

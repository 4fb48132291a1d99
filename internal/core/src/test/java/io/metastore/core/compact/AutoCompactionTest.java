package io.metastore.core.compact;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.core.message.RevisionGap;
import io.metastore.core.mvcc.RevisionGaps;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests of automatic compaction. Ten revisions are written between two ticks. */
final class AutoCompactionTest {
  private static final PeriodicCompaction.Past NO_PAST = (steps, step) -> OptionalLong.empty();

  private long now = 17;
  private long revision = 1;

  private OptionalLong tick(AutoCompaction policy, boolean leader) {
    now += policy.interval().toNanos();
    revision += 10;
    return policy.tick(revision, leader, now);
  }

  /** Ticks a number of times, which must all return nothing, and then once more. */
  private OptionalLong tickAfter(AutoCompaction policy, int withoutResult) {
    for (int i = 0; i < withoutResult; i++) {
      assertEquals(OptionalLong.empty(), tick(policy, true), "tick " + (i + 1));
    }
    return tick(policy, true);
  }

  @Test
  void aShortPeriodIsCompactedOncePerPeriod() {
    AutoCompaction policy = new PeriodicCompaction(Duration.ofMinutes(10), revision, now, NO_PAST);
    assertEquals(Duration.ofMinutes(1), policy.interval());
    assertEquals(OptionalLong.of(1), tickAfter(policy, 9), "the revision of 10 minutes ago");
    policy.compacted(1, now);
    assertEquals(OptionalLong.of(91), tickAfter(policy, 9), "as in etcd, one note further back");
  }

  @Test
  void aPeriodOfAFewNanosecondsIsAllowed() {
    AutoCompaction policy = new PeriodicCompaction(Duration.ofNanos(9), revision, now, NO_PAST);
    assertEquals(Duration.ofNanos(1), policy.interval());
    assertEquals(OptionalLong.of(1), tickAfter(policy, 8));
  }

  @Test
  void aLongPeriodIsCompactedEveryHourAfterTheFirstPeriod() {
    AutoCompaction policy = new PeriodicCompaction(Duration.ofHours(5), revision, now, NO_PAST);
    assertEquals(Duration.ofMinutes(6), policy.interval());
    assertEquals(OptionalLong.of(1), tickAfter(policy, 49));
    policy.compacted(1, now);
    assertEquals(OptionalLong.of(91), tickAfter(policy, 9), "as in etcd, one note further back");
  }

  @Test
  void aFailedCompactionIsRepeatedAtTheNextTick() {
    AutoCompaction policy = new PeriodicCompaction(Duration.ofMinutes(10), revision, now, NO_PAST);
    assertEquals(OptionalLong.of(1), tickAfter(policy, 9));
    assertEquals(OptionalLong.of(1), tick(policy, true));
    assertEquals(OptionalLong.of(11), tick(policy, true));
  }

  @Test
  void aFollowerOnlyTakesNotes() {
    AutoCompaction policy = new PeriodicCompaction(Duration.ofMinutes(10), revision, now, NO_PAST);
    for (int i = 0; i < 15; i++) {
      assertEquals(OptionalLong.empty(), tick(policy, false));
    }
    assertEquals(OptionalLong.of(51), tick(policy, true), "a new leader knows the past revisions");
  }

  @Test
  void revisionsAreKeptByNumber() {
    AutoCompaction policy = new RevisionCompaction(15, () -> new RevisionGaps(List.of()));
    assertEquals(Duration.ofMinutes(5), policy.interval());
    assertEquals(
        OptionalLong.empty(), tick(policy, true), "there are fewer revisions than to keep");
    assertEquals(OptionalLong.of(6), tick(policy, true));
    policy.compacted(6, now);
    revision -= 10;
    assertEquals(OptionalLong.empty(), tick(policy, true), "nothing was written since");
    assertEquals(OptionalLong.empty(), tick(policy, false));
    assertEquals(OptionalLong.of(26), tick(policy, true));
  }

  @ParameterizedTest
  @CsvSource({"4, 9001", "5, 9000", "6, 1002", "8, 1000", "9, 39", "47, 1", "48, 0", "9004, 0"})
  void theRevisionsOfAGapDoNotCountAsKept(long retention, long mark) {
    // Written: up to 40, 1001 to 1003, and 9001 to 9005.
    var gaps =
        new RevisionGaps(
            List.of(
                RevisionGap.newBuilder().setFrom(40).setTo(1000).build(),
                RevisionGap.newBuilder().setFrom(1003).setTo(9000).build()));
    assertEquals(mark, new RevisionCompaction(retention, () -> gaps).tick(9005, true, 0).orElse(0));
  }
}

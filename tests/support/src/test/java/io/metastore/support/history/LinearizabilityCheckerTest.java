package io.metastore.support.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.support.history.Action.CompareAndSwap;
import io.metastore.support.history.Action.Delete;
import io.metastore.support.history.Action.Get;
import io.metastore.support.history.Action.Put;
import io.metastore.support.history.Outcome.Deleted;
import io.metastore.support.history.Outcome.Failed;
import io.metastore.support.history.Outcome.Read;
import io.metastore.support.history.Outcome.Swapped;
import io.metastore.support.history.Outcome.Unknown;
import io.metastore.support.history.Outcome.Written;
import io.metastore.testkit.storage.Seed;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LinearizabilityCheckerTest {
  private static final Outcome WRITTEN = new Written();
  private static final Outcome UNKNOWN = new Unknown("timed out");
  private static final Outcome NOTHING = new Read(Optional.empty());

  private final List<RecordedOperation> history = new ArrayList<>();

  private void put(String value, Outcome outcome, long from, long to) {
    history.add(
        new RecordedOperation("c" + history.size(), "k", new Put(value), outcome, from, to));
  }

  private void get(Outcome outcome, long from, long to) {
    history.add(new RecordedOperation("c" + history.size(), "k", new Get(), outcome, from, to));
  }

  private void delete(Outcome outcome, long from, long to) {
    history.add(new RecordedOperation("c" + history.size(), "k", new Delete(), outcome, from, to));
  }

  private void swap(String expected, String value, Outcome outcome, long from, long to) {
    Action action =
        new CompareAndSwap(expected.isEmpty() ? Optional.empty() : Optional.of(expected), value);
    history.add(new RecordedOperation("c" + history.size(), "k", action, outcome, from, to));
  }

  private static Outcome read(String value) {
    return new Read(Optional.of(value));
  }

  private void assertLinearizable() {
    assertEquals(new Verdict.Linearizable(), LinearizabilityChecker.check(history));
  }

  private Verdict.Violation assertViolation() {
    return assertInstanceOf(Verdict.Violation.class, LinearizabilityChecker.check(history));
  }

  @Test
  void emptyHistoryIsLinearizable() {
    assertLinearizable();
  }

  @Test
  void sequentialOperationsAreLinearizable() {
    get(NOTHING, 0, 1);
    put("a", WRITTEN, 2, 3);
    get(read("a"), 4, 5);
    swap("a", "b", new Swapped(true), 6, 7);
    swap("a", "c", new Swapped(false), 8, 9);
    get(read("b"), 10, 11);
    delete(new Deleted(true), 12, 13);
    delete(new Deleted(false), 14, 15);
    get(NOTHING, 16, 17);
    swap("", "d", new Swapped(true), 18, 19);
    get(read("d"), 20, 21);
    assertLinearizable();
  }

  @Test
  void overlappingOperationsMayHappenInEitherOrder() {
    put("a", WRITTEN, 0, 10);
    put("b", WRITTEN, 5, 15);
    get(read("a"), 16, 17);
    assertLinearizable();
    get(read("b"), 18, 19);
    assertViolation();
  }

  @Test
  void aReadDuringAWriteMaySeeItOrNot() {
    put("a", WRITTEN, 0, 1);
    put("b", WRITTEN, 10, 20);
    get(read("a"), 11, 12);
    get(read("b"), 13, 14);
    assertLinearizable();
  }

  @Test
  void aStaleReadIsFound() {
    put("a", WRITTEN, 0, 1);
    put("b", WRITTEN, 2, 3);
    get(read("a"), 4, 5);
    String explanation = assertViolation().explanation();
    assertTrue(explanation.contains("Put[value=b]"), explanation);
    assertTrue(explanation.contains("c2  Get[]"), explanation);
  }

  @Test
  void aLostWriteIsFound() {
    put("a", WRITTEN, 0, 1);
    get(NOTHING, 2, 3);
    assertViolation();
  }

  @Test
  void aLostDeleteIsFound() {
    put("a", WRITTEN, 0, 1);
    delete(new Deleted(true), 2, 3);
    get(read("a"), 4, 5);
    assertViolation();
  }

  @Test
  void aWriteThatIsAppliedTwiceIsFound() {
    put("a", WRITTEN, 0, 1);
    put("b", WRITTEN, 2, 3);
    get(read("b"), 4, 5);
    // The put of "a" was applied again, as by a leader that lost the answer.
    get(read("a"), 6, 7);
    assertViolation();
  }

  @Test
  void aSwapThatIsAppliedTwiceIsFound() {
    put("a", WRITTEN, 0, 1);
    swap("a", "b", new Swapped(true), 2, 3);
    swap("a", "b", new Swapped(true), 4, 5);
    assertViolation();
  }

  @Test
  void twoSwapsOfOneValueCannotBothSucceed() {
    put("a", WRITTEN, 0, 1);
    swap("a", "b", new Swapped(true), 2, 10);
    swap("a", "c", new Swapped(true), 3, 11);
    assertViolation();
  }

  @Test
  void readsThatGoBackDuringAWriteAreFound() {
    put("a", WRITTEN, 0, 1);
    put("b", WRITTEN, 10, 20);
    get(read("b"), 11, 12);
    get(read("a"), 13, 14);
    assertViolation();
  }

  @Test
  void aValueThatWasNeverWrittenIsFound() {
    put("a", WRITTEN, 0, 1);
    get(read("x"), 2, 3);
    assertViolation();
  }

  @Test
  void anUnknownWriteMayNeverTakeEffect() {
    put("a", WRITTEN, 0, 1);
    put("b", UNKNOWN, 2, 3);
    get(read("a"), 4, 5);
    get(read("a"), 100, 101);
    assertLinearizable();
  }

  @Test
  void anUnknownWriteMayTakeEffectLater() {
    put("a", WRITTEN, 0, 1);
    put("b", UNKNOWN, 2, 3);
    get(read("a"), 4, 5);
    get(read("b"), 100, 101);
    assertLinearizable();
  }

  @Test
  void anUnknownWriteTakesEffectOnceAtMost() {
    put("b", UNKNOWN, 0, 1);
    get(read("b"), 2, 3);
    put("a", WRITTEN, 4, 5);
    get(read("a"), 6, 7);
    assertLinearizable();
    get(read("b"), 8, 9);
    assertViolation();
  }

  @Test
  void anUnknownWriteHasNoEffectBeforeItBegan() {
    get(read("b"), 0, 1);
    put("b", UNKNOWN, 2, 3);
    assertViolation();
  }

  @Test
  void unknownSwapsMayDependOnOneAnother() {
    put("a", WRITTEN, 0, 1);
    swap("a", "b", UNKNOWN, 2, 3);
    swap("b", "c", UNKNOWN, 2, 3);
    get(read("c"), 4, 5);
    assertLinearizable();
    swap("b", "d", new Swapped(true), 6, 7);
    assertViolation();
  }

  @Test
  void manyUnseenUnknownWritesTakeNoTime() {
    for (int i = 0; i < 200; i++) {
      put("u" + i, UNKNOWN, i, i + 1);
      swap("u" + i, "s" + i, UNKNOWN, i, i + 1);
      delete(UNKNOWN, i, i + 1);
    }
    put("a", WRITTEN, 300, 301);
    get(read("a"), 302, 303);
    assertLinearizable();
    get(read("b"), 304, 305);
    assertViolation();
  }

  @Test
  void anUnknownWriteMayExplainAFailedSwapOrASuccessfulDelete() {
    put("a", WRITTEN, 0, 1);
    put("b", UNKNOWN, 2, 3);
    swap("a", "c", new Swapped(false), 4, 5);
    get(read("b"), 6, 7);
    delete(new Deleted(true), 8, 9);
    assertLinearizable();
    put("d", UNKNOWN, 10, 11);
    delete(new Deleted(true), 12, 13);
    assertLinearizable();
    delete(new Deleted(true), 14, 15);
    assertViolation();
  }

  @Test
  void aFailedWriteHasNoEffect() {
    put("a", new Failed("too many requests"), 0, 1);
    get(NOTHING, 2, 3);
    assertLinearizable();
    get(read("a"), 4, 5);
    assertViolation();
  }

  @Test
  void aReadWithoutAnAnswerSaysNothing() {
    get(UNKNOWN, 0, 1);
    get(new Failed("no leader"), 0, 1);
    assertLinearizable();
  }

  @Test
  void everyKeyIsJudgedByItself() {
    put("a", WRITTEN, 0, 1);
    history.add(new RecordedOperation("c", "other", new Get(), NOTHING, 2, 3));
    assertLinearizable();
    history.add(new RecordedOperation("c", "other", new Get(), read("a"), 4, 5));
    assertEquals("other", assertViolation().key());
  }

  @Test
  void aSearchThatTakesTooLongIsGivenUp() {
    for (int i = 0; i < 30; i++) {
      put("v" + i, WRITTEN, i, 1000 + i);
    }
    get(read("v0"), 2000, 2001);
    get(read("v1"), 2002, 2003);
    assertEquals(new Verdict.Undecided("k", 10_000), LinearizabilityChecker.check(history, 10_000));
  }

  @Test
  void aValueThatWasNeverWrittenIsFoundWithoutASearch() {
    for (int i = 0; i < 30; i++) {
      put("v" + i, WRITTEN, i, 1000 + i);
    }
    get(read("x"), 2000, 2001);
    assertInstanceOf(Verdict.Violation.class, LinearizabilityChecker.check(history, 10));
  }

  /** Random valid histories are linearizable until the answer of one read is replaced. */
  @Test
  void randomHistoriesAreLinearizableUntilAnAnswerIsReplaced() {
    Random random = Seed.random("randomHistoriesAreLinearizableUntilAnAnswerIsReplaced");
    for (int round = 0; round < 20; round++) {
      history.clear();
      history.addAll(RandomRun.of(random, 300));
      assertLinearizable();
      List<Integer> reads = new ArrayList<>();
      for (int i = 0; i < history.size(); i++) {
        if (history.get(i).outcome() instanceof Read) {
          reads.add(i);
        }
      }
      int stale = reads.get(random.nextInt(reads.size()));
      RecordedOperation read = history.get(stale);
      history.set(
          stale,
          new RecordedOperation(
              read.client(),
              read.key(),
              read.action(),
              read("never written"),
              read.invokedNanos(),
              read.returnedNanos()));
      assertViolation();
    }
  }
}

package io.metastore.raft.divergence;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.storage.Keyspace;
import io.metastore.core.digest.DigestWindow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class DigestComparisonTest {
  private static final DigestComparison OF_THREE = comparison(new Majority(3, true));

  private static DigestComparison comparison(Majority majority) {
    return new DigestComparison(majority, window -> "log-index=" + window.firstIndex());
  }

  /** Returns the digests of the windows from 3 on, in which only LEASE differs. */
  private static List<DigestWindow> windows(long... leases) {
    List<DigestWindow> windows = new ArrayList<>();
    for (int i = 0; i < leases.length; i++) {
      List<Long> digests = new ArrayList<>(Collections.nCopies(6, 0L));
      digests.set(2, leases[i]);
      windows.add(new DigestWindow(3 + i, digests));
    }
    return windows;
  }

  private static Optional<Divergence> difference(int window, boolean wrongHere) {
    return Optional.of(
        new Divergence("log-index=" + window * 64, List.of(Keyspace.LEASE), wrongHere));
  }

  @Test
  void equalMembersDoNotDiffer() {
    assertEquals(
        Optional.empty(), OF_THREE.compare(windows(1, 2, 3), List.of(windows(1, 2), windows(1))));
    assertEquals(Optional.empty(), OF_THREE.compare(windows(1), List.of()));
  }

  @Test
  void memberAgainstAMajorityIsWrong() {
    assertEquals(
        difference(4, true),
        OF_THREE.compare(windows(1, 2), List.of(windows(1, 5), windows(1, 5))));
  }

  @Test
  void memberWithAMajorityIsRight() {
    assertEquals(Optional.empty(), OF_THREE.compare(windows(1), List.of(windows(1), windows(5))));
  }

  @Test
  void withoutAMajorityNobodyKnowsWhoIsRight() {
    assertEquals(difference(3, false), OF_THREE.compare(windows(1), List.of(windows(5))));
    assertEquals(
        difference(3, false), OF_THREE.compare(windows(1), List.of(windows(5), windows(6))));
    assertEquals(
        difference(3, false),
        comparison(new Majority(2, true)).compare(windows(1), List.of(windows(5))));
  }

  @Test
  void certainDifferenceCountsMoreThanAnEarlierUncertainOne() {
    assertEquals(
        difference(4, true),
        OF_THREE.compare(windows(1, 2), List.of(windows(5, 5), windows(6, 5))));
  }

  @Test
  void learnerDoesNotCountForItself() {
    DigestComparison ofLearner = comparison(new Majority(1, false));
    assertEquals(difference(3, true), ofLearner.compare(windows(1), List.of(windows(5))));
  }
}

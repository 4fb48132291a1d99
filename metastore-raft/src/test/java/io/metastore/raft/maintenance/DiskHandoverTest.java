package io.metastore.raft.maintenance;

import static io.metastore.raft.maintenance.VirtualVoters.State.DEAD_DISK;
import static io.metastore.raft.maintenance.VirtualVoters.State.FETCHING_SNAPSHOT;
import static io.metastore.raft.maintenance.VirtualVoters.State.HEALTHY;
import static io.metastore.raft.maintenance.VirtualVoters.State.JUST_ENDED;
import static io.metastore.raft.maintenance.VirtualVoters.State.MISSING;
import static io.metastore.raft.maintenance.VirtualVoters.State.SLOW;
import static io.metastore.raft.maintenance.VirtualVoters.State.STALLED;
import static io.metastore.raft.maintenance.VirtualVoters.State.STORE_BEHIND;
import static io.metastore.raft.maintenance.VirtualVoters.State.STORE_DAMAGED;
import static io.metastore.raft.maintenance.VirtualVoters.State.STORE_STALLED;
import static io.metastore.raft.maintenance.VirtualVoters.State.STORE_WRONG;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.maintenance.VirtualVoters.State;
import io.metastore.raft.maintenance.VirtualVoters.Transfer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Decisions about handovers for every mix of voters, judged by Raft's rules. */
final class DiskHandoverTest {
  private static final Set<State> LEADERS =
      EnumSet.of(HEALTHY, SLOW, STALLED, DEAD_DISK, STORE_STALLED, STORE_DAMAGED);

  /** A vote is written with two syncs, and the candidate waits for one election timeout. */
  private static boolean votesInTime(State voter) {
    return 2 * voter.syncMillis < VirtualVoters.ELECTION.toMillis();
  }

  /** The first entry of a new leader is committed by voters that have all earlier entries. */
  private static boolean commitsInTime(State voter) {
    return votesInTime(voter) && voter != FETCHING_SNAPSHOT;
  }

  private static boolean acceptsLeadership(State voter) {
    return votesInTime(voter) && voter != STORE_STALLED && voter != STORE_WRONG;
  }

  private static boolean hasCurrentStore(State voter) {
    return voter != FETCHING_SNAPSHOT && voter != STORE_BEHIND && voter != STORE_DAMAGED;
  }

  /** Returns true if a majority has a property. A leader counts only if its log works well. */
  private static boolean isMajority(List<State> mix, Predicate<State> property) {
    int own = mix.getFirst() == STORE_DAMAGED ? 1 : 0;
    return 2 * (own + mix.stream().skip(1).filter(property).count()) > mix.size();
  }

  /** Returns each mix of so many followers once, because their order does not matter. */
  private static List<List<State>> mixes(List<State> begun, int followers, int firstState) {
    if (followers == 0) {
      return List.of(begun);
    }
    List<List<State>> all = new ArrayList<>();
    List<State> states = List.of(State.values());
    for (int state = firstState; state < states.size(); state++) {
      List<State> longer = Stream.concat(begun.stream(), Stream.of(states.get(state))).toList();
      all.addAll(mixes(longer, followers - 1, state));
    }
    return all;
  }

  @Test
  @Tag("long")
  void inEveryMixOfUpToFiveVotersAHandoverIsShortAndNoneIsMissed() throws Exception {
    int mixes = 0;
    for (State leader : LEADERS) {
      for (int followers = 0; followers <= 4; followers++) {
        for (List<State> mix : mixes(List.of(leader), followers, 0)) {
          VirtualVoters cluster = new VirtualVoters(mix);
          List<Transfer> transfers = cluster.run();
          // Between two stalls a disk is merely slow.
          assertTrue(
              leader == SLOW || leader == STALLED || transfers.isEmpty(), mix + " " + transfers);
          transfers.forEach(transfer -> assertShort(mix, transfer.successors()));
          assertNotMissed(mix, transfers);
          if (leader == STORE_DAMAGED) {
            // A leader with a wrong store takes a damaged one too.
            assertSuccessors(mix, voter -> true, cluster.successors().ofWrongStore());
            assertSuccessors(
                mix, voter -> voter != STORE_DAMAGED, cluster.successors().ofDamagedStore());
          }
          mixes++;
        }
      }
    }
    assertEquals(14_280, mixes);
  }

  private static void assertShort(List<State> mix, Set<Long> successors) {
    String trace = mix + " " + successors;
    State leader = mix.getFirst();
    assertTrue(isMajority(mix, DiskHandoverTest::commitsInTime), trace);
    if (leader == SLOW) {
      assertTrue(isMajority(mix, voter -> voter.syncMillis < SLOW.syncMillis), trace);
    }
    assertFalse(successors.isEmpty() || successors.contains(0L), trace);
    for (long id : successors) {
      State successor = mix.get((int) id);
      assertTrue(acceptsLeadership(successor), trace);
      assertTrue(hasCurrentStore(successor) || (leader != SLOW && !mix.contains(HEALTHY)), trace);
    }
  }

  private static void assertSuccessors(
      List<State> mix, Predicate<State> wanted, Set<Long> successors) {
    boolean possible =
        mix.stream()
                .skip(1)
                .filter(wanted)
                .anyMatch(voter -> acceptsLeadership(voter) && commitsInTime(voter))
            && isMajority(mix, DiskHandoverTest::commitsInTime);
    assertEquals(possible, !successors.isEmpty(), mix::toString);
    assertTrue(
        successors.stream().map(id -> mix.get(id.intValue())).allMatch(wanted), mix::toString);
    if (possible) {
      assertShort(mix, successors);
    }
  }

  private static void assertNotMissed(List<State> mix, List<Transfer> transfers) {
    Predicate<State> fast = voter -> commitsInTime(voter) && voter.syncMillis < SLOW.syncMillis;
    if (mix.getFirst() == SLOW && mix.contains(HEALTHY) && isMajority(mix, fast)) {
      assertTrue(
          !transfers.isEmpty() && transfers.getFirst().atMillis() <= 6000, mix + " " + transfers);
    }
  }

  @Test
  void aStalledLeaderBeginsNoTransferBecauseItsFollowersReplaceIt() throws Exception {
    assertEquals(List.of(), new VirtualVoters(List.of(DEAD_DISK, HEALTHY, HEALTHY)).run());
  }

  @Test
  void aChangeOfTheVotersNeedsBothMajorities() throws Exception {
    List<State> mix = List.of(SLOW, HEALTHY, MISSING, HEALTHY, HEALTHY);
    Set<Long> all = Set.of(0L, 1L, 2L, 3L, 4L);
    for (Set<Long> former : List.of(Set.of(0L, 1L, 2L), Set.of(0L, 1L, 3L))) {
      VirtualVoters cluster = new VirtualVoters(mix);
      cluster.voters = List.of(all, former);
      assertEquals(former.contains(2L), cluster.run().isEmpty());
    }
  }

  @Test
  void aMemberWithoutAVoteDoesNotCount() throws Exception {
    VirtualVoters cluster = new VirtualVoters(List.of(SLOW, HEALTHY, MISSING, HEALTHY));
    cluster.voters = List.of(Set.of(0L, 1L, 2L));
    assertEquals(List.of(), cluster.run());
  }

  @Test
  void aVoterThatEndsBetweenTheProbesDoesNotCount() throws Exception {
    VirtualVoters cluster = new VirtualVoters(List.of(SLOW, HEALTHY, HEALTHY));
    cluster.afterProbes = () -> cluster.states.set(2, JUST_ENDED);
    assertEquals(List.of(), cluster.run());
  }

  @Test
  void aDamagedLeaderHasASuccessorOnlyIfAMajorityCanVote() throws Exception {
    assertEquals(Set.of(1L), successorsOf(STORE_DAMAGED, HEALTHY, MISSING));
    assertEquals(Set.of(), successorsOf(STALLED, HEALTHY, MISSING));
    assertEquals(Set.of(), successorsOf(STORE_DAMAGED, HEALTHY, STALLED, MISSING, MISSING));
  }

  @Test
  void aLeaderWithAWrongStoreChoosesTheBestStoreThatAQuorumCanElect() throws Exception {
    assertEquals(Set.of(2L), successorsOfWrong(STORE_BEHIND, HEALTHY));
    assertEquals(Set.of(2L), successorsOfWrong(STORE_DAMAGED, STORE_BEHIND));
    assertEquals(Set.of(2L), successorsOfWrong(STORE_WRONG, STORE_DAMAGED));
    assertEquals(Set.of(), successorsOfWrong(STALLED, MISSING));
  }

  private static Set<Long> successorsOfWrong(State one, State other) throws InterruptedException {
    return new VirtualVoters(List.of(STORE_WRONG, one, other)).successors().ofWrongStore();
  }

  private static Set<Long> successorsOf(State... mix) throws InterruptedException {
    return new VirtualVoters(List.of(mix)).successors().ofDamagedStore();
  }
}

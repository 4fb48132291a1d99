package io.metastore.raft.autopilot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.AutoCluster;
import io.metastore.core.message.InstanceState;
import io.metastore.core.message.LastEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** False alarms for member 1, whose fellow voters 2 and 3 have stopped. */
final class TakeoverTest {
  private static final long REPLACED_CLUSTER = 6;
  private static final long TERM = 4;
  private static final List<Long> THREE = List.of(1L, 2L, 3L);

  private final Survey found = new Survey(new TreeMap<>(), new TreeMap<>(), new ArrayList<>());
  private AutoCluster settings = AutoCluster.of("test", List.of("peers:1"));
  private Takeover.Log log = new Takeover.Log(entry(TERM, 10), THREE, THREE);

  private static InstanceState.Builder empty(String name) {
    return InstanceState.newBuilder().setName(name);
  }

  private static InstanceState.Builder member(long id, long index) {
    return empty("member" + id)
        .setCluster(7)
        .setMember(id)
        .setIssuedCode("code")
        .setLast(entry(TERM, index));
  }

  private static LastEntry entry(long term, long index) {
    return LastEntry.newBuilder().setTerm(term).setIndex(index).build();
  }

  private boolean isDueBeside(InstanceState.Builder... others) {
    found.answers().clear();
    for (InstanceState.Builder other : others) {
      found.answers().put(other.getName(), other.build());
    }
    return new Takeover(member(1, 10).build(), log, id -> id == REPLACED_CLUSTER, settings, found)
        .isDue();
  }

  private static StopNote note(long member, long index, Long... voters) {
    return new StopNote(member, TERM, entry(TERM, index), List.of(voters));
  }

  private Optional<Takeover.Source> source(long archived, boolean claimed, StopNote... notes) {
    return new Takeover(member(1, 10).build(), log, id -> false, settings, found)
        .source(new Takeover.Evidence(7, archived, List.of(notes), claimed), 10, true);
  }

  @Test
  void eachMissingVoterMustHaveLeftANoteThatTheSourceCovers() {
    StopNote second = note(2, 10, 1L, 2L, 3L);
    StopNote third = note(3, 10, 1L, 2L, 3L);
    StopNote later = note(3, 12, 1L, 2L, 3L);
    assertEquals(Optional.of(Takeover.Source.OWN_DATA), source(5, false, second, third));
    assertEquals(Optional.of(Takeover.Source.ARCHIVE), source(12, false, second, later));
    assertEquals(Optional.empty(), source(12, false, second), "voter 3 may have crashed");
    assertEquals(Optional.empty(), source(11, false, second, later), "a write is missing");
    assertEquals(Optional.empty(), source(12, true, second, third), "another has taken over");
    assertEquals(
        Optional.empty(), source(12, false, second, note(3, 12, 1L, 3L, 4L)), "voter 4 may run");
  }

  @Test
  void notesAreStaleIfNoMajorityCanHaveElectedTheLastLeader() {
    StopNote second = new StopNote(2, TERM - 1, entry(TERM - 1, 5), List.of(1L, 2L, 3L));
    StopNote third = new StopNote(3, TERM - 1, second.end(), second.voters());
    StopNote voted = new StopNote(3, TERM, second.end(), second.voters());
    assertEquals(Optional.empty(), source(12, false, second, third));
    assertEquals(Optional.of(Takeover.Source.OWN_DATA), source(12, false, second, voted));
    assertEquals(
        Optional.empty(),
        source(12, false, second, third, note(4, 10, 1L, 2L, 3L)),
        "a learner has no vote");
    StopNote own = new StopNote(1, TERM - 1, second.end(), second.voters());
    assertEquals(
        Optional.of(Takeover.Source.OWN_DATA),
        source(12, false, own, second, voted),
        "the member itself may have voted");
  }

  @Test
  void aVoterThatIsBeingRemovedWasNotNeededForTheElection() {
    List<Long> voters = List.of(1L, 2L, 3L, 4L);
    log = new Takeover.Log(entry(TERM, 10), voters, THREE);
    StopNote second = new StopNote(2, TERM - 1, entry(TERM - 1, 9), voters);
    StopNote removed = new StopNote(4, TERM - 1, entry(TERM - 1, 5), voters);
    assertEquals(
        Optional.of(Takeover.Source.OWN_DATA),
        source(12, false, second, note(3, 10, 1L, 2L, 3L), removed));
  }

  @Test
  void aVoterThatIsBeingRemovedMayHaveDecidedTheElection() {
    log = new Takeover.Log(entry(TERM, 10), THREE, List.of(1L, 3L));
    StopNote third = new StopNote(3, TERM - 1, entry(TERM - 1, 5), THREE);
    assertEquals(
        Optional.of(Takeover.Source.OWN_DATA), source(12, false, note(2, 10, 1L, 2L, 3L), third));
  }

  @Test
  void theTermOfDataThatWasSetAsideSaysNothingAboutTheVotersOfAnEarlierLog() {
    log = new Takeover.Log(entry(1, 3), THREE, THREE);
    StopNote second = new StopNote(2, 2, entry(2, 5), THREE);
    StopNote third = new StopNote(3, 2, entry(2, 5), THREE);
    assertEquals(
        Optional.of(Takeover.Source.ARCHIVE),
        source(12, false, second, third, note(4, 12, 4L, 5L), note(5, 12, 4L, 5L)));
  }

  @Test
  void theVotersOfAnEarlierLogDoNotStandForThoseOfDataThatWasSetAside() {
    log = new Takeover.Log(entry(1, 3), List.of(2L), List.of(2L));
    StopNote founder = new StopNote(2, 2, entry(2, 5), THREE);
    assertEquals(Optional.empty(), source(12, false, founder), "later voters may have crashed");
  }

  @Test
  void everyAddressMustAnswer() {
    assertTrue(isDueBeside(empty("a"), empty("b")));
    found.missing().add("stopped:1");
    assertFalse(isDueBeside(empty("a"), empty("b")));
    found.missing().clear();
    found.unclear().put("paused:1", "timed out");
    assertFalse(isDueBeside(empty("a"), empty("b")));
  }

  @Test
  void aClusterThatWasScaledDownWaits() {
    assertFalse(isDueBeside(empty("a")));
    settings = settings.withFounders(1);
    assertFalse(isDueBeside());
    assertTrue(isDueBeside(empty("a")));
    settings = settings.withMinVoters(3);
    assertFalse(isDueBeside(empty("a")));
  }

  @Test
  void theOtherMembersMustBeUnableToDoBetter() {
    assertTrue(isDueBeside(empty("a"), member(4, 9)));
    assertFalse(isDueBeside(empty("a"), member(4, 11)), "it has a later log");
    assertFalse(isDueBeside(empty("a"), member(2, 9)), "a majority runs");
    assertFalse(isDueBeside(empty("a"), member(4, 9).clearIssuedCode()), "it may have a leader");
  }

  @Test
  void dataOfAnotherOriginAreLeftToAPerson() {
    assertFalse(isDueBeside(empty("a"), empty("b").setRestored("backup")));
    assertFalse(isDueBeside(empty("a"), member(4, 9).setCluster(8)));
    assertTrue(isDueBeside(empty("a"), member(4, 9).setCluster(REPLACED_CLUSTER)));
  }
}

package io.metastore.raft.incarnation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.message.LastEntry;
import io.metastore.core.message.Leadership;
import io.metastore.core.message.LogStanding;
import io.metastore.core.message.MemberAddress;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Members beside a leader whose log is 1:0 … 1:5, 3:6 … 3:9, 4:10 … 4:20. */
class LogHistoryTest {
  private static LastEntry entry(long term, long index) {
    return LastEntry.newBuilder().setTerm(term).setIndex(index).build();
  }

  private static Leadership leadership(long term, long id, LastEntry previous) {
    return Leadership.newBuilder().setTerm(term).setId(id).setPrevious(previous).build();
  }

  private static LogHistory leader(LastEntry committed) {
    var log = LogStanding.newBuilder().setTerm(4).setLeads(true).setLast(entry(4, 20));
    return new LogHistory(
        log.setCommitted(committed).build(),
        List.of(leadership(3, 33, entry(1, 5)), leadership(4, 44, entry(3, 9))));
  }

  private static LogHistory follower(LastEntry last, LastEntry committed, Leadership... known) {
    var log = LogStanding.newBuilder().setTerm(last.getTerm()).setLast(last);
    return new LogHistory(log.setCommitted(committed).build(), List.of(known));
  }

  private static void assertContradict(boolean expected, LogHistory one, LogHistory other) {
    assertEquals(expected, one.contradicts(other));
    assertEquals(expected, other.contradicts(one));
  }

  @ParameterizedTest
  @CsvSource({"0,0,false", "1,5,false", "1,6,true", "2,5,true", "3,9,false", "3,10,true"})
  void aNewLeaderMustHaveEachCommittedEntry(long term, long index, boolean lacks) {
    LogHistory leader = leader(entry(1, 2));
    assertContradict(lacks, leader, follower(entry(term, index), entry(term, index)));
    assertContradict(false, leader, follower(entry(term, index), entry(0, 0)));
  }

  @ParameterizedTest
  @CsvSource({"3,33,false", "3,34,true", "1,34,false"})
  void anotherIdCountsIfTheLogReachesItsTerm(long lastTerm, long id, boolean other) {
    LogHistory member = follower(entry(lastTerm, 7), entry(1, 5), leadership(3, id, entry(1, 5)));
    assertContradict(other, leader(entry(4, 20)), member);
  }

  @Test
  void aLaterTermContradictsALeaderOnlyIfItSkipsACommittedEntry() {
    LogHistory later = follower(entry(5, 30), entry(5, 30), leadership(5, 55, entry(3, 12)));
    assertContradict(false, leader(entry(3, 9)), later);
    assertContradict(true, leader(entry(4, 10)), later);
  }

  @Test
  void anUnknownLeadershipProvesNothing() {
    assertContradict(false, leader(entry(4, 10)), follower(entry(5, 30), entry(5, 30)));
  }

  private static List<MemberAddress> addressesOf(long... voters) {
    return LongStream.of(voters)
        .mapToObj(voter -> MemberAddress.newBuilder().setMember(voter).build())
        .toList();
  }

  @Test
  void aVoterWithTwoAddressesCountsOnce() {
    assertFalse(HistoryCheck.areMost(addressesOf(1, 1, 2, 2), addressesOf(1, 1, 2, 2, 3, 4, 5)));
    assertTrue(HistoryCheck.areMost(addressesOf(1, 2), addressesOf(1, 1, 2, 2, 3)));
  }
}

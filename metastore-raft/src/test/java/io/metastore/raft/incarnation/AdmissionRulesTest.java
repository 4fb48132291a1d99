package io.metastore.raft.incarnation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.message.IncarnationState;
import io.metastore.core.message.Introduction;
import io.metastore.core.message.KnownRun;
import io.metastore.core.message.LastEntry;
import io.metastore.core.message.LogStanding;
import io.metastore.core.message.MemberIncarnation;
import io.metastore.raft.options.ClusterEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Decisions for member 1, which has a new directory. The incarnation of member n is 100 + n. */
class AdmissionRulesTest {
  private static List<Long> ids(int voters) {
    return LongStream.rangeClosed(1, voters).boxed().toList();
  }

  private static Introduction.Builder blank(long member, int voters) {
    return Introduction.newBuilder()
        .setState(IncarnationState.newBuilder().setIncarnation(100 + member))
        .setLog(LogStanding.newBuilder().setBlank(true).addAllVoters(ids(voters)));
  }

  private static Introduction.Builder used(long member, int voters, long term, long index) {
    Introduction.Builder used = blank(member, voters);
    used.getStateBuilder().setAdmitted(true);
    used.getLogBuilder().setBlank(false).setTerm(term).setLast(entry(term, index));
    return used;
  }

  private static LastEntry entry(long term, long index) {
    return LastEntry.newBuilder().setTerm(term).setIndex(index).build();
  }

  private static Optional<AdmissionRules.Admitted> decide(
      int voters, Map<Long, Introduction.Builder> answers) {
    Map<Long, Introduction> built = new HashMap<>();
    answers.forEach((member, answer) -> built.put(member, answer.build()));
    return new AdmissionRules(1, Set.copyOf(ids(voters)), false)
        .decide(blank(1, voters).build(), built);
  }

  /** A letter for each other member: blank, follows, leads, leads an older term, or is silent. */
  @ParameterizedTest
  @CsvSource({
    "'', true",
    "-, false",
    "b, true",
    "f, true",
    "--, false",
    "b-, true",
    "f-, false",
    "l-, false",
    "ff, true",
    "lb, false",
    "ff-, false",
    "lf-, false",
    "ffb, true",
    "b---, false",
    "bb--, true",
    "bbf-, false",
    "fff-, false",
    "lff-, true",
    "off-, false",
    "lf--, false",
    "lfb-, false",
    "fffb, true",
    "ffbb, false"
  })
  void answersMustCoverEveryPromise(String others, boolean admitted) {
    int voters = others.length() + 1;
    Map<Long, Introduction.Builder> answers = new HashMap<>();
    for (int i = 0; i < others.length(); i++) {
      long member = i + 2L;
      char kind = others.charAt(i);
      Introduction.Builder answer =
          kind == 'b' ? blank(member, voters) : used(member, voters, kind == 'o' ? 6 : 7, 90);
      answer.getLogBuilder().setLeads(kind == 'l' || kind == 'o');
      if (kind != '-') {
        answers.put(member, answer);
      }
    }
    assertEquals(admitted, decide(voters, answers).isPresent());
  }

  /** Each other founder has data or none, and answers or not. All combinations are tried. */
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "FOUND_BY_MAJORITY")
  void aClusterIsFoundedOnlyIfNoFounderCanHaveData(ClusterEntry way) {
    for (int voters = 2; voters <= 5; voters++) {
      var rules = new AdmissionRules(1, Set.copyOf(ids(voters)), way.foundsOnlyWithAll());
      int sets = 1 << (voters - 1);
      for (int withData = 0; withData < sets; withData++) {
        for (int silent = 0; silent < sets; silent++) {
          Map<Long, Introduction> answers = new HashMap<>();
          for (int member = 2; member <= voters; member++) {
            int bit = 1 << (member - 2);
            var answer = (withData & bit) == 0 ? blank(member, voters) : used(member, voters, 7, 9);
            if ((silent & bit) == 0) {
              answers.put((long) member, answer.build());
            }
          }
          var terms = rules.decide(blank(1, voters).build(), answers);
          assertEquals(
              withData == 0 && silent == 0,
              terms.filter(admitted -> admitted.term() == 0).isPresent(),
              "%d voters, with data %d, silent %d".formatted(voters, withData, silent));
        }
      }
    }
  }

  @Test
  void theMemberTakesTheLatestTermAndTheLatestLog() {
    Introduction.Builder candidate = used(3, 3, 6, 95);
    candidate.getLogBuilder().setTerm(9);
    AdmissionRules.Admitted terms =
        decide(3, Map.of(2L, used(2, 3, 7, 90), 3L, candidate)).orElseThrow();
    assertEquals(9, terms.term());
    assertEquals(entry(7, 90), terms.floor());
  }

  @Test
  void whatOnlyALearnerHasIsNoFloor() {
    AdmissionRules.Admitted terms =
        decide(2, Map.of(2L, used(2, 2, 7, 90), 3L, used(3, 2, 7, 95))).orElseThrow();

    assertEquals(entry(7, 90), terms.floor());
  }

  @Test
  void whatOnlyALeavingVoterHasIsAFloor() {
    Introduction.Builder leaving = used(3, 2, 7, 95);
    leaving.getLogBuilder().addAllPreviousVoters(ids(3));

    assertEquals(
        entry(7, 95), decide(3, Map.of(2L, used(2, 3, 7, 90), 3L, leaving)).orElseThrow().floor());
  }

  @Test
  void aConfigurationThatOnlyALearnerHasLeavesNoVoterOut() {
    Introduction.Builder lagging = used(2, 3, 7, 80);
    Introduction.Builder learner = used(4, 2, 8, 93);

    assertEquals(Optional.empty(), decide(3, Map.of(2L, lagging, 4L, learner)));
    assertEquals(
        entry(7, 91),
        decide(3, Map.of(2L, lagging, 3L, used(3, 3, 7, 91), 4L, learner)).orElseThrow().floor());
  }

  @Test
  void aLeavingLeaderCountsAlthoughItOmitsItself() {
    Introduction.Builder leaving = used(3, 2, 7, 91);
    leaving.getLogBuilder().setLeads(true);

    assertEquals(
        entry(7, 91), decide(3, Map.of(2L, used(2, 3, 7, 80), 3L, leaving)).orElseThrow().floor());
  }

  @Test
  void theConfigurationOfTheLatestLogCounts() {
    assertEquals(Optional.empty(), decide(3, Map.of(2L, used(2, 3, 7, 80), 3L, used(3, 5, 7, 90))));
    Introduction.Builder changing = used(3, 3, 7, 90);
    changing.getLogBuilder().addAllPreviousVoters(ids(4));
    assertEquals(Optional.empty(), decide(3, Map.of(2L, used(2, 3, 7, 80), 3L, changing)));
  }

  @Test
  void aSecondIncarnationFoundsNoClusterWithOneThatHasMetTheFirst() {
    Introduction.Builder witness = blank(2, 3);
    witness.getStateBuilder().addKnown(KnownRun.newBuilder().setMember(1).setReplaced(true));
    assertEquals(Optional.empty(), decide(3, Map.of(2L, witness)));
    // If all logs are blank, nothing can be lost.
    assertEquals(0, decide(3, Map.of(2L, witness, 3L, blank(3, 3))).orElseThrow().term());
  }

  @Test
  void nobodyFoundsAClusterWithOneThatHasSeenItInUse() {
    Introduction.Builder witness = blank(2, 3);
    witness.getStateBuilder().setClusterUsed(true);
    assertEquals(Optional.empty(), decide(3, Map.of(2L, witness)));
  }

  @Test
  void aFounderIsNotRecordedWithAnotherIncarnationThanAnAnswerHas() {
    Introduction.Builder founder = blank(2, 3);
    founder.getStateBuilder().addFounders(States.incarnation(3, 77));
    assertEquals(
        List.of(1L, 2L),
        decide(3, Map.of(2L, founder, 3L, blank(3, 3))).orElseThrow().founders().stream()
            .map(MemberIncarnation::getMember)
            .sorted()
            .toList());
  }

  @Test
  void aMemberThatAnotherHasCountedAsAFounderIsOne() {
    Introduction.Builder founder = used(2, 3, 1, 0);
    founder.getStateBuilder().addFounders(States.incarnation(1, 101));
    assertEquals(0, decide(3, Map.of(2L, founder)).orElseThrow().term());
    founder.getStateBuilder().setFounders(0, States.incarnation(1, 77));
    assertEquals(Optional.empty(), decide(3, Map.of(2L, founder)));
  }

  @Test
  void aMajorityOfCopiesIsToldWhichMemberHasTheLatestData() {
    AdmissionRules rules = new AdmissionRules(1, Set.copyOf(ids(3)), false);
    Introduction own = used(1, 3, 6, 70).clearState().build();
    Introduction copy = used(2, 3, 7, 90).clearState().build();
    Introduction intact = used(3, 3, 7, 80).build();

    String remedy = rules.remedy(own, Map.of(2L, copy, 3L, intact)).orElseThrow();
    assertTrue(remedy.contains("2 once with --force-new-cluster"), remedy);
    assertEquals(Optional.empty(), rules.remedy(own, Map.of(2L, copy)));
    assertEquals(Optional.empty(), rules.remedy(own, Map.of(2L, intact, 3L, intact)));
  }
}

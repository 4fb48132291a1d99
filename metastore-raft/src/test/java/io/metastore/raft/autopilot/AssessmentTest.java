package io.metastore.raft.autopilot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.AutoCluster;
import io.metastore.core.message.InstanceState;
import io.metastore.core.message.LastEntry;
import io.metastore.raft.autopilot.Assessment.Contact;
import io.metastore.raft.autopilot.Assessment.Sighting;
import io.metastore.raft.autopilot.MemberPolicy.Fitness;
import io.metastore.raft.autopilot.MemberPolicy.Seat;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How long the leader waits for a member. */
final class AssessmentTest {
  private final Assessment assessment =
      new Assessment(AutoCluster.of("test", List.of("peers:1")), Duration.ofSeconds(1));
  private final InstanceState.Builder report =
      InstanceState.newBuilder().setMember(1).setFit(true).setLast(LastEntry.getDefaultInstance());

  private boolean voter;

  private Seat after(int seconds, Contact contact) {
    List<Sighting> all = List.of(new Sighting(1, voter, false, contact, report.build()));
    return assessment.add(all, 0, Duration.ofSeconds(seconds)).orElseThrow().seats().getFirst();
  }

  @Test
  void aSilentVoterIsGoneInTimeForOneThatStops() {
    AutoCluster patient =
        AutoCluster.of("test", List.of("peers:1")).withReplaceAfter(Duration.ofHours(1));
    Assessment slow = new Assessment(patient, Duration.ofSeconds(1));
    List<Sighting> all =
        List.of(
            new Sighting(1, true, false, Contact.ANSWERS, report.setLeaving(true).build()),
            new Sighting(2, true, false, Contact.SILENT, null));
    for (Fitness expected : List.of(Fitness.SILENT, Fitness.GONE)) {
      assertEquals(
          expected,
          slow.add(all, 1, Duration.ofSeconds(8)).orElseThrow().seats().getFirst().fitness());
    }
  }

  @Test
  void theOutagesOfAVoterAddUpUnlessTheyAreRare() {
    voter = true;
    for (int healthy : List.of(40, 40, 40, 40, 40, 2, 2)) {
      assertEquals(Fitness.HEALTHY, after(healthy, Contact.ANSWERS).fitness());
      assertEquals(Fitness.SILENT, after(10, Contact.SILENT).fitness());
    }
    assertEquals(Fitness.HEALTHY, after(2, Contact.ANSWERS).fitness());
    assertEquals(Fitness.GONE, after(2, Contact.SILENT).fitness());
  }

  @Test
  void anExcusedVoterIsGoneUntilItStartsAgain() {
    voter = true;
    report.setLeaving(true);
    assertEquals(Fitness.HEALTHY, after(1, Contact.ANSWERS).fitness());
    assessment.excuse(1);
    assertEquals(Fitness.GONE, after(0, Contact.ANSWERS).fitness());
    report.setLeaving(false);
    assertEquals(Fitness.HEALTHY, after(1, Contact.ANSWERS).fitness());
  }

  @Test
  void aNewMemberKeepsItsLongerTimeUntilItsFirstAnswer() {
    assertEquals(Fitness.BEHIND, after(20, Contact.UNCALLED).fitness());
    assertEquals(Fitness.BEHIND, after(10, Contact.ENDED).fitness());
    assertEquals(Fitness.HEALTHY, after(1, Contact.ANSWERS).fitness());
    assertEquals(Fitness.SILENT, after(15, Contact.SILENT).fitness());
    assertEquals(Fitness.GONE, after(1, Contact.SILENT).fitness());
  }

  @Test
  void aNewMemberThatNeverAnswersIsGone() {
    assertEquals(Fitness.GONE, after(61, Contact.UNCALLED).fitness());
  }

  @Test
  void aClosedPortCountsSoonerThanSilenceUnlessTheMemberOpensItsStore() {
    assertEquals(Fitness.SILENT, after(3, Contact.ENDED).fitness());
    assertEquals(Fitness.GONE, after(1, Contact.ENDED).fitness());
    report.clearLast();
    assertEquals(Fitness.SILENT, after(10, Contact.ENDED).fitness());
  }

  @Test
  void aLeaderBelievesTheSteadinessOfAMemberUntilItSeesAnOutage() {
    report.setFitMillis(60_000);
    assertEquals(Duration.ofMinutes(1), after(1, Contact.ANSWERS).steady());
    assertEquals(Duration.ZERO, after(2, Contact.SILENT).steady());
    assertEquals(Duration.ofSeconds(1), after(1, Contact.ANSWERS).steady());
  }
}

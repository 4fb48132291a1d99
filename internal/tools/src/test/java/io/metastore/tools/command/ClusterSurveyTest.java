package io.metastore.tools.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.ClusterMember;
import io.metastore.api.Status;
import io.metastore.api.StatusReport;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.ClusterReport;
import io.metastore.core.message.MemberReport;
import io.metastore.tools.health.ClusterFindings.Level;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ClusterSurveyTest {
  private static final StatusReport SILENT =
      new StatusReport.Failed(MetastoreException.of(ErrorCode.TIMEOUT));
  private static final List<URI> URLS = List.of(URI.create("http://n"));
  private static final ClientView ELECTING = view(answer(0, 2), answer(0, 2));

  private static StatusReport answer(long leader, long term, String... errors) {
    return new StatusReport.Answered(
        new Status(
            new Status.Member(1, 1, "3.7.1", false),
            7,
            new Status.Raft(leader, term, 1, 1),
            new Status.Sizes(1, 1),
            List.of(errors)),
        0,
        Duration.ZERO);
  }

  private static ClusterMember member(int id, List<URI> urls) {
    return new ClusterMember(id, "n" + id, List.of(), urls, false, false);
  }

  private static ClientView view(StatusReport first, StatusReport second) {
    return new ClientView(
        Map.of(member(1, URLS), first, member(2, URLS), second), null, List.of(), List.of());
  }

  private static ClientView led(long term, String... errors) {
    return view(answer(1, term, errors), answer(1, term, errors));
  }

  /** Returns a view in which only n1 reaches n2. */
  private static ClientView tunnelled(List<URI> urls, boolean ready) {
    ClusterReport.Builder overview = ClusterReport.newBuilder().setReporter(1);
    ClusterReport.Entry.Builder second = overview.addMembersBuilder().setAnswers(true);
    second.getMemberBuilder().setID(2);
    second.getReportBuilder().setVersion("0.7.0").getStatusBuilder().setLeader(1);
    if (ready) {
      second.getReportBuilder().setClients(MemberReport.Clients.getDefaultInstance());
    }
    return new ClientView(
        Map.of(member(1, URLS), answer(1, 1), member(2, urls), SILENT),
        overview.build(),
        List.of(),
        List.of());
  }

  /** Runs a survey whose reads succeed after some failures, and returns its JSON. */
  private static String assertVerdict(
      Level level, String words, List<ClientView> views, ErrorCode... failures) throws Exception {
    Queue<ErrorCode> reads = new ArrayDeque<>(List.of(failures));
    ClusterHealth health =
        ClusterSurvey.judge(
            views.iterator()::next,
            answers -> answers,
            () -> Optional.ofNullable(reads.poll()).map(MetastoreException::of));
    String json = health.row().json();
    assertEquals(level, health.level(), json);
    assertTrue(json.contains(words), json);
    return json;
  }

  @Test
  void anElectionIsCriticalOnlyIfItOutlastsARead() throws Exception {
    assertVerdict(Level.HEALTHY, "leader", List.of(ELECTING, led(2)));
    assertVerdict(Level.CRITICAL, "has no leader", List.of(ELECTING, ELECTING), ErrorCode.TIMEOUT);
  }

  @Test
  void aVoterWithoutALeaderIsAskedAgainAfterTheRead() throws Exception {
    ClientView mixed = view(answer(1, 2), answer(0, 1));
    assertVerdict(Level.HEALTHY, "leader", List.of(mixed, led(2)));
    assertVerdict(Level.DEGRADED, "n2 knows no leader", List.of(mixed, mixed));
  }

  @Test
  void onlyAMemberThatAnswersProvesALostQuorum() throws Exception {
    assertVerdict(Level.HEALTHY, "leader", List.of(view(SILENT, SILENT), led(1)));
    assertVerdict(Level.CRITICAL, "no quorum: 1 of 2", List.of(view(answer(0, 1), SILENT)));
  }

  @Test
  void aReadIsRepeatedOnlyUnderANewLeader() throws Exception {
    assertVerdict(Level.HEALTHY, "leader", List.of(led(1), led(2)), ErrorCode.TIMEOUT);
    assertVerdict(Level.CRITICAL, "Reads through", List.of(led(1), led(1)), ErrorCode.TIMEOUT);
    assertVerdict(
        Level.CRITICAL,
        "Reads through",
        List.of(led(1), led(2)),
        ErrorCode.TIMEOUT,
        ErrorCode.TIMEOUT);
  }

  @Test
  void theListOfALaggingMemberIsFetchedAgainAfterTheRead() throws Exception {
    assertVerdict(
        Level.HEALTHY,
        "n2 is up, but does not answer this command",
        List.of(tunnelled(List.of(), true), tunnelled(URLS, true)));
  }

  @Test
  void aServerThatHasNotPublishedItsUrlsIsNotReady() throws Exception {
    ClientView starting = tunnelled(List.of(), false);
    assertVerdict(Level.DEGRADED, "n2 is not ready", List.of(starting, starting));
  }

  @Test
  void aRefusalByTheWholeClusterSendsNobodyToOtherMembers() throws Exception {
    ClientView damaged = led(1, "memberID:1 alarm:CORRUPT");
    String json =
        assertVerdict(Level.CRITICAL, "Alarm CORRUPT", List.of(damaged, damaged), ErrorCode.CORRUPT)
            + assertVerdict(
                Level.CRITICAL,
                "not completed its copy",
                List.of(led(1), led(1)),
                ErrorCode.MIRROR_INCOMPLETE);
    assertFalse(json.contains("try their endpoints"), json);
  }

  @ParameterizedTest
  @ValueSource(strings = {"SILENCE", "CLOSED_PORT"})
  void aMemberThatFailsAfterItsAnswerIsNotTakenForHealthy(String obstacle) throws Exception {
    AtomicBoolean failed = new AtomicBoolean();
    ClusterHealth health =
        ClusterSurvey.judge(
            () -> view(answer(1, 1), failed.get() ? SILENT : answer(1, 1)),
            answers -> {
              ClusterReport.Builder report = ClusterReport.newBuilder().setReporter(1);
              ClusterReport.Entry.Builder first = report.addMembersBuilder().setAnswers(true);
              first.getMemberBuilder().setID(1);
              first.getReportBuilder().getStatusBuilder().setLeader(1);
              report
                  .addMembersBuilder()
                  .setAnswers(!failed.get())
                  .setObstacle(obstacle)
                  .getMemberBuilder()
                  .setID(2);
              return new ClientView(answers.members(), report.build(), List.of(), List.of());
            },
            () -> {
              failed.set(true);
              return Optional.empty();
            });
    assertEquals(Level.DEGRADED, health.level());
    assertTrue(health.row().json().contains("Member n2 does not answer"), health.row()::json);
  }
}

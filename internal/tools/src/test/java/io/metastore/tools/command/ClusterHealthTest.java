package io.metastore.tools.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.ClusterMember;
import io.metastore.api.Status;
import io.metastore.api.StatusReport;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.ClusterReport;
import io.metastore.core.message.MemberReport;
import io.metastore.protocol.StatusTexts;
import io.metastore.tools.command.ClusterHealth.Level;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ClusterHealthTest {
  private static final ClusterReport OF_ETCD = ClusterReport.getDefaultInstance();

  private static StatusReport answer(long applied, long bytes, String version) {
    return new StatusReport.Answered(
        new Status(
            new Status.Member(1, 1, version, false),
            7,
            new Status.Raft(1, 1, applied, applied),
            new Status.Sizes(bytes, bytes),
            List.of()),
        1000,
        Duration.ZERO);
  }

  private static void assertVerdict(Level level, String problem, StatusReport second) {
    ClusterHealth health =
        new ClusterHealth(
            Map.of(
                new ClusterMember(1, "n1", List.of(), List.of(), false),
                answer(9000, 800, "3.7.1"),
                new ClusterMember(2, "n2", List.of(), List.of(), false),
                second),
            OF_ETCD,
            null);
    assertEquals(level, health.level());
    assertTrue(health.row().json().contains("\"problems\":[" + problem), health.row()::json);
  }

  @Test
  void aClusterThatServesButNeedsAttentionIsDegraded() {
    assertVerdict(Level.HEALTHY, "]", answer(4000, 1, "3.7.1"));
    assertVerdict(
        Level.DEGRADED, "\"Member n2 cannot reach its leader", reporting(StatusTexts.STALLED));
    assertVerdict(
        Level.DEGRADED, "\"Member n2 is 5001 log entries behind", answer(3999, 1, "3.7.1"));
    assertVerdict(
        Level.DEGRADED, "\"The store of n2 is near its quota", answer(9000, 801, "3.7.1"));
    assertVerdict(Level.DEGRADED, "\"The members have different", answer(9000, 1, "3.6.0"));
    assertVerdict(
        Level.DEGRADED,
        "\"Member n2 does not answer",
        new StatusReport.Failed(MetastoreException.of(ErrorCode.TIMEOUT)));
  }

  private static ClusterHealth withReplica(StatusReport voter, StatusReport replica, URI... urls) {
    return new ClusterHealth(
        Map.of(
            new ClusterMember(1, "n1", List.of(), List.of(), false),
            voter,
            new ClusterMember(2, "a", List.of(), List.of(urls), true, true),
            replica),
        OF_ETCD,
        null);
  }

  private static void assertNote(String note, StatusReport replica, URI... urls) {
    ClusterHealth health = withReplica(answer(9000, 1, "3.7.1"), replica, urls);
    String json = health.row().json();
    assertEquals(Level.HEALTHY, health.level(), json);
    assertTrue(json.contains("\"problems\":[],\"notes\":[" + note), json);
    assertTrue(json.contains("\"role\":\"replica\""), json);
  }

  private static StatusReport reporting(String error) {
    return new StatusReport.Answered(
        new Status(
            new Status.Member(2, 1, "3.7.1", true),
            7,
            new Status.Raft(1, 1, 9000, 9000),
            new Status.Sizes(1, 1),
            List.of(error)),
        0,
        Duration.ZERO);
  }

  @Test
  void theTroubleOfAReplicaIsOnlyANote() {
    StatusReport silent = new StatusReport.Failed(MetastoreException.of(ErrorCode.TIMEOUT));
    assertNote("]", answer(9000, 1, "3.6.0"));
    assertNote("\"Member a is 5001 log entries behind", answer(3999, 1, "3.7.1"));
    assertNote("\"Replica a does not answer", silent, URI.create("http://a:2379"));
    assertNote("\"Replica a does not answer", silent);
    assertNote("\"Member a reports: alarm:NOSPACE", reporting("alarm:NOSPACE"));
    assertEquals(Level.CRITICAL, withReplica(silent, reporting("alarm:NOSPACE")).level());
  }

  @Test
  void aLeaderThatOnlyTheClientCannotReachIsNoOutage() {
    ClusterHealth health =
        withReplica(
            new StatusReport.Failed(MetastoreException.of(ErrorCode.TIMEOUT)),
            answer(1, 1, "3.7.1"));
    assertEquals(Level.DEGRADED, health.level());
    assertTrue(health.row().json().contains("[\"Member n1 does not answer"), health.row()::json);
  }

  @Test
  void whatOnlyTheMembersKnowCountsToo() {
    var members =
        Map.of(new ClusterMember(1, "n1", List.of(), List.of(), false), answer(1, 1, "3.7.1"));
    Map.of(
            "damaged file",
            MemberReport.newBuilder().setDamaged(true),
            "archive",
            MemberReport.newBuilder().setArchive(MemberReport.Backup.newBuilder().setFailures(1)))
        .forEach(
            (problem, report) -> {
              ClusterReport.Builder overview = ClusterReport.newBuilder();
              overview
                  .addMembersBuilder()
                  .setAnswers(true)
                  .setReport(report)
                  .getMemberBuilder()
                  .setID(1);
              ClusterHealth health = new ClusterHealth(members, overview.build(), null);
              assertEquals(Level.DEGRADED, health.level());
              assertTrue(health.row().json().contains(problem), health.row()::json);
            });
    assertTrue(
        new ClusterHealth(members, null, null).row().json().contains("n1 could not be checked"));
  }
}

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
import io.metastore.protocol.DiskAlarmIds;
import io.metastore.protocol.StatusTexts;
import io.metastore.tools.health.ClusterFindings.Level;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ClusterHealthTest {
  private static final ClusterReport OF_ETCD = ClusterReport.getDefaultInstance();
  private static final Map<ClusterMember, StatusReport> ALONE =
      Map.of(new ClusterMember(1, "n1", List.of(), List.of(), false, false), answer(1, 1, "3.7.1"));

  private static ClusterHealth judge(
      Map<ClusterMember, StatusReport> members, @Nullable ClusterReport overview) {
    return new ClusterHealth(new ClientView(members, overview, List.of(), List.of()), List.of());
  }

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
        judge(
            Map.of(
                new ClusterMember(1, "n1", List.of(), List.of(), false, false),
                answer(9000, 800, "3.7.1"),
                new ClusterMember(2, "n2", List.of(), List.of(), false, false),
                second),
            OF_ETCD);
    assertEquals(level, health.level());
    assertTrue(health.row().json().contains("\"problems\":[" + problem), health.row()::json);
  }

  @Test
  void aClusterThatServesButNeedsAttentionIsDegraded() {
    assertVerdict(Level.HEALTHY, "]", answer(4000, 1, "3.7.1"));
    assertVerdict(
        Level.DEGRADED, "\"Member n2 cannot reach its leader", reporting(StatusTexts.LAGGING));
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
    return judge(
        Map.of(
            new ClusterMember(1, "n1", List.of(), List.of(), false, false),
            voter,
            new ClusterMember(2, "a", List.of(), List.of(urls), true, true),
            replica),
        OF_ETCD);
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

  private static void assertReported(Level level, String text, MemberReport.Builder report) {
    ClusterReport.Builder overview = ClusterReport.newBuilder();
    report.getStatusBuilder().setLeader(1);
    overview.addMembersBuilder().setAnswers(true).setReport(report).getMemberBuilder().setID(1);
    ClusterHealth health = judge(ALONE, overview.build());
    assertEquals(level, health.level(), health.row()::json);
    assertTrue(health.row().json().contains(text), health.row()::json);
  }

  @Test
  void shortLivedCertificatesAndRareSnapshotsAreHealthyUntilTheyFail() {
    MemberReport.Builder tls = MemberReport.newBuilder();
    tls.addCertificatesBuilder().setSecondsLeft(3600);
    assertReported(Level.HEALTHY, "expires in", tls);
    tls.getCertificatesBuilder(0).setSecondsLeft(-1);
    assertReported(Level.DEGRADED, "has expired", tls);

    MemberReport.Builder monthly = MemberReport.newBuilder();
    monthly.getSnapshotsBuilder().setAgeSeconds(Duration.ofDays(20).toSeconds());
    assertReported(Level.HEALTHY, "20 days old", monthly);
    monthly.getSnapshotsBuilder().setFailing(true);
    assertReported(Level.DEGRADED, "cannot save", monthly);
  }

  private static ClusterMember listed(int id) {
    return new ClusterMember(
        id, "n" + id, List.of(), List.of(URI.create("http://n" + id)), false, false);
  }

  @Test
  void aMemberThatOnlyTheClientMissesGetsNoDestructiveAdvice() {
    StatusReport silent = new StatusReport.Failed(MetastoreException.of(ErrorCode.TIMEOUT));
    Map<ClusterMember, StatusReport> members =
        Map.of(listed(1), answer(1, 1, "3.7.1"), listed(2), silent, listed(3), silent);
    String ofEtcd = judge(members, OF_ETCD).row().json();
    assertTrue(ofEtcd.contains("n2 does not answer this command"), ofEtcd);
    assertFalse(ofEtcd.contains("remove") || ofEtcd.contains("empty"), ofEtcd);

    ClusterReport.Builder overview = ClusterReport.newBuilder().setReporter(1);
    for (int id = 1; id <= 3; id++) {
      overview.addMembersBuilder().setAnswers(true).getMemberBuilder().setID(id);
    }
    assertEquals(Level.HEALTHY, judge(members, overview.build()).level());

    MemberReport.Builder restarting = overview.getMembersBuilder(2).getReportBuilder();
    restarting.getStatusBuilder().setLeader(1);
    String json = judge(members, overview.build()).row().json();
    assertTrue(json.contains("\"problems\":[\"Member n3 is not ready for clients"), json);
    restarting.setClients(MemberReport.Clients.getDefaultInstance());
    assertEquals(Level.HEALTHY, judge(members, overview.build()).level());
  }

  @Test
  void theFenceOfAMigrationIsNoDamage() {
    StatusReport fenced = reporting("memberID:21754143878239301 alarm:CORRUPT");
    ClusterHealth health = judge(Map.of(listed(1), fenced), OF_ETCD);
    String json = health.row().json();
    assertEquals(Level.CRITICAL, health.level());
    assertTrue(json.contains("A migration has fenced"), json);
    assertFalse(json.contains("damaged") || json.contains("replace"), json);
  }

  @Test
  void aLateReportAloneIsNoPartition() {
    Map<ClusterMember, StatusReport> members =
        Map.of(listed(1), answer(1, 1, "3.7.1"), listed(2), answer(1, 1, "3.7.1"));
    ClusterReport.Builder overview = ClusterReport.newBuilder().setReporter(1);
    ClusterReport.Entry.Builder reporter = overview.addMembersBuilder().setAnswers(true);
    reporter.getMemberBuilder().setID(1);
    reporter.getReportBuilder().getStatusBuilder().setLeader(1);
    overview.addMembersBuilder().getMemberBuilder().setID(2);
    assertEquals(Level.HEALTHY, judge(members, overview.build()).level());

    overview.getMembersBuilder(1).setObstacle("CLOSED_PORT");
    String json = judge(members, overview.build()).row().json();
    assertTrue(json.contains("n2 runs, but is cut off from n1 (connection refused"), json);
  }

  @Test
  void aDiskBelowItsReserveIsAProblemWithoutAnAlarm() {
    MemberReport.Builder report = MemberReport.newBuilder();
    report.addDisksBuilder().setReserveBytes(100).setFreeBytes(100);
    assertReported(Level.HEALTHY, "running out of space", report);
    report.getDisksBuilder(0).setFreeBytes(99);
    assertReported(Level.DEGRADED, "nearly full", report);
  }

  @Test
  void whatOnlyTheMembersKnowCountsToo() {
    assertReported(Level.DEGRADED, "damaged file", MemberReport.newBuilder().setDamaged(true));
    assertReported(
        Level.DEGRADED,
        "archive",
        MemberReport.newBuilder().setArchive(MemberReport.Backup.newBuilder().setFailures(1)));
    assertTrue(judge(ALONE, null).row().json().contains("n1 could not be checked"));
  }

  private static ClusterReport.Builder reportAt(long... applied) {
    ClusterReport.Builder overview = ClusterReport.newBuilder().setReporter(1);
    for (long index : applied) {
      ClusterReport.Entry.Builder entry = overview.addMembersBuilder().setAnswers(true);
      entry.getMemberBuilder().setID(overview.getMembersCount());
      entry.getReportBuilder().setClients(MemberReport.Clients.getDefaultInstance());
      entry.getReportBuilder().getStatusBuilder().setLeader(1);
      entry.getReportBuilder().getStatusBuilder().setRaftIndex(index).setRaftAppliedIndex(index);
    }
    return overview;
  }

  private static void assertLags(List<String> lags, ClusterHealth health) {
    String json = health.row().json();
    assertEquals(
        lags,
        Pattern.compile("\"lag\":(\\d+)").matcher(json).results().map(lag -> lag.group(1)).toList(),
        json);
  }

  @Test
  void noMemberIsComparedWithALaterSample() {
    StatusReport early = answer(100, 1, "3.7.1");
    StatusReport silent = new StatusReport.Failed(MetastoreException.of(ErrorCode.TIMEOUT));
    ClusterHealth health =
        judge(Map.of(listed(1), early, listed(2), silent), reportAt(50_000, 49_997).build());
    assertLags(List.of("0", "3"), health);
    assertEquals(Level.HEALTHY, health.level());

    // Only the command has reached n2, and that was before the report.
    ClusterReport.Builder overview = reportAt(50_000, 0);
    overview.getMembersBuilder(1).setAnswers(false).clearReport();
    assertLags(
        List.of("0", "2"),
        judge(Map.of(listed(1), early, listed(2), answer(98, 1, "3.7.1")), overview.build()));

    // The second URL of an etcd has answered, after the first has been silent.
    Status late = ((StatusReport.Answered) answer(50_000, 1, "3.7.1")).status();
    StatusReport second = new StatusReport.Answered(late, 0, Duration.ofSeconds(4));
    assertLags(List.of("0", "0"), judge(Map.of(listed(1), early, listed(2), second), OF_ETCD));
  }

  @Test
  void eachFindingAboutAMemberIsInItsRow() {
    ClusterReport.Builder overview = reportAt(9000, 1);
    overview
        .getMembersBuilder(0)
        .getReportBuilder()
        .getStatusBuilder()
        .addErrors("memberID:" + Long.toUnsignedString(DiskAlarmIds.of(1)) + " alarm:NOSPACE");
    overview.getMembersBuilder(1).getReportBuilder().setDamaged(true);
    StatusReport silent = new StatusReport.Failed(MetastoreException.of(ErrorCode.TIMEOUT));
    String json =
        judge(Map.of(listed(1), silent, listed(2), silent), overview.build()).row().json();
    assertTrue(json.contains("\"findings\":[\"disk full\",\"client URL fails\"]"), json);
    assertTrue(
        json.contains("\"findings\":[\"damaged file\",\"far behind\",\"client URL fails\"]"), json);
  }
}

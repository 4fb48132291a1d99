package io.metastore.tools.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.metastore.core.message.ClusterReport;
import io.metastore.core.message.ClusterReport.Entry;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberReport;
import io.metastore.core.message.QuotaStatus;
import io.metastore.core.message.StatusResponse;
import io.metastore.protocol.QuotaFigures;
import io.metastore.protocol.StatusTexts;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ClusterFindingsTest {
  private static Entry.Builder silent(long id) {
    return Entry.newBuilder().setMember(Member.newBuilder().setID(id).setName("n" + id));
  }

  private static Entry.Builder member(long id, long leader, long term, long applied) {
    StatusResponse.Builder status =
        StatusResponse.newBuilder()
            .setLeader(leader)
            .setRaftTerm(term)
            .setRaftIndex(applied)
            .setRaftAppliedIndex(applied);
    return silent(id).setAnswers(true).setReport(MemberReport.newBuilder().setStatus(status));
  }

  private static ClusterReport.Builder cluster(Entry.Builder... members) {
    return ClusterReport.newBuilder()
        .addAllMembers(Stream.of(members).map(Entry.Builder::build).toList());
  }

  private static ClusterFindings judge(ClusterReport.Builder cluster) {
    return new ClusterFindings(ObservedCluster.of(cluster.build()), false, List.of());
  }

  private static List<String> summaries(ClusterReport.Builder cluster) {
    return judge(cluster).all().stream().map(found -> found.diagnosis().cause()).toList();
  }

  private static boolean advisesAReplacement(ClusterReport.Builder cluster) {
    return judge(cluster).all().stream()
        .anyMatch(found -> found.diagnosis().remedy().contains("empty data directory"));
  }

  @Test
  void onlyAQuorumCanGiveAMemberItsDataBack() {
    assertEquals(
        List.of(true, false),
        List.of(
            advisesAReplacement(cluster(member(1, 1, 1, 1), member(2, 1, 1, 1), silent(3))),
            advisesAReplacement(cluster(member(1, 0, 1, 1), silent(2), silent(3)))));
  }

  @Test
  void theNewestTermNamesTheLeaderAndAMemberWithoutReportsIsNoProblem() {
    ClusterReport.Builder cluster =
        cluster(member(1, 1, 4, 90), member(2, 2, 5, 100), silent(3).setAnswers(true));
    ClusterFindings findings = judge(cluster);
    assertEquals(
        List.of("follower", "leader", "follower"),
        findings.cluster.members().stream().map(findings::role).toList());
    assertEquals(10, findings.cluster.members().getFirst().lag());
    assertEquals(List.of(), summaries(cluster));
  }

  @Test
  void theFullestQuotasAreNamedOnceAndTheRestIsCounted() {
    List<QuotaStatus> quotas =
        IntStream.rangeClosed(79, 87)
            .mapToObj(
                keys ->
                    QuotaStatus.newBuilder()
                        .setPrefix(ByteString.copyFromUtf8("/" + keys))
                        .setKeys(keys)
                        .setKeysMax(100)
                        .build())
            .toList();
    ClusterReport.Builder cluster = cluster(member(1, 1, 4, 90), member(2, 1, 4, 90));
    cluster
        .getMembersBuilderList()
        .forEach(each -> each.getReportBuilder().setFullQuotas(QuotaFigures.nearlyFull(quotas)));

    List<String> found = summaries(cluster);

    assertEquals(6, found.size());
    assertEquals("The prefix /87 uses 87 % of its quota of keys", found.getFirst());
    assertEquals("In all, 7 quotas are nearly full, or full", found.getLast());
    assertEquals(ClusterFindings.Level.HEALTHY, judge(cluster).level());
  }

  @Test
  void aClusterThatHasShrunkSaysSo() {
    Entry.Builder last = member(1, 1, 4, 90);
    last.getReportBuilder().setVotersMissing(2);
    assertEquals(List.of("The cluster lacks 2 of its voters"), summaries(cluster(last)));
  }

  @Test
  void aSealAndAnObstacleToTheRestoreAreReported() {
    Entry.Builder leader = member(1, 1, 4, 90);
    leader.getReportBuilder().setSealed(true).setRestoreObstacle("no mount");
    assertEquals(
        List.of(
            "The cluster is sealed, and refuses writes, because most voters have stopped",
            "New instances would not take this cluster over: no mount"),
        summaries(cluster(leader)));
  }

  @Test
  void aSideBranchIsNoFailureToWrite() {
    Entry.Builder side = member(1, 1, 4, 90);
    side.getReportBuilder().setUnchosenSeries("series").getArchiveBuilder().setFailures(1);
    assertEquals(
        List.of(
            "A restore would not bring back this cluster: it writes a side branch of the archive, or the main line is in doubt"),
        summaries(cluster(side)));
  }

  @Test
  void aLostQuorumComesFirst() {
    assertEquals(
        List.of(
            "The cluster has no quorum: 1 of 3 voters answer",
            "Member n2 does not answer",
            "Member n3 does not answer"),
        summaries(cluster(member(1, 2, 4, 90), silent(2), silent(3))));
  }

  @Test
  void criticalProblemsComeBeforeWarnings() {
    Entry.Builder troubled = member(2, 1, 1, 10);
    troubled.getReportBuilder().getStatusBuilder().addErrors("memberID:2 alarm:NOSPACE");
    troubled
        .getReportBuilder()
        .addDisks(MemberReport.Disk.newBuilder().setFreeBytes(199).setReserveBytes(100))
        .setSnapshots(MemberReport.Backup.newBuilder().setAgeSeconds(9 * 86_400))
        .setArchive(MemberReport.Backup.newBuilder().setFailures(1))
        .addCertificates(
            MemberReport.Certificate.newBuilder().setPurpose("clients").setSecondsLeft(5 * 86_400))
        .addCertificates(
            MemberReport.Certificate.newBuilder().setPurpose("peers").setSecondsLeft(-1));
    assertEquals(
        List.of(
            "Alarm NOSPACE of n2: puts are refused",
            "The certificate of n2 for peers has expired",
            "Member n2 is 5990 log entries behind",
            "Member n2 cannot write to the archive in time, or cannot delete old files",
            "A disk of n2 is running out of space",
            "The newest snapshot of n2 is 9 days old",
            "The certificate of n2 for clients expires in 5 days"),
        summaries(cluster(member(1, 1, 1, 6000), troubled)));
  }

  @Test
  void aFollowerThatCannotServeIsCritical() {
    Entry.Builder lagging = member(2, 1, 1, 10);
    lagging.getReportBuilder().getStatusBuilder().addErrors(StatusTexts.LAGGING);
    ClusterReport.Builder cluster = cluster(member(1, 1, 1, 10), lagging);
    assertEquals(
        List.of("Member n2 cannot reach its leader or is far behind it"), summaries(cluster));
    ClusterFindings findings = judge(cluster);
    assertEquals("critical", findings.health(findings.cluster.members().getLast()));
  }

  private static Entry.Builder replica(Entry.Builder entry) {
    entry.getMemberBuilder().setIsLearner(true).setMetastoreReplica(true);
    return entry;
  }

  @Test
  void theTroubleOfAReplicaIsOnlyANote() {
    ClusterReport.Builder cluster =
        cluster(member(1, 1, 1, 6000), replica(silent(2)), replica(member(3, 0, 1, 10)));
    assertEquals(List.of(), summaries(cluster));
    ClusterFindings findings = judge(cluster);
    assertEquals(
        List.of("leader", "replica", "replica"),
        findings.cluster.members().stream().map(findings::role).toList());
    assertEquals(
        List.of(
            "Replica n2 does not answer",
            "Member n3 knows no leader",
            "Member n3 is 5990 log entries behind"),
        findings.notes().stream().map(found -> found.diagnosis().cause()).toList());
  }
}

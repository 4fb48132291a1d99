package io.metastore.app.server;

import io.metastore.app.account.TrafficReports;
import io.metastore.app.grpc.OverviewSource;
import io.metastore.core.message.CallerReport;
import io.metastore.core.message.ClusterReport;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.MemberReport;
import io.metastore.core.message.PeerNothing;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.message.TrafficReport;
import io.metastore.protocol.Obstacle;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.Node;
import io.metastore.raft.StoreStatistics;
import io.metastore.tools.health.ClusterFindings;
import io.metastore.tools.health.ObservedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Figures of a node and of its peers, for the Overview service. Thread-safe.
 *
 * @param node the member that asks the others
 */
record NodeOverview(Node node) implements OverviewSource {
  private static final Logger LOG = LoggerFactory.getLogger(NodeOverview.class);

  /** Time after which a member counts as silent. */
  private static final Duration ANSWER_MAX = Duration.ofSeconds(2);

  /** The same for the traffic. It is longer, because the most overloaded member matters most. */
  private static final Duration TRAFFIC_ANSWER_MAX = Duration.ofSeconds(5);

  private static final PeerRequest STATUS =
      PeerRequest.newBuilder()
          .setStatus(PeerNothing.getDefaultInstance())
          .setTimeoutMillis(ANSWER_MAX.toMillis())
          .build();

  @Override
  public CallerReport revisions() {
    StoreStatistics store = node.storeStatistics();
    return CallerReport.newBuilder()
        .setRevision(store.revision())
        .setCompactRevision(Math.max(0, store.compactedRevision()))
        .addAllGaps(node.report().gaps())
        .build();
  }

  @Override
  public CompletableFuture<ClusterReport> cluster(Duration timeout) {
    return cluster(timeout, member -> true);
  }

  /** Returns the report of some members. The other members are not asked. */
  CompletableFuture<ClusterReport> cluster(Duration timeout, Predicate<Member> wanted) {
    return collect(STATUS, timeout, wanted);
  }

  @Override
  public CompletableFuture<ClusterReport> events(int count, Duration timeout) {
    return collect(STATUS.toBuilder().setEventsMax(count).build(), timeout, member -> true);
  }

  @Override
  public CompletableFuture<TrafficReport> traffic(Duration timeout) {
    // The rest of the caller's time is for the sum and its way back.
    long waitMillis = Math.min(TRAFFIC_ANSWER_MAX.toMillis(), timeout.toMillis() * 3 / 4);
    var question = STATUS.toBuilder().setWithTraffic(true).setTimeoutMillis(waitMillis);
    return collect(question.build(), timeout, member -> true).thenApply(TrafficReports::ofCluster);
  }

  private CompletableFuture<ClusterReport> collect(
      PeerRequest question, Duration timeout, Predicate<Member> wanted) {
    // Not linearizable: the report is needed most when there is no leader.
    return node.cluster()
        .memberList(MemberListRequest.getDefaultInstance(), timeout)
        .thenCompose(list -> ask(list.getMembersList().stream().filter(wanted).toList(), question));
  }

  private CompletableFuture<ClusterReport> ask(List<Member> members, PeerRequest question) {
    List<CompletableFuture<ClusterReport.Entry>> answers =
        members.stream().map(member -> ask(member, question)).toList();
    return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
        .thenApply(
            all ->
                ClusterReport.newBuilder()
                    .setReporter(node.consensus().memberId())
                    .addAllMembers(answers.stream().map(CompletableFuture::join).toList())
                    .addAllAlarms(node.store().alarms())
                    .build());
  }

  private CompletableFuture<ClusterReport.Entry> ask(Member member, PeerRequest question) {
    ClusterReport.Entry.Builder entry = ClusterReport.Entry.newBuilder().setMember(member);
    return report(member.getID(), question)
        .handle(
            (report, failure) ->
                failure == null
                    ? entry.setAnswers(true).setReport(report).build()
                    : entry.setObstacle(Obstacle.of(failure).name()).build());
  }

  private CompletableFuture<MemberReport> report(long member, PeerRequest question) {
    return member == node.consensus().memberId()
        ? node.report().answer(question)
        : node.ask(member, question.toBuilder(), Duration.ofMillis(question.getTimeoutMillis()))
            .thenApply(PeerResponse::getReport);
  }

  /** Logs the members' releases if they differ. An upgrade restarts each member, so each logs. */
  void logMixedReleases(String name) {
    var _ =
        node.cluster()
            .memberList(MemberListRequest.getDefaultInstance(), ANSWER_MAX)
            .thenApply(
                list ->
                    list.getMembersList().stream()
                        .filter(each -> !each.getMetastoreReplica())
                        .toList())
            .thenCompose(members -> ask(members.size() > 1 ? members : List.of(), STATUS))
            .whenComplete(
                (report, failure) -> {
                  if (failure != null) {
                    LOG.debug("the releases of the members are unknown", failure);
                    return;
                  }
                  new ClusterFindings(ObservedCluster.of(report), false, List.of())
                      .mixedVersions()
                      .ifPresent(
                          mixed ->
                              LogLine.info(LOG)
                                  .addKeyValue("name", name)
                                  .log(mixed.diagnosis().text()));
                });
  }
}

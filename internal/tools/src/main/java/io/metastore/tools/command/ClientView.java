package io.metastore.tools.command;

import io.metastore.api.ClusterMember;
import io.metastore.api.Status;
import io.metastore.api.StatusReport;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.AlarmType;
import io.metastore.core.message.ClusterReport;
import io.metastore.core.message.ClusterReport.Entry;
import io.metastore.core.message.MemberListResponse;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.message.StatusResponse;
import io.metastore.protocol.Diagnosis;
import io.metastore.protocol.Obstacle;
import io.metastore.protocol.StatusTexts;
import io.metastore.tools.context.RepeatedEndpoints;
import io.metastore.tools.health.ClientEvidence;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A cluster as a client finds it. A member is up if it answers the client or the reporting member
 * (ADR 100).
 *
 * @param members the results of the client's own calls of {@code Status}, which etcd answers too.
 *     Empty if the client could not log in
 * @param overview the report of one member. That of etcd has no members. Null if none has come
 * @param endpoints the URLs that the user has named
 */
record ClientView(
    Map<ClusterMember, StatusReport> members,
    @Nullable ClusterReport overview,
    List<EndpointProbe> probes,
    List<URI> endpoints) {
  static final ClientView EMPTY = new ClientView(Map.of(), null, List.of(), List.of());

  private static final Pattern ALARM =
      Pattern.compile("(?:memberID:\\s*(\\d+)\\s+)?alarm:\\s*(NOSPACE|CORRUPT)");

  static boolean hasLeader(StatusReport report) {
    return report instanceof StatusReport.Answered own && own.status().raft().leaderId() != 0;
  }

  boolean knowsLeader() {
    return entries().stream().anyMatch(entry -> entry.getReport().getStatus().getLeader() != 0);
  }

  /** Returns the newest term in which a member knows a leader; 0 if none does. */
  long leaderTerm() {
    return entries().stream()
        .map(entry -> entry.getReport().getStatus())
        .filter(status -> status.getLeader() != 0)
        .mapToLong(StatusResponse::getRaftTerm)
        .max()
        .orElse(0);
  }

  /** Returns true if members answer, but have no leader and are too few to elect one. */
  boolean lacksQuorum() {
    List<Entry> voters =
        entries().stream().filter(each -> !each.getMember().getIsLearner()).toList();
    return !knowsLeader()
        && entries().stream().anyMatch(Entry::getAnswers)
        && voters.stream().filter(Entry::getAnswers).count() <= voters.size() / 2;
  }

  /**
   * Returns false if a read may make this view obsolete: a voter is without its leader, or the list
   * is that of a member that has not yet learnt the URLs of another.
   */
  boolean isSettled() {
    return knowsLeader()
        && entries().stream()
            .filter(each -> each.hasReport() && !each.getMember().getIsLearner())
            .noneMatch(ClientView::lacksLeader)
        && members.keySet().stream()
            .noneMatch(each -> each.clientUrls().isEmpty() && isServer(each));
  }

  /** An embedded member without a client port has no URLs, and reports no version. */
  private boolean isServer(ClusterMember member) {
    return !member.clientUrls().isEmpty() || !entry(member).getReport().getVersion().isEmpty();
  }

  /** Returns the report with all that is known of each member. */
  ClusterReport report() {
    List<Entry> entries = entries();
    // A replica may report alarms that have ended, so they count only if no voter has answered.
    List<Entry> voters =
        entries.stream()
            .filter(entry -> entry.getAnswers() && !entry.getMember().getMetastoreReplica())
            .toList();
    List<AlarmMember> alarms =
        (voters.isEmpty() ? entries : voters)
            .stream()
                .flatMap(entry -> entry.getReport().getStatus().getErrorsList().stream())
                .flatMap(error -> ALARM.matcher(error).results())
                .map(ClientView::alarm)
                .distinct()
                .toList();
    return ClusterReport.newBuilder()
        .setReporter(overview == null ? 0 : overview.getReporter())
        .addAllMembers(entries)
        .addAllAlarms(alarms)
        .build();
  }

  private static AlarmMember alarm(MatchResult text) {
    return AlarmMember.newBuilder()
        .setMemberID(text.group(1) == null ? 0 : Long.parseUnsignedLong(text.group(1)))
        .setAlarm(AlarmType.valueOf(text.group(2)))
        .build();
  }

  private List<Entry> entries() {
    return members.isEmpty() && overview != null
        ? overview.getMembersList()
        : members.keySet().stream().map(this::entry).toList();
  }

  private Optional<Entry> reported(long id) {
    return Optional.ofNullable(overview).stream()
        .flatMap(report -> report.getMembersList().stream())
        .filter(each -> each.getMember().getID() == id)
        .findAny();
  }

  boolean isReportedUp(ClusterMember member) {
    return reported(member.id()).filter(Entry::getAnswers).isPresent();
  }

  private boolean answersClient(ClusterMember member) {
    // Without the word of another member, a server that has no leader would count as well.
    return members.get(member) instanceof StatusReport.Answered
        || (reported(member.id()).isPresent() && saysLeaderless(member));
  }

  /** A URL that several members advertise, such as localhost, proves nothing about one of them. */
  private boolean saysLeaderless(ClusterMember member) {
    return probes.stream()
        .filter(EndpointProbe::leaderless)
        .anyMatch(probe -> owners(probe.url()).equals(List.of(member)));
  }

  private List<ClusterMember> owners(URI url) {
    return members.keySet().stream().filter(each -> each.clientUrls().contains(url)).toList();
  }

  private Entry entry(ClusterMember member) {
    Entry.Builder entry = reported(member.id()).orElse(Entry.getDefaultInstance()).toBuilder();
    entry
        .setAnswers(entry.getAnswers() || answersClient(member))
        .getMemberBuilder()
        .setID(member.id())
        .setName(member.name())
        .setIsLearner(member.learner())
        .setMetastoreReplica(member.replica())
        .clearPeerURLs()
        .addAllPeerURLs(member.peerUrls().stream().map(URI::toString).toList())
        .clearClientURLs()
        .addAllClientURLs(member.clientUrls().stream().map(URI::toString).toList());
    if (members.get(member)
        instanceof StatusReport.Answered(Status status, long quota, Duration took)) {
      entry
          .getReportBuilder()
          .setStatus(
              StatusResponse.newBuilder()
                  .setHeader(ResponseHeader.newBuilder().setRevision(status.revision()))
                  // MetaStore names a version of etcd here, so only etcd's own counts.
                  .setVersion(isEtcd() ? status.member().version() : "")
                  .setIsLearner(status.member().learner())
                  .setLeader(status.raft().leaderId())
                  .setRaftTerm(status.raft().term())
                  .setRaftIndex(status.raft().committedIndex())
                  .setRaftAppliedIndex(status.raft().appliedIndex())
                  .setDbSize(status.sizes().totalBytes())
                  .setDbSizeQuota(quota)
                  .addAllErrors(status.errors()));
    }
    return entry.build();
  }

  private boolean isEtcd() {
    return overview != null && overview.getMembersCount() == 0;
  }

  /** Returns what the client adds to the {@link #report()}. */
  ClientEvidence evidence(boolean serves) {
    Map<Long, String> unconfirmed = new HashMap<>();
    Set<Long> cutOff = new HashSet<>();
    members.forEach(
        (member, report) -> {
          if (isCutOff(member)) {
            cutOff.add(member.id());
          } else if (report instanceof StatusReport.Failed(MetastoreException e)
              && !answersClient(member)
              && !member.clientUrls().isEmpty()
              && reported(member.id()).isEmpty()) {
            unconfirmed.put(member.id(), ClusterFailures.reason(e));
          }
        });
    return new ClientEvidence(serves, unconfirmed, cutOff);
  }

  /** A late report alone may come from a busy member, so a second sign is needed. */
  private boolean isCutOff(ClusterMember member) {
    Entry reported = reported(member.id()).orElse(null);
    if (overview == null || reported == null || reported.getAnswers() || !answersClient(member)) {
      return false;
    }
    return Obstacle.named(reported.getObstacle()) != Obstacle.SILENCE
        || lacksLeader(entry(member))
        || reported(overview.getReporter()).filter(ClientView::lacksLeader).isPresent();
  }

  private static boolean lacksLeader(Entry entry) {
    StatusResponse status = entry.getReport().getStatus();
    return status.getLeader() == 0 || status.getErrorsList().contains(StatusTexts.STALLED);
  }

  /** Returns the problem of endpoints that lead to several clusters; empty if they lead to one. */
  Optional<String> severalClusters() {
    List<MemberListResponse> clusters = new ArrayList<>();
    List<URI> urls = new ArrayList<>();
    for (EndpointProbe probe : probes) {
      MemberListResponse list = probe.members();
      if (list != null
          && endpoints.contains(probe.url())
          && clusters.stream().allMatch(other -> RepeatedEndpoints.contradict(other, list))) {
        clusters.add(list);
        urls.add(probe.url());
      }
    }
    return urls.size() < 2
        ? Optional.empty()
        : Optional.of(
            "The endpoints %s belong to different clusters, each with its own data."
                    .formatted(urls.stream().map(URI::toString).collect(Collectors.joining(", ")))
                + " Name the endpoints of one cluster only. If these servers should be one, see"
                + " \"Servers that each stay alone\" in troubleshooting.md.");
  }

  /**
   * Returns what is wrong with the client URLs of members that are up.
   *
   * @param serious true for URLs that the user has named or that fail in TLS. The others may just
   *     be of another network
   */
  List<String> unusableUrls(boolean serious) {
    List<String> texts = new ArrayList<>();
    members.forEach(
        (member, report) -> {
          if (report instanceof StatusReport.Failed(MetastoreException e)
              && isReportedUp(member)
              && isServer(member)) {
            Obstacle obstacle = Obstacle.of(e);
            boolean named = member.clientUrls().stream().anyMatch(endpoints::contains);
            if (isUnready(member)) {
              if (serious) {
                texts.add(
                    "Member %s is not ready for clients. It may be starting, stopping or catching up."
                            .formatted(ClusterHealth.name(member))
                        + " If this lasts, check its log.");
              }
            } else if (!member.clientUrls().isEmpty()
                && serious == (!member.replica() && (named || obstacle.isOfTls()))) {
              texts.add(
                  "Member %s is up, but does not answer this command at %s (%s). %s"
                      .formatted(
                          ClusterHealth.name(member),
                          member.clientUrls().getFirst(),
                          ClusterFailures.reason(e),
                          obstacle.isOfTls()
                              ? Diagnosis.forCommand(obstacle)
                              : "If clients here need it, check the network and its"
                                  + " --advertise-client-urls."));
            }
          }
        });
    return texts.stream().sorted().toList();
  }

  /** A voter that restarts answers its peers first. A script must not stop the next one yet. */
  private boolean isUnready(ClusterMember member) {
    Entry entry = entry(member);
    return !member.learner() && entry.hasReport() && !entry.getReport().hasClients();
  }

  /** Returns notes on what the verdict leaves out. */
  List<String> gaps() {
    List<String> notes = new ArrayList<>();
    members.forEach(
        (member, report) -> {
          if (report instanceof StatusReport.Answered
              && !isEtcd()
              && !isReportedUp(member)
              && !isCutOff(member)) {
            notes.add(
                "The backups, disks and certificates of %s could not be checked."
                    .formatted(ClusterHealth.name(member)));
          }
        });
    for (EndpointProbe probe : probes) {
      Diagnosis unreachable = probe.unreachable();
      if (owners(probe.url()).isEmpty() && (unreachable != null || probe.leaderless())) {
        notes.add(
            unreachable == null
                ? "The server at " + probe.url() + " has no leader."
                : unreachable.text());
      }
    }
    return notes;
  }
}

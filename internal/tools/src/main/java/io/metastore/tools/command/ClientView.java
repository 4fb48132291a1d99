package io.metastore.tools.command;

import io.metastore.api.ClusterMember;
import io.metastore.api.Status;
import io.metastore.api.StatusReport;
import io.metastore.api.StatusReport.Answered;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.ClusterReport;
import io.metastore.core.message.ClusterReport.Entry;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberListResponse;
import io.metastore.core.message.MemberReport;
import io.metastore.protocol.Diagnosis;
import io.metastore.protocol.Obstacle;
import io.metastore.tools.context.RepeatedEndpoints;
import io.metastore.tools.health.Finding;
import io.metastore.tools.health.Finding.Severity;
import io.metastore.tools.health.MemberState;
import io.metastore.tools.health.MemberState.Contact;
import io.metastore.tools.health.MemberState.UrlFailure;
import io.metastore.tools.health.ObservedCluster;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The answers that a command has got, which make one record for each member (ADR 100).
 *
 * @param members the results of the command's own calls of {@code Status}, which etcd answers too.
 *     Empty if the command could not list the members
 * @param overview the later report of one member. That of etcd has no members. Null if none has
 *     come
 * @param endpoints the URLs that the user has named
 */
record ClientView(
    Map<ClusterMember, StatusReport> members,
    @Nullable ClusterReport overview,
    List<EndpointProbe> probes,
    List<URI> endpoints) {
  /** Answers that are no further apart count as simultaneous. */
  private static final Duration MOMENT = Duration.ofSeconds(1);

  ObservedCluster state() {
    return members.isEmpty()
        ? ObservedCluster.of(report())
        : new ObservedCluster(
            report().getReporter(), members.keySet().stream().map(this::of).toList());
  }

  private ClusterReport report() {
    return overview == null ? ClusterReport.getDefaultInstance() : overview;
  }

  Optional<Entry> reported(long id) {
    return report().getMembersList().stream().filter(e -> e.getMember().getID() == id).findAny();
  }

  private boolean isEtcd() {
    return overview != null && overview.getMembersCount() == 0;
  }

  /** Takes the figures from the report. The command's own call only fills a gap in it. */
  private MemberState of(ClusterMember member) {
    Entry.Builder entry = reported(member.id()).orElse(Entry.getDefaultInstance()).toBuilder();
    entry.setMember(message(member));
    long committed = Math.max(ObservedCluster.committed(report()), committedWithin(null));
    UrlFailure failure = null;
    if (members.get(member) instanceof StatusReport.Failed(MetastoreException e)) {
      boolean named = member.clientUrls().stream().anyMatch(endpoints::contains);
      failure = new UrlFailure(ClusterFailures.reason(e), Obstacle.of(e), named);
    } else if (members.get(member) instanceof Answered own && !entry.hasReport()) {
      entry.setReport(message(own.status(), own.quotaBytes()));
      committed = committedWithin(own.took().plus(MOMENT));
    }
    return new MemberState(entry.build(), contact(member, entry.build()), committed, failure);
  }

  /** Returns the highest committed index in the answers that came within a time, or in all. */
  private long committedWithin(@Nullable Duration time) {
    long committed = 0;
    for (StatusReport report : members.values()) {
      if (report instanceof Answered one && (time == null || one.took().compareTo(time) <= 0)) {
        committed = Math.max(committed, one.status().raft().committedIndex());
      }
    }
    return committed;
  }

  private Contact contact(ClusterMember member, Entry entry) {
    boolean answered = members.get(member) instanceof Answered;
    if (entry.getAnswers() || (answered && isEtcd())) {
      return Contact.UP;
    } else if (reported(member.id()).isEmpty()) {
      Contact silent = member.clientUrls().isEmpty() ? Contact.DOWN : Contact.UNKNOWN;
      return answered ? Contact.UNCHECKED : silent;
    } else if (!answered && !saysLeaderless(member)) {
      return Contact.DOWN;
    }
    // A late report alone may come from a busy member, so a second sign is needed.
    return Obstacle.named(entry.getObstacle()) != Obstacle.SILENCE
            || lacksLeader(entry)
            || reported(report().getReporter()).filter(ClientView::lacksLeader).isPresent()
        ? Contact.CUT_OFF
        : Contact.UNCHECKED;
  }

  private static boolean lacksLeader(Entry entry) {
    return MemberState.lacksLeader(entry.getReport().getStatus());
  }

  /** A URL that several members advertise, such as localhost, proves nothing about one of them. */
  private boolean saysLeaderless(ClusterMember member) {
    return probes.stream().anyMatch(one -> one.leaderless() && owners(one).equals(List.of(member)));
  }

  private List<ClusterMember> owners(EndpointProbe probe) {
    return members.keySet().stream().filter(one -> one.clientUrls().contains(probe.url())).toList();
  }

  private static Member.Builder message(ClusterMember member) {
    return Member.newBuilder()
        .setID(member.id())
        .setName(member.name())
        .setIsLearner(member.learner())
        .setMetastoreReplica(member.replica())
        .addAllPeerURLs(member.peerUrls().stream().map(URI::toString).toList())
        .addAllClientURLs(member.clientUrls().stream().map(URI::toString).toList());
  }

  private MemberReport.Builder message(Status status, long quotaBytes) {
    // MetaStore names a version of etcd here, so only etcd's own counts.
    var report = MemberReport.newBuilder().setVersion(isEtcd() ? status.member().version() : "");
    report
        .getStatusBuilder()
        .setLeader(status.raft().leaderId())
        .setRaftTerm(status.raft().term())
        .setRaftIndex(status.raft().committedIndex())
        .setRaftAppliedIndex(status.raft().appliedIndex())
        .setDbSize(status.sizes().totalBytes())
        .setDbSizeQuota(quotaBytes)
        .addAllErrors(status.errors())
        .getHeaderBuilder()
        .setRevision(status.revision());
    return report;
  }

  /** Returns the findings about endpoints that lead to no member, or to several clusters. */
  List<Finding> ofEndpoints() {
    List<Finding> found = new ArrayList<>();
    Map<String, MemberListResponse> clusters = new LinkedHashMap<>();
    for (EndpointProbe probe : probes) {
      MemberListResponse list = probe.members();
      if (list == null && owners(probe).isEmpty()) {
        probe.trouble().ifPresent(text -> found.add(Finding.of(Severity.PRECAUTION, text)));
      } else if (list != null
          && endpoints.contains(probe.url())
          && clusters.values().stream().allMatch(one -> RepeatedEndpoints.contradict(one, list))) {
        clusters.put(probe.url().toString(), list);
      }
    }
    if (clusters.size() > 1) {
      String cause =
          "The endpoints %s belong to different clusters, each with its own data"
              .formatted(String.join(", ", clusters.keySet()));
      String remedy =
          "Name the endpoints of one cluster only. If these servers should be one, see \"Servers"
              + " that each stay alone\" in troubleshooting.md.";
      found.add(Finding.of(Severity.OUTAGE, new Diagnosis(cause, remedy)));
    }
    return found;
  }
}

package io.metastore.tools.health;

import static io.metastore.tools.health.Finding.Severity.OUTAGE;
import static io.metastore.tools.health.Finding.Severity.PRECAUTION;
import static io.metastore.tools.health.Finding.Severity.WARNING;

import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.AlarmType;
import io.metastore.core.message.MemberReport;
import io.metastore.protocol.Diagnosis;
import io.metastore.protocol.DiskAlarmIds;
import io.metastore.protocol.FenceAlarm;
import io.metastore.tools.health.MemberState.Contact;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The verdict on a cluster and on each member, for {@code status} and the console alike. */
public final class ClusterFindings {
  /** Verdict on a cluster. */
  public enum Level {
    HEALTHY,
    DEGRADED,
    CRITICAL
  }

  final ObservedCluster cluster;
  final List<AlarmMember> alarms;
  final @Nullable MemberState leader;
  private final boolean serves;
  private final List<Finding> found;

  /**
   * Judges a cluster.
   *
   * @param serves true if a read has shown that there is a leader, which may not have answered
   * @param own what a command has found about its endpoints
   */
  public ClusterFindings(ObservedCluster cluster, boolean serves, List<Finding> own) {
    this.cluster = cluster;
    this.serves = serves;
    alarms = cluster.alarms();
    leader =
        cluster
            .newestWithLeader()
            .flatMap(status -> cluster.member(status.getLeader()))
            .filter(MemberState::answers)
            .orElse(null);
    found = new ArrayList<>(own);
    if (!hasLeader() && !cluster.members().isEmpty()) {
      found.add(Finding.of(OUTAGE, whyNoLeader()));
    }
    alarms.forEach(alarm -> found.add(of(alarm)));
    cluster.members().stream()
        .sorted(Comparator.comparing(MemberState::name))
        .forEach(member -> found.addAll(MemberFindings.of(member, this)));
    if (leader != null) {
      ofLeader(leader.report());
    }
    mixedVersions().ifPresent(found::add);
  }

  private Stream<Finding> gravestFirst() {
    return found.stream().distinct().sorted(Comparator.comparing(Finding::severity));
  }

  boolean hasLeader() {
    return leader != null || serves;
  }

  /** Returns the verdict. Precautions and the trouble of replicas do not count. */
  public Level level() {
    if (!hasLeader() || all().stream().anyMatch(each -> each.severity() == OUTAGE)) {
      return Level.CRITICAL;
    }
    boolean sound = all().stream().allMatch(each -> each.severity() == PRECAUTION);
    return sound ? Level.HEALTHY : Level.DEGRADED;
  }

  /** Returns all findings but the {@link #notes}, the gravest first. */
  public List<Finding> all() {
    return gravestFirst().filter(each -> !isNote(each)).toList();
  }

  /** Returns the problems of replicas. The cluster is healthy in spite of them. */
  public List<Finding> notes() {
    return found.stream().filter(this::isNote).toList();
  }

  private boolean isNote(Finding finding) {
    return finding.severity() != OUTAGE
        && cluster.member(finding.member()).filter(MemberState::isReplica).isPresent();
  }

  private List<Finding> about(MemberState member) {
    return gravestFirst().filter(each -> each.member() == member.member().getID()).toList();
  }

  /** Returns a few words for each finding about a member, the gravest first. */
  public List<String> labels(MemberState member) {
    return about(member).stream().map(Finding::label).distinct().toList();
  }

  /** Returns {@code healthy}, {@code warning}, {@code critical} or {@code unreachable}. */
  public String health(MemberState member) {
    if (!member.answers()) {
      return "unreachable";
    }
    if (!hasLeader() || about(member).stream().anyMatch(Finding::isCritical)) {
      return "critical";
    }
    return about(member).isEmpty() ? "healthy" : "warning";
  }

  /** Returns {@code leader}, {@code follower}, {@code learner} or {@code replica}. */
  public String role(MemberState member) {
    if (member.equals(leader)) {
      return "leader";
    }
    return member.isReplica() ? "replica" : member.votes() ? "follower" : "learner";
  }

  /** Returns who has asked the members; empty if that does not matter. */
  String observer() {
    boolean unsure = cluster.members().stream().anyMatch(one -> one.contact() == Contact.UNKNOWN);
    String command = unsure ? "this command" : "";
    return cluster.member(cluster.reporter()).map(MemberState::name).orElse(command);
  }

  private Diagnosis whyNoLeader() {
    List<MemberState> voters = cluster.members().stream().filter(MemberState::votes).toList();
    long reached =
        voters.stream().filter(one -> one.answers() && one.contact() != Contact.CUT_OFF).count();
    return reached > voters.size() / 2
        ? Diagnosis.noLeader()
        : Diagnosis.noQuorum(observer(), reached, voters.size());
  }

  /** Returns true if a migration's copy is incomplete, and no read has shown otherwise. */
  public boolean isPartialMirror() {
    return !serves && leader != null && leader.report().getMirrorPartial();
  }

  private void ofLeader(MemberReport report) {
    if (isPartialMirror()) {
      found.add(Finding.of(OUTAGE, Diagnosis.partialMirror()));
    } else if (report.getMirror()) {
      String cause = "This cluster is the target of a migration, so it refuses writes";
      String remedy = "They go to the old cluster until you run metastore migrate --cut-over.";
      found.add(Finding.of(PRECAUTION, new Diagnosis(cause, remedy)));
    }
    if (report.getVotersMissing() > 0) {
      String cause = "The cluster lacks " + report.getVotersMissing() + " of its voters";
      String remedy =
          "Fewer disks have each write. Start more instances, or accept that with min-voters=1.";
      found.add(Finding.of(WARNING, new Diagnosis(cause, remedy)));
    }
    found.addAll(QuotaFindings.of(report.getFullQuotas()));
  }

  /**
   * Returns the finding about different versions; empty if there is one version. For MetaStore it
   * is only a precaution, because the scripts of a rolling upgrade wait for a healthy cluster.
   */
  public Optional<Finding> mixedVersions() {
    Map<String, String> versions = new HashMap<>();
    cluster.members().stream()
        .filter(each -> !each.report().getVersion().isEmpty() && !each.isReplica())
        .forEach(each -> versions.put(each.name(), each.report().getVersion()));
    Finding.Severity severity = cluster.reporter() == 0 ? WARNING : PRECAUTION;
    return Set.copyOf(versions.values()).size() > 1
        ? Optional.of(Finding.of(severity, Diagnosis.mixedReleases(versions)))
        : Optional.empty();
  }

  static boolean isOfDisk(AlarmMember alarm, MemberState member) {
    return alarm.getAlarm() == AlarmType.NOSPACE
        && alarm.getMemberID() == DiskAlarmIds.of(member.member().getID());
  }

  private Finding of(AlarmMember alarm) {
    for (MemberState member : cluster.members()) {
      if (isOfDisk(alarm, member)) {
        String cause = "Member " + member.name() + ": " + Diagnosis.fullDisk().cause();
        Diagnosis full = new Diagnosis(cause, Diagnosis.fullDisk().remedy());
        return new Finding(OUTAGE, member.member().getID(), "disk full", full);
      }
    }
    long id = alarm.getMemberID();
    String owner =
        cluster.members().stream()
            .filter(member -> member.member().getID() == id)
            .map(MemberState::name)
            .findAny()
            .orElse(Long.toHexString(id));
    String cause = "Alarm %s of %s: ".formatted(alarm.getAlarm(), owner);
    String remedy;
    if (alarm.getAlarm() == AlarmType.NOSPACE) {
      cause += "puts are refused";
      remedy =
          "Add disk space or raise the quota, or delete keys and compact. The alarm of a disk"
              + " then ends by itself. End any other with metastore alarm disarm.";
    } else if (id == FenceAlarm.ID) {
      cause = "A migration has fenced this cluster, so it refuses changes";
      remedy =
          "Its data is intact. Use the new cluster. To abort a migration whose new cluster has"
              + " taken no writes, run metastore migrate --from=URL --unfence with a URL of this"
              + " cluster.";
    } else {
      cause += "a member's data may be damaged";
      remedy =
          "Compare the members' answers to POST /v3/maintenance/hashkv, replace the wrong member"
              + " by an empty one, then run metastore alarm disarm --corrupt.";
    }
    return new Finding(OUTAGE, id, "alarm " + alarm.getAlarm(), new Diagnosis(cause, remedy));
  }
}

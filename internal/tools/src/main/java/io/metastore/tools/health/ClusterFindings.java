package io.metastore.tools.health;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.message.AlarmMember;
import io.metastore.core.message.AlarmType;
import io.metastore.core.message.ClusterReport;
import io.metastore.core.message.ClusterReport.Entry;
import io.metastore.core.message.MemberReport;
import io.metastore.core.message.StatusResponse;
import io.metastore.protocol.Diagnosis;
import io.metastore.protocol.DiskAlarmIds;
import io.metastore.protocol.FenceAlarm;
import io.metastore.protocol.StatusTexts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Conclusions from the reports of a cluster's members: roles, lag, problems and their remedies. */
public final class ClusterFindings {
  /** Lag that a healthy member does not reach between the answers of two members. */
  private static final long LAG_ENTRIES_MAX = 5000;

  private static final Duration CERTIFICATE_NOTICE = Duration.ofDays(30);
  private static final Duration BACKUP_AGE_MAX = Duration.ofDays(8);
  private static final double QUOTA_SHARE_MAX = 0.8;

  private final ClusterReport cluster;
  private final boolean serves;
  private final MissingMembers missing;
  private final @Nullable Entry leader;

  /**
   * Problem of the cluster.
   *
   * @param critical true if clients or the safety of the data suffer now
   * @param precaution true if nothing has failed, and a sound cluster may have this for good
   */
  public record Finding(boolean critical, boolean precaution, String summary, String remedy) {
    Finding(boolean critical, String summary, String remedy) {
      this(critical, false, summary, remedy);
    }

    Finding(boolean critical, Diagnosis diagnosis) {
      this(critical, diagnosis.cause(), diagnosis.remedy());
    }

    /** Returns the summary and the remedy in one line. */
    public String text() {
      return new Diagnosis(summary, remedy).text();
    }
  }

  /** Judges the report that a member has collected. */
  public ClusterFindings(ClusterReport cluster) {
    this(cluster, ClientEvidence.NONE);
  }

  /** Judges the report that a client has collected. */
  public ClusterFindings(ClusterReport cluster, ClientEvidence client) {
    this.cluster = cluster;
    serves = client.serves();
    missing = new MissingMembers(cluster, client);
    // A deposed leader may not know it yet, so the member with the highest term is asked.
    long id =
        cluster.getMembersList().stream()
            .map(entry -> entry.getReport().getStatus())
            .filter(status -> status.getLeader() != 0)
            .max(Comparator.comparingLong(StatusResponse::getRaftTerm))
            .map(StatusResponse::getLeader)
            .orElse(0L);
    leader =
        cluster.getMembersList().stream()
            .filter(entry -> entry.getMember().getID() == id && entry.getAnswers())
            .findFirst()
            .orElse(null);
  }

  /** Returns the name of a member, or its id if it has never started. */
  public static String name(Entry entry) {
    String name = entry.getMember().getName();
    return name.isEmpty() ? Long.toHexString(entry.getMember().getID()) : name;
  }

  /** Returns true if the cluster has a leader. */
  public boolean hasLeader() {
    return leader != null || serves;
  }

  /** Returns true if the cluster refuses reads or writes that it should serve. */
  public boolean isCritical() {
    return !hasLeader() || cluster.getAlarmsCount() > 0 || isPartialMirror();
  }

  /** Returns true if a migration's copy is incomplete, and no read has shown otherwise. */
  public boolean isPartialMirror() {
    return !serves && leader != null && leader.getReport().getMirrorPartial();
  }

  /** Returns a member's release of MetaStore, or its version of etcd; empty if it is unknown. */
  public String version(Entry entry) {
    MemberReport report = entry.getReport();
    return isEtcd() ? report.getStatus().getVersion() : report.getVersion();
  }

  private boolean isEtcd() {
    return cluster.getReporter() == 0;
  }

  /** Returns {@code leader}, {@code follower}, {@code learner} or {@code replica}. */
  public String role(Entry entry) {
    if (leader != null && leader.equals(entry)) {
      return "leader";
    }
    if (entry.getMember().getMetastoreReplica()) {
      return "replica";
    }
    return entry.getMember().getIsLearner() ? "learner" : "follower";
  }

  /** Returns the number of committed log entries that a member has not applied. */
  public long lag(Entry entry) {
    long committed =
        cluster.getMembersList().stream()
            .mapToLong(each -> each.getReport().getStatus().getRaftIndex())
            .max()
            .orElse(0);
    return Math.max(0, committed - entry.getReport().getStatus().getRaftAppliedIndex());
  }

  /** Returns {@code healthy}, {@code warning}, {@code critical} or {@code unreachable}. */
  public String health(Entry entry) {
    if (!entry.getAnswers()) {
      return "unreachable";
    }
    List<Finding> own = of(entry);
    if (leader == null || own.stream().anyMatch(Finding::critical)) {
      return "critical";
    }
    return own.isEmpty() ? "healthy" : "warning";
  }

  /** Returns all problems but those of replicas, the critical ones first. */
  public List<Finding> all() {
    List<Finding> all = new ArrayList<>();
    if (!hasLeader() && cluster.getMembersCount() > 0) {
      all.add(missing.noLeader());
    }
    cluster.getAlarmsList().forEach(alarm -> all.add(of(alarm)));
    if (isPartialMirror()) {
      all.add(new Finding(true, Diagnosis.partialMirror()));
    } else if (leader != null && leader.getReport().getMirror()) {
      all.add(
          new Finding(
              false,
              /* precaution= */ true,
              "This cluster is the target of a migration, so it refuses writes",
              "They go to the old cluster until you run metastore migrate --cut-over."));
    }
    all.addAll(ofMembers(false));
    if (leader != null && leader.getReport().getVotersMissing() > 0) {
      all.add(
          new Finding(
              false,
              "The cluster lacks " + leader.getReport().getVotersMissing() + " of its voters",
              "Fewer disks have each write. Start more instances, or accept that with min-voters=1."));
    }
    mixedVersions().ifPresent(all::add);
    all.sort(Comparator.comparing(Finding::critical).reversed());
    return all;
  }

  /** Returns the problems of replicas. The cluster is healthy in spite of them. */
  public List<Finding> notes() {
    return ofMembers(true);
  }

  private List<Finding> ofMembers(boolean replicas) {
    return cluster.getMembersList().stream()
        .filter(entry -> entry.getMember().getMetastoreReplica() == replicas)
        .sorted(Comparator.comparing(ClusterFindings::name))
        .flatMap(entry -> of(entry).stream())
        .toList();
  }

  /**
   * Returns the finding about different versions; empty if there is one version. For MetaStore it
   * is only a precaution, because the scripts of a rolling upgrade wait for a healthy cluster.
   */
  public Optional<Finding> mixedVersions() {
    Map<String, String> versions = new HashMap<>();
    cluster.getMembersList().stream()
        .filter(entry -> !version(entry).isEmpty() && !entry.getMember().getMetastoreReplica())
        .forEach(entry -> versions.put(name(entry), version(entry)));
    Diagnosis mixed = Diagnosis.mixedReleases(versions);
    return Set.copyOf(versions.values()).size() > 1
        ? Optional.of(new Finding(false, !isEtcd(), mixed.cause(), mixed.remedy()))
        : Optional.empty();
  }

  private static boolean isOfDisk(AlarmMember alarm, Entry entry) {
    return alarm.getAlarm() == AlarmType.NOSPACE
        && alarm.getMemberID() == DiskAlarmIds.of(entry.getMember().getID());
  }

  private Finding of(AlarmMember alarm) {
    for (Entry entry : cluster.getMembersList()) {
      if (isOfDisk(alarm, entry)) {
        Diagnosis full = Diagnosis.fullDisk();
        return new Finding(true, "Member " + name(entry) + ": " + full.cause(), full.remedy());
      }
    }
    if (alarm.getAlarm() == AlarmType.CORRUPT && alarm.getMemberID() == FenceAlarm.ID) {
      return new Finding(
          true,
          "A migration has fenced this cluster, so it refuses changes",
          "Its data is intact. Use the new cluster. To abort a migration whose new cluster has"
              + " taken no writes, run metastore migrate --unfence.");
    }
    String summary =
        "Alarm %s (id %s): ".formatted(alarm.getAlarm(), Long.toHexString(alarm.getMemberID()));
    return alarm.getAlarm() == AlarmType.NOSPACE
        ? new Finding(
            true,
            summary + "puts are refused",
            "Add disk space or raise the quota, or delete keys and compact. The alarm of a disk"
                + " then ends by itself. End any other with metastore alarm disarm.")
        : new Finding(
            true,
            summary + "a member's data may be damaged",
            "Compare etcdctl endpoint hashkv, replace the wrong member by an empty one, then run"
                + " metastore alarm disarm.");
  }

  private List<Finding> of(Entry entry) {
    String name = name(entry);
    if (!entry.getAnswers()) {
      return List.of(missing.silent(entry, hasLeader()));
    }
    List<Finding> found = new ArrayList<>();
    if (missing.isCutOff(entry)) {
      found.add(missing.cutOff(entry));
    } else if (hasLeader() && knowsNoLeader(entry)) {
      found.add(
          new Finding(
              true,
              "Member " + name + " knows no leader",
              "Check the network between it and "
                  + (leader == null ? "the others" : name(leader))
                  + "."));
    }
    if (entry.getReport().getIgnoresList()) {
      found.add(new Finding(true, Diagnosis.ignoredList(name)));
    }
    if (entry.hasReport()) {
      store(entry, name, found);
      entry.getReport().getStatus().getErrorsList().stream()
          .filter(error -> !hasOwnRule(error))
          .forEach(
              error ->
                  found.add(
                      new Finding(
                          false, "Member " + name + " reports: " + error, "Check its log.")));
      disks(entry, name, found);
      backups(entry.getReport(), name, found);
      certificates(entry.getReport(), name, found);
    }
    return found;
  }

  private boolean hasOwnRule(String error) {
    return error.equals(StatusTexts.STALLED)
        || error.equals(ErrorCode.NO_LEADER.text())
        || cluster.getAlarmsList().stream()
            .anyMatch(alarm -> error.contains(alarm.getAlarm().name()));
  }

  private static boolean knowsNoLeader(Entry entry) {
    return entry.hasReport() && entry.getReport().getStatus().getLeader() == 0;
  }

  private void store(Entry entry, String name, List<Finding> found) {
    StatusResponse status = entry.getReport().getStatus();
    if (entry.getReport().getCorrupt()) {
      found.add(
          new Finding(
              true,
              "The store of " + name + " differs from that of the majority",
              "It serves no clients until it has the leader's store. Check its memory and disks."));
    } else if (entry.getReport().getDamaged()) {
      found.add(
          new Finding(
              true,
              "The store of " + name + " has a damaged file",
              "It needs an intact member and room for a copy, or else a backup. Check its disk."));
    }
    if (status.getErrorsList().contains(StatusTexts.STALLED)) {
      found.add(
          new Finding(
              !status.getIsLearner(),
              "Member " + name + " cannot reach its leader or is far behind it",
              "Its writes time out. Check its network to the leader's peer URL, or let it catch up."));
    }
    if (lag(entry) > LAG_ENTRIES_MAX) {
      found.add(
          new Finding(
              false,
              "Member " + name + " is " + lag(entry) + " log entries behind",
              "It catches up after a start. If the lag grows, check its disk and network."));
    }
    if (status.getDbSizeQuota() > 0
        && status.getDbSize() > QUOTA_SHARE_MAX * status.getDbSizeQuota()) {
      found.add(
          new Finding(
              false,
              "The store of " + name + " is near its quota",
              "Compact the history, or raise --quota-backend-bytes."));
    }
  }

  private void disks(Entry entry, String name, List<Finding> found) {
    MemberReport report = entry.getReport();
    if (!report.getDiskTrouble().isEmpty()) {
      found.add(
          new Finding(
              true,
              "A disk of " + name + " stalls: " + report.getDiskTrouble(),
              "Check the disk and what else uses it."));
    }
    List<MemberReport.Disk> disks = report.getDisksList();
    if (disks.stream().anyMatch(disk -> disk.getFreeBytes() < 2 * disk.getReserveBytes())) {
      // Below the reserve there may be no alarm: a member that the cluster can spare withdraws it.
      boolean full = disks.stream().anyMatch(disk -> disk.getFreeBytes() < disk.getReserveBytes());
      String state = full ? " is nearly full" : " is running out of space";
      if (cluster.getAlarmsList().stream().noneMatch(alarm -> isOfDisk(alarm, entry))) {
        found.add(new Finding(false, !full, "A disk of " + name + state, Diagnosis.MAKE_ROOM));
      }
    }
  }

  private static void backups(MemberReport report, String name, List<Finding> found) {
    MemberReport.Backup snapshots = report.getSnapshots();
    if (snapshots.getFailing() || (snapshots.getAgeSeconds() < 0 && snapshots.getFailures() > 0)) {
      found.add(
          new Finding(
              false,
              "Member " + name + " cannot save a snapshot in time, or cannot delete old ones",
              "Its log has the reason. Check --snapshot-dir."));
    } else if (snapshots.getAgeSeconds() > BACKUP_AGE_MAX.toSeconds()) {
      found.add(
          new Finding(
              false,
              /* precaution= */ true,
              "The newest snapshot of %s is %d days old"
                  .formatted(name, Duration.ofSeconds(snapshots.getAgeSeconds()).toDays()),
              "Check its log for failed snapshots, and --snapshot-schedule."));
    }
    if (!report.getUnchosenSeries().isEmpty()) {
      found.add(
          new Finding(
              false,
              "A restore would not bring back this cluster: it writes a side branch of the archive, or the main line is in doubt",
              "After a restore, this ends when the old cluster has been silent for three archive intervals. Otherwise run `metastore snapshot verify`. If clients use this cluster, stop the other one and run `metastore snapshot promote ARCHIVE %s`. If not, start this one without --archive-dir."
                  .formatted(report.getUnchosenSeries())));
    } else if (report.getArchive().getFailures() > 0) {
      found.add(
          new Finding(
              false,
              "Member " + name + " cannot write to the archive in time, or cannot delete old files",
              "Its log has the reason. Check --archive-dir, and run `metastore snapshot verify`."));
    }
  }

  private static void certificates(MemberReport report, String name, List<Finding> found) {
    for (MemberReport.Certificate certificate : report.getCertificatesList()) {
      Duration left = Duration.ofSeconds(certificate.getSecondsLeft());
      Diagnosis expired =
          Diagnosis.expiredCertificate(name, certificate.getPurpose(), certificate.getFile());
      if (left.isNegative()) {
        found.add(new Finding(true, expired));
      } else if (left.compareTo(CERTIFICATE_NOTICE) < 0) {
        String when = left.toDays() < 2 ? "in under two days" : "in " + left.toDays() + " days";
        found.add(
            new Finding(
                false,
                /* precaution= */ true,
                "The certificate of %s for %s expires %s"
                    .formatted(name, certificate.getPurpose(), when),
                expired.remedy()));
      }
    }
  }
}

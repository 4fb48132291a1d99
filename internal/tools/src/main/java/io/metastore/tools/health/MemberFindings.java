package io.metastore.tools.health;

import static io.metastore.tools.health.Finding.Severity.CRITICAL;
import static io.metastore.tools.health.Finding.Severity.PRECAUTION;
import static io.metastore.tools.health.Finding.Severity.WARNING;
import static java.util.regex.Matcher.quoteReplacement;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.file.ShellWords;
import io.metastore.core.message.MemberReport;
import io.metastore.core.message.StatusResponse;
import io.metastore.protocol.Diagnosis;
import io.metastore.protocol.Obstacle;
import io.metastore.protocol.StatusTexts;
import io.metastore.tools.health.Finding.Severity;
import io.metastore.tools.health.MemberState.Contact;
import io.metastore.tools.health.MemberState.UrlFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rules for one member. A finding claims no more than its observer knows. */
record MemberFindings(
    MemberState member, String name, ClusterFindings cluster, List<Finding> found) {
  /** Lag that a healthy member does not reach between the answers of two members. */
  private static final long LAG_ENTRIES_MAX = 5000;

  private static final Duration CERTIFICATE_NOTICE = Duration.ofDays(30);
  private static final Duration BACKUP_AGE_MAX = Duration.ofDays(8);
  private static final double QUOTA_SHARE_MAX = 0.8;

  static List<Finding> of(MemberState member, ClusterFindings cluster) {
    var rules = new MemberFindings(member, member.name(), cluster, new ArrayList<>());
    rules.contact(member.urlFailure());
    if (member.entry().hasReport()) {
      rules.consensus(member.status());
      rules.store(member.report());
      rules.disks(member.report());
      rules.backups(member.report());
      member.report().getCertificatesList().forEach(rules::certificate);
    }
    return rules.found;
  }

  private void add(Severity severity, String label, Diagnosis diagnosis) {
    found.add(new Finding(severity, member.member().getID(), label, diagnosis));
  }

  /** Adds a finding whose cause has {@code {}} in place of the member's name. */
  private void add(Severity severity, String label, String cause, String remedy) {
    add(severity, label, new Diagnosis(cause.replaceFirst("\\{}", quoteReplacement(name)), remedy));
  }

  /** The cluster serves as well without a member that has no vote. */
  private Severity ifVoter() {
    return member.votes() ? CRITICAL : WARNING;
  }

  private void contact(@Nullable UrlFailure failure) {
    String peers = String.join(", ", member.member().getPeerURLsList());
    Obstacle obstacle = Obstacle.named(member.entry().getObstacle());
    // A removal needs a quorum.
    String start = cluster.hasLeader() ? "Start it, or remove it." : "Start it.";
    if (member.contact() == Contact.CUT_OFF) {
      add(ifVoter(), "cut off", Diagnosis.cutOffMember(name, cluster.observer(), peers, obstacle));
    } else if (member.contact() == Contact.UNCHECKED) {
      String cause = "The backups, disks and certificates of {} could not be checked";
      add(PRECAUTION, "not checked", cause, "If this lasts, check the member's log.");
    } else if (member.answers()) {
      if (failure != null && member.isServer()) {
        clientUrl(failure);
      }
    } else if (member.contact() == Contact.UNKNOWN && failure != null) {
      String kind = member.isReplica() ? "Replica" : "Member";
      String cause = kind + " {} does not answer this command (" + failure.reason() + ")";
      String urls = String.join(", ", member.member().getClientURLsList());
      String remedy = "It may be down, or only out of reach from here. Check that it runs, and";
      add(ifVoter(), "does not answer", cause, remedy + " the network to " + urls + ".");
    } else if (member.isReplica()) {
      String remedy = "The cluster does not need it. " + start;
      add(WARNING, "does not answer", "Replica {} does not answer", remedy);
    } else if (member.member().getName().isEmpty()) {
      add(ifVoter(), "not started", "Member {} was added and has not started", start);
    } else {
      Diagnosis silent = Diagnosis.silentMember(name, peers, obstacle, cluster.hasLeader());
      add(ifVoter(), "does not answer", silent);
    }
  }

  private void clientUrl(UrlFailure failure) {
    // A voter that restarts answers its peers first. A script must not stop the next one yet.
    if (member.votes() && member.entry().hasReport() && !member.report().hasClients()) {
      String remedy = "It may be starting, stopping or catching up. If this lasts, check its log.";
      add(WARNING, "not ready", "Member {} is not ready for clients", remedy);
    } else if (member.member().getClientURLsCount() > 0) {
      boolean tls = failure.obstacle().isOfTls();
      add(
          // Any other URL may just be of another network.
          tls || failure.named() ? WARNING : PRECAUTION,
          "client URL fails",
          "Member {} is up, but does not answer this command at %s (%s)"
              .formatted(member.member().getClientURLs(0), failure.reason()),
          tls
              ? Diagnosis.forCommand(failure.obstacle())
              : "If clients here need it, check the network and its --advertise-client-urls.");
    }
  }

  private void consensus(StatusResponse status) {
    if (status.getLeader() == 0 && cluster.hasLeader() && member.contact() != Contact.CUT_OFF) {
      String others = cluster.leader == null ? "the others" : cluster.leader.name();
      String remedy = "Check the network between it and " + others + ".";
      add(CRITICAL, "no leader", "Member {} knows no leader", remedy);
    }
    for (String error : status.getErrorsList()) {
      if (error.equals(StatusTexts.LAGGING)) {
        add(
            ifVoter(),
            "lags",
            "Member {} cannot reach its leader or is far behind it",
            "Its writes time out. Check its network to the leader's peer URL, or let it catch up.");
      } else if (!error.equals(ErrorCode.NO_LEADER.text())
          && cluster.alarms.stream().noneMatch(alarm -> error.contains(alarm.getAlarm().name()))) {
        add(WARNING, "reports an error", "Member {} reports: " + error, "Check its log.");
      }
    }
    if (member.lag() > LAG_ENTRIES_MAX) {
      String remedy = "It catches up after a start. If the lag grows, check its disk and network.";
      add(WARNING, "far behind", "Member {} is " + member.lag() + " log entries behind", remedy);
    }
    if (member.report().getIgnoresList()) {
      add(CRITICAL, "ignores its list", Diagnosis.ignoredList(name));
    }
  }

  private void store(MemberReport report) {
    if (report.getCorrupt()) {
      String cause = "The store of {} differs from that of the majority";
      String remedy = "It serves no clients until it has the leader's store.";
      add(CRITICAL, "store differs", cause, remedy + " Check its memory and disks.");
    } else if (report.getDamaged()) {
      String remedy =
          "It needs an intact member and room for a copy, or else a backup. Check its disk.";
      add(CRITICAL, "damaged file", "The store of {} has a damaged file", remedy);
    }
    long quota = report.getStatus().getDbSizeQuota();
    if (quota > 0 && report.getStatus().getDbSize() > QUOTA_SHARE_MAX * quota) {
      String remedy = "Compact the history, or raise --quota-backend-bytes.";
      add(WARNING, "near its quota", "The store of {} is near its quota", remedy);
    }
  }

  private void disks(MemberReport report) {
    if (!report.getDiskTrouble().isEmpty()) {
      String cause = "A disk of {} stalls: " + report.getDiskTrouble();
      add(CRITICAL, "disk stalls", cause, "Check the disk and what else uses it.");
    }
    List<MemberReport.Disk> disks = report.getDisksList();
    if (cluster.alarms.stream().anyMatch(alarm -> ClusterFindings.isOfDisk(alarm, member))) {
      return;
    }
    // Below the reserve there may be no alarm: a member that the cluster can spare withdraws it.
    if (disks.stream().anyMatch(disk -> disk.getFreeBytes() < disk.getReserveBytes())) {
      add(WARNING, "disk full", "A disk of {} is nearly full", Diagnosis.MAKE_ROOM);
    } else if (disks.stream().anyMatch(disk -> disk.getFreeBytes() < 2 * disk.getReserveBytes())) {
      add(PRECAUTION, "little space", "A disk of {} is running out of space", Diagnosis.MAKE_ROOM);
    }
  }

  private void backups(MemberReport report) {
    MemberReport.Backup snapshots = report.getSnapshots();
    Duration age = Duration.ofSeconds(snapshots.getAgeSeconds());
    if (snapshots.getFailing() || (age.isNegative() && snapshots.getFailures() > 0)) {
      String cause = "Member {} cannot save a snapshot in time, or cannot delete old ones";
      add(WARNING, "snapshots fail", cause, "Its log has the reason. Check --snapshot-dir.");
    } else if (age.compareTo(BACKUP_AGE_MAX) > 0) {
      String cause = "The newest snapshot of {} is " + age.toDays() + " days old";
      String remedy = "Check its log for failed snapshots, and --snapshot-schedule.";
      add(PRECAUTION, "old snapshot", cause, remedy);
    }
    if (report.getSealed()) {
      String cause = "The cluster is sealed, and refuses writes, because most voters have stopped";
      String remedy = "Start the voters or new instances, and let them reach the archive.";
      add(CRITICAL, "sealed", cause, remedy);
    }
    if (!report.getRestoreObstacle().isEmpty()) {
      String cause =
          "New instances would not take this cluster over: " + report.getRestoreObstacle();
      add(
          WARNING,
          "no automatic restore",
          cause,
          "Keep the disks of the voters, and check --archive-dir.");
    }
    if (!report.getUnchosenSeries().isEmpty()) {
      add(
          WARNING,
          "archive not chosen",
          "A restore would not bring back this cluster: it writes a side branch of the archive, or the main line is in doubt",
          "After a restore, this ends when the old cluster has been silent for three archive intervals. Otherwise run `metastore snapshot verify`. If clients use this cluster, stop the other one and run `metastore snapshot promote ARCHIVE %s`. If not, start this one without --archive-dir."
              .formatted(ShellWords.quoted(report.getUnchosenSeries())));
    } else if (report.getArchive().getFailures() > 0) {
      String cause = "Member {} cannot write to the archive in time, or cannot delete old files";
      String remedy =
          "Its log has the reason. Check --archive-dir, and run `metastore snapshot verify`.";
      add(WARNING, "archive fails", cause, remedy);
    }
  }

  private void certificate(MemberReport.Certificate one) {
    Duration left = Duration.ofSeconds(one.getSecondsLeft());
    if (left.compareTo(CERTIFICATE_NOTICE) < 0) {
      String kind = one.getPurpose().endsWith(Diagnosis.OF_AUTHORITY) ? "CA" : "certificate";
      add(
          left.isNegative() ? CRITICAL : PRECAUTION,
          kind + (left.isNegative() ? " has expired" : " expires soon"),
          Diagnosis.expiry(name, one.getPurpose(), one.getFile(), left));
    }
  }
}

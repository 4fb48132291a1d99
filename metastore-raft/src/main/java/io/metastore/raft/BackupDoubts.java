package io.metastore.raft;

import io.metastore.api.backup.BackupPlan;
import io.metastore.backup.location.Location;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.options.MemberOptions;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Values in a plan of backups that are valid, but that hardly anybody means. They keep their
 * meaning, because backups may exist under it. The target is not touched, so a lost mount delays no
 * start. Stateless.
 */
final class BackupDoubts {
  private static final Logger LOG = LoggerFactory.getLogger(BackupDoubts.class);

  /** A shorter history is gone before anybody notices a mistake. */
  private static final Duration HISTORY_MIN = Duration.ofHours(1);

  /**
   * Part of a path that was meant as a URL, a home directory, a variable, a quotation or a switch.
   */
  private static final Pattern UNMEANT =
      Pattern.compile(
          "(?is)(s3a?|file|gs|https?):.*|[~\"'\\s].*|.*[\"'\\s]|.*(\\$[\\w{(]|\\{\\{|%\\w+%).*|none|null|off|false|true");

  private BackupDoubts() {}

  static void warn(BackupPlan plan, MemberOptions member) {
    for (String doubt : of(plan, named(member.dataDirectory()))) {
      LogLine.warn(LOG)
          .addKeyValue("name", member.name())
          .addKeyValue(plan.isArchive() ? "archive" : "snapshots", Location.of(plan.target()))
          .log(doubt);
    }
  }

  /** Under the name etcd, the member's files are one level below the directory that was named. */
  private static Path named(Path dataDirectory) {
    return dataDirectory.endsWith("member") ? dataDirectory.resolveSibling("") : dataDirectory;
  }

  static List<String> of(BackupPlan plan, Path dataDirectory) {
    List<String> doubts = new ArrayList<>();
    URI target = plan.target();
    if (Stream.of(String.valueOf(target.getPath()).split("/", -1))
        .anyMatch(UNMEANT.asMatchPredicate())) {
      doubts.add(
          "the target of backups is taken literally; write a whole path or s3://bucket/prefix, without ~, quotes or variables");
    }
    if (target.getScheme() == null || target.getScheme().equalsIgnoreCase("file")) {
      Path directory = target.getScheme() == null ? Path.of(target.getPath()) : Path.of(target);
      if (directory.toString().isEmpty()) {
        doubts.add("the target of backups is empty, so they go to the working directory");
      } else if (directory
          .toAbsolutePath()
          .normalize()
          .startsWith(dataDirectory.toAbsolutePath().normalize())) {
        doubts.add("the backups are in the data directory, and would be lost with it");
      }
    }
    Duration history = plan.isArchive() ? plan.retention() : span(plan);
    if (history.compareTo(HISTORY_MIN) < 0) {
      doubts.add(
          "older backups are deleted after only "
              + history.toSeconds()
              + " s; check the settings and their units");
    }
    return doubts;
  }

  /**
   * Returns the time in which all kept snapshots are replaced, as far as it is below the minimum.
   */
  private static Duration span(BackupPlan plan) {
    Instant first = plan.snapshotAfter(Instant.EPOCH);
    Instant last = first;
    for (int i = 0;
        i < plan.kept() && Duration.between(first, last).compareTo(HISTORY_MIN) < 0;
        i++) {
      last = plan.snapshotAfter(last);
    }
    return Duration.between(first, last);
  }
}

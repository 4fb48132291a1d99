package io.metastore.app.snapshot;

import io.metastore.app.config.SnapshotOptions;
import io.metastore.backup.file.BackupFile;
import io.metastore.core.message.BackupHeader;
import io.metastore.protocol.file.NewFile;
import io.metastore.raft.options.FileErrors;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Directory with the snapshots that a member has saved by itself, such as {@code
 * n1-20261224T180000Z.snapshot}. Other members may use the same directory. Immutable.
 */
record SnapshotFolder(Path directory, String member) {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotFolder.class);

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmssX").withZone(ZoneOffset.UTC);

  private static final String ENDING = ".snapshot";

  /** File of an instance, whose name is a host and eight random hexadecimal digits. */
  private static final Pattern OF_INSTANCE =
      Pattern.compile("((?:[^%]|%[0-9A-F]{2})+-[0-9a-f]{8})-\\d{8}T\\d{6}Z\\.snapshot.*");

  private static final Duration ABANDONED_AFTER = Duration.ofDays(1);

  /** Snapshot of the member, and when it was begun. */
  record Saved(Path file, Instant time) {}

  /** Complete snapshot, with the revision and the log index of its contents. */
  private record Complete(Saved saved, long revision, long index) {}

  /** Returns the file for a snapshot that begins now. */
  Path file(Instant now) {
    return directory.resolve(prefix() + TIME.format(now) + ENDING);
  }

  private String prefix() {
    // A name may contain a slash.
    return URLEncoder.encode(member, StandardCharsets.UTF_8) + "-";
  }

  /**
   * Returns the member's snapshots of one cluster, the oldest contents first. Names decide only
   * between equal contents, because the clock may have been wrong.
   */
  private List<Complete> complete(long clusterId, Instant now) throws IOException {
    List<Complete> found = new ArrayList<>();
    for (Saved saved : files(ENDING)) {
      try {
        BackupHeader header = BackupFile.open(saved.file()).header();
        if (header.getClusterId() == clusterId) {
          found.add(new Complete(saved, header.getRevision(), header.getAppliedIndex()));
        }
      } catch (IOException e) {
        LOG.atWarn()
            .addKeyValue("file", saved.file())
            .addKeyValue("because", FileErrors.describeRootCause(e))
            .log("an earlier snapshot cannot be read; it is neither counted nor deleted");
      }
    }
    found.sort(oldestFirst(now));
    return found;
  }

  private static Comparator<Complete> oldestFirst(Instant now) {
    return Comparator.comparingLong(Complete::revision)
        .thenComparingLong(Complete::index)
        .thenComparing(file -> !file.saved().time().isAfter(now))
        .thenComparing(file -> file.saved().time());
  }

  /** Returns the member's newest snapshot of a cluster whose name is not in the future. */
  Optional<Saved> newest(long clusterId, Instant now) throws IOException {
    return complete(clusterId, now).reversed().stream()
        .map(Complete::saved)
        .filter(saved -> !saved.time().isAfter(now))
        .findFirst();
  }

  /** Removes the files of snapshots that were interrupted when the process was killed. */
  void removeUnfinished() throws IOException {
    for (Saved unfinished : files(NewFile.ENDING)) {
      Files.deleteIfExists(unfinished.file());
    }
  }

  /**
   * Removes the snapshots that a new one makes unnecessary. Those of other clusters and those with
   * a higher revision stay and do not count, because they may be the only copies of lost data.
   *
   * @param count number of snapshots that remain, with the new one
   * @param now the time in the name of the new one
   */
  void keep(int count, Instant now) throws IOException {
    Path added = file(now);
    BackupHeader header = BackupFile.open(added).header();
    List<Complete> older =
        complete(header.getClusterId(), now).stream()
            .filter(file -> !file.saved().file().equals(added))
            .filter(file -> file.revision() <= header.getRevision())
            .toList();
    for (Complete old : older.subList(0, Math.max(0, older.size() - (count - 1)))) {
      Files.deleteIfExists(old.saved().file());
    }
  }

  /**
   * Removes the files of instances that have left the cluster, when these instances would have
   * removed them. Their successors have other names. The exceptions of {@link #keep} apply.
   *
   * @param departed tests the name of an instance
   * @param now the time in the name of this member's new snapshot
   */
  void removeDeparted(Predicate<String> departed, SnapshotOptions options, Instant now)
      throws IOException {
    BackupHeader header = BackupFile.open(file(now)).header();
    List<Complete> all = new ArrayList<>();
    Set<Complete> overdue = new HashSet<>();
    for (String name : instanceNames()) {
      SnapshotFolder other = new SnapshotFolder(directory, name);
      List<Complete> saved = other.complete(header.getClusterId(), now);
      all.addAll(saved);
      if (departed.test(name)) {
        saved.stream().filter(file -> isOverdue(file.saved(), options, now)).forEach(overdue::add);
        for (Saved unfinished : other.files(NewFile.ENDING)) {
          if (unfinished.time().plus(ABANDONED_AFTER).isBefore(now)) {
            Files.deleteIfExists(unfinished.file());
          }
        }
      }
    }
    all.removeIf(file -> file.revision() > header.getRevision());
    all.sort(oldestFirst(now));
    // The newest stay in any case, because the clock may be wrong.
    for (Complete old : all.subList(0, Math.max(0, all.size() - options.kept()))) {
      if (overdue.contains(old)) {
        Files.deleteIfExists(old.saved().file());
      }
    }
  }

  private static boolean isOverdue(Saved saved, SnapshotOptions options, Instant now) {
    Instant due = saved.time();
    for (int later = 0; later < options.kept() && !due.isAfter(now); later++) {
      due = options.schedule().after(due);
    }
    return !due.isAfter(now);
  }

  private List<String> instanceNames() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> OF_INSTANCE.matcher(file.getFileName().toString()))
          .filter(Matcher::matches)
          .map(name -> URLDecoder.decode(name.group(1), StandardCharsets.UTF_8))
          .distinct()
          .toList();
    }
  }

  private List<Saved> files(String ending) throws IOException {
    if (!Files.exists(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> file.getFileName().toString().endsWith(ending))
          .flatMap(file -> time(file).map(time -> new Saved(file, time)).stream())
          .toList();
    }
  }

  /** Returns the time in the name of a file; empty if the file is not one of this member's. */
  private Optional<Instant> time(Path file) {
    String name = file.getFileName().toString();
    int end = name.indexOf(ENDING, prefix().length());
    if (!name.startsWith(prefix()) || end < 0) {
      return Optional.empty();
    }
    try {
      return Optional.of(TIME.parse(name.substring(prefix().length(), end), Instant::from));
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }
}

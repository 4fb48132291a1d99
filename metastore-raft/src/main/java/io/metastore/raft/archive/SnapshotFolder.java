package io.metastore.raft.archive;

import io.metastore.api.backup.BackupPlan;
import io.metastore.api.destination.BackupTarget;
import io.metastore.backup.BackupException;
import io.metastore.backup.file.BackupFile;
import io.metastore.backup.location.Location;
import io.metastore.core.message.BackupHeader;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.options.FileErrors;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Directory with the snapshots that a member has saved by itself, such as {@code
 * n1-20261224T180000Z.snapshot}. Other members may use the same directory. Immutable.
 *
 * @param isOwn tests whether a snapshot belongs to the history of the member
 */
record SnapshotFolder(Location directory, String member, Predicate<BackupHeader> isOwn) {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotFolder.class);

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmssX").withZone(ZoneOffset.UTC);

  static final String ENDING = ".snapshot";

  /** File of an instance, whose name is a host and eight random hexadecimal digits. */
  private static final Pattern OF_INSTANCE =
      Pattern.compile("((?:[^%]|%[0-9A-F]{2})+-[0-9a-f]{8})-\\d{8}T\\d{6}Z\\.snapshot.*");

  /** Snapshot of the member, and when it was begun. */
  record Saved(Location file, Instant time, long bytes) {}

  /** Complete snapshot, with the revision and the log index of its contents. */
  private record Complete(Saved saved, long revision, long index) {}

  /** Returns the file for a snapshot that begins now. */
  Location file(Instant now) {
    return directory.resolve(prefix() + TIME.format(now) + ENDING);
  }

  /** Returns the snapshot that was begun at a time. */
  Optional<Saved> find(Instant time) throws IOException {
    return files(ENDING).stream().filter(saved -> saved.file().equals(file(time))).findFirst();
  }

  private String prefix() {
    // A name may contain a slash.
    return URLEncoder.encode(member, StandardCharsets.UTF_8) + "-";
  }

  /**
   * Returns the member's snapshots of the cluster, the oldest contents first. Names decide only
   * between equal contents, because the clock may have been wrong.
   */
  private List<Complete> complete(Instant now) throws IOException {
    List<Complete> found = new ArrayList<>();
    for (Saved saved : files(ENDING)) {
      try {
        BackupHeader header = BackupFile.open(saved.file()).header();
        if (isOwn.test(header)) {
          found.add(new Complete(saved, header.getRevision(), header.getAppliedIndex()));
        }
      } catch (IOException e) {
        if (Thread.currentThread().isInterrupted()) {
          throw e;
        }
        LogLine.warn(LOG)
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

  /** Returns the member's newest snapshot of the cluster whose name is not in the future. */
  Optional<Saved> newest(Instant now) throws IOException {
    return complete(now).reversed().stream()
        .map(Complete::saved)
        .filter(saved -> !saved.time().isAfter(now))
        .findFirst();
  }

  /** Removes the files of snapshots that were interrupted when the process was killed. */
  void removeUnfinished() throws IOException {
    for (Saved unfinished : files(Location.UNFINISHED)) {
      unfinished.file().delete();
    }
  }

  /**
   * Removes the oldest snapshots. Those of other histories and those with a higher revision stay
   * and do not count, because they may be the only copies of lost data.
   *
   * @param count number of snapshots that remain
   * @param revision the revision of the store
   */
  void keep(int count, long revision, Instant now) throws IOException {
    List<Complete> all =
        complete(now).stream()
            .filter(file -> file.revision() <= revision)
            // The one that was just saved stays, although a lost log may have been longer.
            .sorted(Comparator.comparing(one -> one.saved().file().equals(file(now))))
            .toList();
    for (Complete old : all.subList(0, Math.max(0, all.size() - count))) {
      old.saved().file().delete();
    }
  }

  /**
   * Removes the oldest snapshots of this member and of departed instances, to free some bytes. The
   * newest intact one stays, and the exceptions of {@link #keep} apply.
   *
   * @return the removed snapshots; none if all of them would not free enough
   */
  List<Saved> free(long bytes, Predicate<String> departed, long revision, Instant now)
      throws IOException {
    List<Complete> all = complete(now);
    for (String name : instanceNames()) {
      if (!name.equals(member) && departed.test(name)) {
        all.addAll(new SnapshotFolder(directory, name, isOwn).complete(now));
      }
    }
    all.removeIf(file -> file.revision() > revision);
    all.sort(oldestFirst(now));
    List<Saved> old = new ArrayList<>();
    for (long freed = 0; freed < bytes && !all.isEmpty(); freed += old.getLast().bytes()) {
      old.add(all.removeFirst().saved());
    }
    for (Complete staying : all.reversed()) {
      if (old.isEmpty() || isIntact(staying.saved())) {
        for (Saved one : old) {
          one.file().delete();
        }
        return old;
      }
    }
    return List.of();
  }

  private static boolean isIntact(Saved saved) throws IOException {
    try {
      BackupFile.open(saved.file()).verify();
      return true;
    } catch (BackupException e) {
      LOG.warn("an earlier snapshot is damaged: {}", e.getMessage());
      return false;
    }
  }

  /**
   * Throws if a file beyond the newest ones cannot be read, as in cold storage. Such files are
   * never removed, so they would pile up unnoticed. A damaged file is only logged.
   *
   * @param count number of snapshots that remain
   */
  void requireOldOnesReadable(int count) throws IOException {
    Comparator<Saved> newestFirst = Comparator.comparing(Saved::time).reversed();
    for (Saved old : files(ENDING).stream().sorted(newestFirst).skip(count).toList()) {
      try {
        var _ = BackupFile.open(old.file());
      } catch (BackupException | NoSuchFileException e) {
        LOG.debug("an old snapshot is damaged, or has just gone", e);
      } catch (IOException e) {
        throw new IOException(
            FileErrors.describe(e) + "; make that snapshot readable, or move it away", e);
      }
    }
  }

  /**
   * Removes the files of instances that have left the cluster, when these instances would have
   * removed them. Their successors have other names. The exceptions of {@link #keep} apply.
   *
   * @param departed tests the name of an instance
   */
  void removeDeparted(Predicate<String> departed, BackupPlan plan, long revision, Instant now)
      throws IOException {

    List<Complete> all = new ArrayList<>();
    Set<Complete> overdue = new HashSet<>();
    for (String name : instanceNames()) {
      SnapshotFolder other = new SnapshotFolder(directory, name, isOwn);
      List<Complete> saved = other.complete(now);
      all.addAll(saved);
      if (departed.test(name)) {
        saved.stream().filter(file -> isOverdue(file.saved(), plan, now)).forEach(overdue::add);
        other.removeAbandoned();
      }
    }
    all.removeIf(file -> file.revision() > revision);
    all.sort(oldestFirst(now));
    // The newest stay in any case, because the clock may be wrong.
    for (Complete old : all.subList(0, Math.max(0, all.size() - plan.kept()))) {
      if (overdue.contains(old)) {
        old.saved().file().delete();
      }
    }
  }

  /**
   * Removes unfinished files that are old by the clock of the target, which may differ from ours.
   */
  private void removeAbandoned() throws IOException {
    for (BackupTarget.Entry file : directory.abandoned()) {
      if (time(file.name()).isPresent()) {
        directory.resolve(file.name()).delete();
      }
    }
  }

  private static boolean isOverdue(Saved saved, BackupPlan plan, Instant now) {
    Instant due = saved.time();
    for (int later = 0; later < plan.kept() && !due.isAfter(now); later++) {
      due = plan.snapshotAfter(due);
    }
    return !due.isAfter(now);
  }

  private List<String> instanceNames() throws IOException {
    return directory.list().stream()
        .map(file -> OF_INSTANCE.matcher(file.name()))
        .filter(Matcher::matches)
        .map(name -> URLDecoder.decode(name.group(1), StandardCharsets.UTF_8))
        .distinct()
        .toList();
  }

  private List<Saved> files(String ending) throws IOException {
    return directory.list().stream()
        .filter(file -> file.name().endsWith(ending))
        .flatMap(
            file ->
                time(file.name())
                    .map(time -> new Saved(directory.resolve(file.name()), time, file.bytes()))
                    .stream())
        .toList();
  }

  /** Returns the time in the name of a file; empty if the file is not one of this member's. */
  private Optional<Instant> time(String name) {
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

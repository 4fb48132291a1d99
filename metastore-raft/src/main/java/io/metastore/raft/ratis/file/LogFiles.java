package io.metastore.raft.ratis.file;

import io.metastore.api.file.DurableFiles;
import io.metastore.core.message.LastEntry;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.options.StartException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Files of a member's log, which a starting member checks and repairs before Ratis opens them.
 * Ratis deletes files without entries, mistakes some damage for the end of the log, and refuses the
 * whole log if a crash left a partly written record.
 *
 * <p>The files are the {@linkplain LogSegmentFile segments}; {@code raft-meta} with the term and
 * the vote, which always exists; and {@code raft-meta.conf} with the last applied configuration.
 * After a crash the segments have no gap, and all but the last are closed. The last one may
 *
 * <ul>
 *   <li>be missing or empty: the crash came just after the previous segment was closed;
 *   <li>end in a partly written entry;
 *   <li>have fewer entries than its name says: it was truncated and not renamed yet;
 *   <li>end before the store does: the store was replaced by a snapshot, and the log not purged
 *       yet.
 * </ul>
 *
 * <p>Belongs to one thread.
 */
public final class LogFiles {
  private static final Logger LOG = LoggerFactory.getLogger(LogFiles.class);

  /** Free bytes that the log needs to begin a segment and write to it. */
  public static final long ROOM_BYTES = 4L << 20;

  /** First half of our group ids, which distinguishes them from those of other programs. */
  private static final long GROUP_ID_PREFIX = 0x6d65746173746f72L;

  /** Folder with the segments, in the folder of a cluster's log. */
  public static final String CURRENT = "current";

  // Names of Ratis' files.
  static final String META = "raft-meta";
  static final String CONFIGURATION = "raft-meta.conf";
  // A copy of the founders, which each start deletes unread.
  private static final String BOOTSTRAP = "raft-meta.bootstrap";

  /** File in the folder of a cluster's log that Ratis locks. */
  public static final String RATIS_LOCK = "in_use.lock";

  /** File beside the folder of a cluster's log that names the data directory. */
  public static final String OWNER = "owner";

  /** File beside it that a member locks. */
  public static final String OWNER_LOCK = "owner.lock";

  private static final Set<String> FILES_OF_UNUSED =
      Set.of(
          META,
          META + ".tmp",
          BOOTSTRAP,
          BOOTSTRAP + ".tmp",
          RATIS_LOCK,
          OWNER,
          OWNER + ".tmp",
          OWNER_LOCK);

  /** Last segment and its content. */
  private record Last(LogSegmentFile file, LogSegmentFile.Content content) {}

  private final Path folder;
  private final List<LogSegmentFile> files;
  private final long first;
  private final long next;
  // Null if there are no segments.
  private final @Nullable Last last;

  private LogFiles(
      Path folder, List<LogSegmentFile> files, long first, long next, @Nullable Last last) {
    this.folder = folder;
    this.files = files;
    this.first = first;
    this.next = next;
    this.last = last;
  }

  /** Returns the folder of a cluster's log, which Ratis names by the group id. */
  public static Path folder(Path logDirectory, long clusterId) {
    return logDirectory.resolve(groupId(clusterId).toString());
  }

  /** Returns Ratis' group id for a cluster. */
  public static UUID groupId(long clusterId) {
    return new UUID(GROUP_ID_PREFIX, clusterId);
  }

  /**
   * Returns true if a folder has only logs that {@link NewLog#create(Path)} has made, or was making
   * when it was killed.
   */
  public static boolean isUnused(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files
          .filter(Files::isRegularFile)
          .allMatch(file -> FILES_OF_UNUSED.contains(file.getFileName().toString()));
    }
  }

  /**
   * Reads all files of a member's log without changing them.
   *
   * @param member folder of the log, which must not be in use
   * @throws StartException if a file is damaged or missing
   */
  public static LogFiles read(Path member) throws IOException, StartException {
    Path folder = member.resolve(CURRENT);
    requireMetadata(folder);
    return readSegments(folder);
  }

  /** Returns true if two logs can be read, and have the same last entry, term and vote. */
  public static boolean haveSameEnd(Path one, Path other) {
    try {
      Path meta = Path.of(CURRENT, META);
      return read(one).lastEntry().equals(read(other).lastEntry())
          && Files.mismatch(one.resolve(meta), other.resolve(meta)) == -1;
    } catch (IOException | StartException e) {
      LOG.debug("the logs cannot be compared", e);
      return false;
    }
  }

  /** Checks the files beside the segments. */
  static void requireMetadata(Path folder) throws IOException, StartException {
    requireWhole(folder.resolve(META));
    if (Files.exists(folder.resolve(CONFIGURATION))) {
      requireWhole(folder.resolve(CONFIGURATION));
    }
  }

  /** Reads only the segments in a folder. A missing folder has none. */
  static LogFiles readSegments(Path folder) throws IOException, StartException {
    return readSegments(folder, list(folder));
  }

  /** Returns the segments in a folder, in their order. */
  static List<LogSegmentFile> list(Path folder) throws IOException {
    try (Stream<Path> paths = Files.exists(folder) ? Files.list(folder) : Stream.empty()) {
      return paths
          .flatMap(path -> LogSegmentFile.of(path).stream())
          .sorted(Comparator.comparingLong(LogSegmentFile::first))
          .toList();
    }
  }

  /** Reads some segments as if the folder had no others. */
  static LogFiles readSegments(Path folder, List<LogSegmentFile> files)
      throws IOException, StartException {
    long first = files.isEmpty() ? 0 : files.getFirst().first();
    long next = first;
    Last last = null;
    for (LogSegmentFile file : files) {
      if (file.first() != next || (last != null && last.file().isOpen())) {
        throw StartException.damaged(
            file.path() + " does not follow the file before it, which ends at entry " + (next - 1));
      }
      last = new Last(file, file.read());
      next = last.content().next();
    }
    return new LogFiles(folder, files, first, next, last);
  }

  private static void requireWhole(Path file) throws IOException, StartException {
    if (!Files.exists(file)) {
      throw StartException.damaged(file + " is missing");
    }
    if (SealedFile.read(file).isEmpty()) {
      throw StartException.damaged(file + " is damaged");
    }
  }

  /** Visitor of the entries of a log. */
  @FunctionalInterface
  public interface Visitor {
    /** Visits an entry. */
    void entry(LogEntryProto entry) throws IOException;
  }

  /**
   * Passes all entries from an index on to a visitor, in their order.
   *
   * @param last index of the last entry to pass; the log may end before it
   */
  public void forEach(long from, long last, Visitor visitor) throws IOException {
    for (LogSegmentFile file : files) {
      long until = Math.min(last, Math.min(file.last(), next - 1));
      if (until >= Math.max(from, file.first())) {
        file.forEach(
            until,
            entry -> {
              if (entry.getIndex() >= from) {
                visitor.entry(entry);
              }
            });
      }
    }
  }

  /** Returns the segments, in their order. */
  List<LogSegmentFile> segments() {
    return files;
  }

  /** Returns the index after the last entry. */
  public long next() {
    return next;
  }

  /** Returns the last entry. If a snapshot has replaced all, that of its configuration counts. */
  public LastEntry lastEntry() throws IOException {
    LastEntry.Builder end = LastEntry.newBuilder();
    Visitor found = entry -> end.setTerm(entry.getTerm()).setIndex(entry.getIndex());
    Path configuration = folder.resolve(CONFIGURATION);
    if (!isEmpty()) {
      forEach(next - 1, next - 1, found);
    } else if (Files.exists(configuration)) {
      found.entry(LogEntryProto.parseFrom(SealedFile.read(configuration).orElseThrow()));
    }
    return end.build();
  }

  /** Returns the member's term, which is at least that of the last entry. */
  public long term() throws IOException {
    Properties properties = new Properties();
    properties.load(
        new ByteArrayInputStream(
            SealedFile.read(folder.resolve(META)).orElseThrow(IOException::new)));
    return Long.parseLong(properties.getProperty("term"));
  }

  /** Returns true if the log has no entries. */
  public boolean isEmpty() {
    return first == next;
  }

  /**
   * Checks that the log continues where the store ends, and has lost no entries at its end.
   *
   * @param store folder of the store
   * @param applied index of the last entry that was applied to the store
   * @param installed last entry in the snapshot from which the store was made; the log may end
   *     before it
   * @param had index of an entry that the log is known to have had
   * @throws StartException if entries or the configuration are missing
   */
  public void requireAll(Path store, long applied, long installed, long had) throws StartException {
    if (first > applied + 1) {
      throw StartException.damaged(
          store + " ends at entry " + applied + ", but the log begins at entry " + first);
    }
    long expected = Math.max(applied, had);
    if (next <= expected && expected > installed) {
      String cause =
          last != null && last.file().isOpen()
              ? last.file().path() + " ends at byte " + last.content().end()
              : folder.resolve("log_inprogress_" + next) + " is missing";
      throw StartException.damaged(cause + ", entries from " + next + " on are lost");
    }
    Path configuration = folder.resolve(CONFIGURATION);
    boolean inLog = first == 0 && !isEmpty();
    if (applied > 0 && !inLog && !Files.exists(configuration)) {
      throw StartException.damaged(configuration + " is missing");
    }
  }

  /**
   * Completes operations that a crash interrupted, and forces the last file to disk. Ratis assumes
   * that the files are durable, but a killed process may not have forced its last writes.
   *
   * @param applied index of the last entry that was applied to the store
   */
  public void repair(long applied) throws IOException {
    if (next <= applied) {
      // The last file is deleted first, so that a crash leaves no gap.
      for (LogSegmentFile file : files.reversed()) {
        Files.delete(file.path());
      }
    } else if (last != null) {
      LogSegmentFile file = last.file();
      LogSegmentFile.Content content = last.content();
      try (FileChannel channel = FileChannel.open(file.path(), StandardOpenOption.WRITE)) {
        if (content.torn()) {
          channel.truncate(content.end());
          LogLine.info(LOG)
              .addKeyValue("file", file.path())
              .addKeyValue("at", content.end())
              .log("partly written entry removed from the end of the log");
        }
        channel.force(true);
      }
      if (!file.isOpen() && content.next() <= file.last()) {
        DurableFiles.rename(
            file.path(), folder.resolve("log_" + file.first() + "-" + (content.next() - 1)));
      }
    }
  }
}

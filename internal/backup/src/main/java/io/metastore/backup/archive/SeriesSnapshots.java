package io.metastore.backup.archive;

import com.google.protobuf.ByteString;
import io.metastore.api.destination.BackupTarget;
import io.metastore.backup.BackupException;
import io.metastore.backup.BackupSource;
import io.metastore.backup.ContentHash;
import io.metastore.backup.file.BackupFile;
import io.metastore.backup.file.CheckpointBackup;
import io.metastore.backup.file.FileCopier;
import io.metastore.backup.location.Location;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.CheckpointEntry;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.security.DigestOutputStream;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writer of a member's snapshots into a series.
 *
 * <p>The snapshots of checkpoints share their files. A file is named by its contents, because
 * RocksDB gives one name to different files on different members. So a snapshot sends only what the
 * series lacks, also after an interruption. The list of the files comes last, and makes them a
 * snapshot.
 *
 * <p>After a change of the leader, two members may write snapshots. So a file that no snapshot
 * lists stays for an hour. A snapshot that loses a file all the same fails, and is made again.
 *
 * @param member id of the writer
 */
public record SeriesSnapshots(ArchiveSeries series, long member) {
  private static final Logger LOG = LoggerFactory.getLogger(SeriesSnapshots.class);
  private static final Duration UNLISTED_MAX = Duration.ofHours(1);

  /** Size of a snapshot, and of the part that the series has lacked. */
  public record Sizes(long bytes, long sentBytes) {}

  /** Adds a snapshot with the records of a store, durably. */
  public Sizes add(BackupSource store) throws IOException {
    tidy(Set.of());
    Location snapshot = location(store.header());
    try (BackupTarget.Upload upload = snapshot.write()) {
      BackupFile.write(store, upload);
      upload.complete();
    }
    BackupTarget.Entry written = series.files().entries().get(snapshot.name());
    if (written == null) {
      throw new NoSuchFileException(snapshot.toString());
    }
    return new Sizes(written.bytes(), written.bytes());
  }

  /**
   * Adds a snapshot with the files of a checkpoint, durably.
   *
   * @param damaged receives the fault of each file that the series had, and that is sent again
   */
  public Sizes add(CheckpointBackup checkpoint, Consumer<BackupException> damaged)
      throws IOException {
    FileCopier contents = new FileCopier();
    BackupHeader.Builder header = checkpoint.header().toBuilder();
    Map<String, CheckpointEntry> lacking = new LinkedHashMap<>();
    for (CheckpointEntry.Builder entry : header.getFilesBuilderList()) {
      var digest = new DigestOutputStream(OutputStream.nullOutputStream(), ContentHash.sha256());
      entry.setCrc(contents.send(checkpoint.folder(), entry.build(), digest));
      entry.setSha256(ByteString.copyFrom(digest.getMessageDigest().digest()));
      lacking.put(FileCopier.sharedName(entry.build()), entry.build());
    }
    Set<String> needed = Set.copyOf(lacking.keySet());
    tidy(needed);
    for (String name : series.files().entries().keySet()) {
      CheckpointEntry entry = lacking.get(name);
      try {
        if (entry != null) {
          // Otherwise one damaged file would spoil all later snapshots.
          contents.readShared(
              series.folder().resolve(name), entry, any -> OutputStream.nullOutputStream());
          lacking.remove(name);
        }
      } catch (BackupException e) {
        damaged.accept(e);
      }
    }
    long sentBytes = lacking.values().stream().mapToLong(CheckpointEntry::getBytes).sum();
    // The files of a snapshot that cannot be completed would take the room of the log.
    try {
      series.folder().requireRoom(sentBytes);
    } catch (IOException full) {
      removeUnused(series, needed, name -> true);
      series.folder().requireRoom(sentBytes);
    }
    for (CheckpointEntry entry : lacking.values()) {
      try (var upload = series.folder().resolve(FileCopier.sharedName(entry)).write()) {
        if (contents.send(checkpoint.folder(), entry, upload) != entry.getCrc()) {
          throw new IOException(entry.getName() + " has changed while it was read; check the disk");
        }
        upload.complete();
      }
    }
    Location list = location(checkpoint.header());
    try (BackupTarget.Upload upload = list.write()) {
      BackupFile.writeManifest(header.build(), upload);
      upload.complete();
    }
    if (!series.files(FileCopier.SHARED).entries().keySet().containsAll(needed)) {
      list.delete();
      throw new IOException(series.folder() + " has lost files of the new snapshot");
    }
    return new Sizes(checkpoint.bytes(), sentBytes);
  }

  /** Removes what interrupted snapshots have left. A target that locks its files may refuse. */
  private void tidy(Set<String> needed) throws IOException {
    for (Location file : unused(series, needed, name -> false)) {
      try {
        file.delete();
      } catch (IOException e) {
        if (Thread.currentThread().isInterrupted()) {
          throw e;
        }
        LOG.warn("{} is of no use, and cannot be deleted: {}", file, e.getMessage());
        return;
      }
    }
  }

  private Location location(BackupHeader header) throws IOException {
    long seconds = Math.max(1, series.manifests().seconds());
    for (SeriesFiles.Snapshot earlier : series.snapshots()) {
      seconds = Math.max(seconds, SeriesFiles.seconds(earlier.path()) + 1);
    }
    String name = SeriesFiles.snapshot(header.getAppliedIndex(), seconds, member);
    return series.folder().resolve(header.getEngine().isEmpty() ? name : name + SeriesFiles.LIST);
  }

  /**
   * Removes the shared files that no snapshot lists, and the unfinished files of snapshots.
   *
   * @param needed names of further files that stay
   * @param released tests whether a file may go although it is new
   * @return the number of removed files
   */
  static int removeUnused(ArchiveSeries series, Set<String> needed, Predicate<String> released)
      throws IOException {
    List<Location> unused = unused(series, needed, released);
    for (Location file : unused) {
      file.delete();
    }
    return unused.size();
  }

  private static List<Location> unused(
      ArchiveSeries series, Set<String> needed, Predicate<String> released) throws IOException {
    SeriesFiles files = series.files();
    Set<String> old =
        Location.olderThan(files.entries().values(), UNLISTED_MAX)
            .map(BackupTarget.Entry::name)
            .collect(Collectors.toSet());
    Set<String> unused = new TreeSet<>(files.entries().keySet());
    unused.removeIf(
        name ->
            name.startsWith(FileCopier.SHARED)
                ? !released.test(name) && !old.contains(name)
                : !(name.startsWith("snapshot-") && name.endsWith(Location.UNFINISHED)));
    unused.removeAll(needed);
    for (SeriesFiles.Snapshot snapshot : files.snapshots()) {
      Optional<BackupFile> opened = snapshot.open();
      if (opened.isEmpty()) {
        // It may be readable later, or for a later release. The retention removes it in time.
        unused.removeIf(name -> !name.endsWith(Location.UNFINISHED));
      } else {
        SeriesFiles.sharedBy(opened.get()).forEach(unused::remove);
      }
    }
    return unused.stream().map(series.folder()::resolve).toList();
  }
}

package io.metastore.raft.archive;

import io.metastore.api.backup.BackupPlan;
import io.metastore.api.destination.BackupTarget;
import io.metastore.backup.NoRoomException;
import io.metastore.backup.file.BackupFile;
import io.metastore.backup.location.Location;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.message.BackupHeader;
import io.metastore.core.message.Descent;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.options.FileErrors;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Layout without a log: each snapshot is one file, which can be copied and restored by itself. */
public final class SnapshotFiles implements SnapshotLayout {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotFiles.class);

  /**
   * Member whose store is saved.
   *
   * @param departed returns true for the name of an instance that has left the cluster
   */
  public record Source(
      String name,
      long clusterId,
      Supplier<Descent> descent,
      LongSupplier revision,
      Predicate<String> departed,
      Writer writer) {}

  /** Writer of a snapshot of the present store. */
  @FunctionalInterface
  public interface Writer {
    /** Writes the snapshot to a stream, which stays open. */
    void writeTo(OutputStream out) throws IOException;
  }

  private final BackupPlan plan;
  private final Source member;
  private final SnapshotFolder folder;
  private final NodeMetrics metrics;
  private boolean saved;
  private boolean strangerReported;
  // Of the newest snapshot; 0 without one.
  private long newestBytes;
  private long newestMillis;
  private boolean removalFailed;
  private volatile boolean saveFailed;

  /** Creates the layout in the target of a plan. */
  public SnapshotFiles(BackupPlan plan, Source member, NodeMetrics metrics) {
    this.plan = plan;
    this.member = member;
    this.metrics = metrics;
    folder = new SnapshotFolder(Location.of(plan.target()), member.name(), this::isOwn);
    metrics.newestSnapshot(0, 0);
  }

  private boolean isOwn(BackupHeader snapshot) {
    Descent own = member.descent().get();
    long id = snapshot.getDescent().getId();
    boolean beforeFirstEntry = id == 0 && snapshot.getRevision() == own.getFirstRevision();
    if (snapshot.getClusterId() == member.clusterId() && (id == own.getId() || beforeFirstEntry)) {
      return true;
    }
    if (saved
        && !strangerReported
        && own.getAncestorsList().stream()
            .noneMatch(one -> one.getClusterId() == snapshot.getClusterId())) {
      strangerReported = true;
      LogLine.warn(LOG)
          .asEvent()
          .addKeyValue("directory", folder.directory())
          .addKeyValue("revision", snapshot.getRevision())
          .log("there are snapshots of another history, which may be lost data; they are kept");
    }
    return false;
  }

  @Override
  public Optional<Location> folder() {
    return Optional.of(folder.directory());
  }

  @Override
  public Optional<Instant> newest(Instant now) throws IOException {
    folder.removeUnfinished();
    Optional<SnapshotFolder.Saved> newest = folder.newest(now);
    if (!saved) {
      newest
          .filter(file -> file.time().toEpochMilli() != newestMillis)
          .ifPresent(file -> announce(file.bytes(), file.time()));
    }
    return newest.map(SnapshotFolder.Saved::time);
  }

  private void announce(long bytes, Instant time) {
    newestBytes = bytes;
    newestMillis = time.toEpochMilli();
    saveFailed = false;
    metrics.newestSnapshot(newestBytes, newestMillis);
  }

  @Override
  public void nothingDue() {
    saveFailed = false;
    if (!removalFailed) {
      metrics.newestSnapshot(newestBytes, newestMillis);
    }
  }

  @Override
  public void save(Instant now) throws IOException {
    long started = System.nanoTime();
    Location file = folder.file(now);
    if (folder.find(now).isPresent()) {
      throw new FileAlreadyExistsException(file.toString());
    }
    try {
      write(file);
    } catch (NoRoomException full) {
      makeRoom(full, now);
      write(file);
    }
    long revision = readBack(file).getRevision();
    long bytes =
        folder.find(now).orElseThrow(() -> new NoSuchFileException(file.toString())).bytes();
    saved = true;
    announce(bytes, now);
    metrics.snapshotSaved(file.toString());
    LogLine.info(LOG)
        .addKeyValue("file", file)
        .addKeyValue("revision", revision)
        .addKeyValue("bytes", bytes)
        .addKeyValue("took-ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - started))
        .log("snapshot saved");
  }

  private void write(Location file) throws IOException {
    try (BackupTarget.Upload upload = file.write()) {
      member.writer().writeTo(upload);
      upload.complete();
    }
  }

  /** A new snapshot outranks the oldest ones. It is measured first, so that none goes in vain. */
  private void makeRoom(NoRoomException full, Instant now) throws IOException {
    long lacking = folder.directory().lackingBytes(ByteCount.of(member.writer()));
    List<SnapshotFolder.Saved> removed =
        new SnapshotFolder(folder.directory(), member.name(), one -> isInherited(one) || isOwn(one))
            .free(lacking, member.departed(), member.revision().getAsLong(), now);
    if (lacking > 0 && removed.isEmpty()) {
      throw new IOException(
          full.getMessage()
              + "; a new snapshot needs "
              + lacking
              + " bytes more, so enlarge the disk");
    }
    for (SnapshotFolder.Saved one : removed) {
      LogLine.warn(LOG)
          .asEvent()
          .addKeyValue("file", one.file())
          .log("old snapshot deleted to make room for a new one; a larger disk would keep it");
    }
  }

  /** Returns true for a snapshot from before a restore that has nothing which the restore lost. */
  private boolean isInherited(BackupHeader snapshot) {
    return member.descent().get().getAncestorsList().stream()
        .anyMatch(
            one ->
                one.getClusterId() == snapshot.getClusterId()
                    && one.getId() == snapshot.getDescent().getId()
                    && one.getRevision() >= snapshot.getRevision());
  }

  /** Removes a file that cannot be read back, so that it displaces no good one. */
  private static BackupHeader readBack(Location file) throws IOException {
    try {
      BackupFile written = BackupFile.open(file);
      written.verify();
      return written.header();
    } catch (IOException e) {
      file.delete();
      throw e;
    }
  }

  @Override
  public boolean removeOld(Instant now) {
    try {
      long revision = member.revision().getAsLong();
      folder.keep(plan.kept(), revision, now);
      folder.removeDeparted(member.departed(), plan, revision, now);
      folder.requireOldOnesReadable(plan.kept());
      if (removalFailed && !saveFailed) {
        metrics.newestSnapshot(newestBytes, newestMillis);
      }
      removalFailed = false;
      return true;
    } catch (IOException e) {
      if (!Thread.currentThread().isInterrupted()) {
        removalFailed = true;
        metrics.snapshotFailed("old snapshots not deleted: " + FileErrors.describe(e));
        LogLine.warn(LOG)
            .asEvent()
            .addKeyValue("directory", folder.directory())
            .addKeyValue("because", FileErrors.describe(e))
            .log("old snapshots not deleted; it is tried again");
      }
      return false;
    }
  }

  @Override
  public boolean needsRoom() {
    return false;
  }

  @Override
  public void failed(IOException cause, Instant nextTry) {
    String reason = FileErrors.describe(cause);
    saveFailed = true;
    metrics.snapshotFailed(reason);
    LogLine line = LogLine.warn(LOG).asEvent().addKeyValue("directory", folder.directory());
    FailureField.add(line, cause).addKeyValue("next-try", nextTry).log("no snapshot saved");
  }
}

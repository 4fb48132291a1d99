package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.api.file.ClosedFolders;
import io.metastore.api.file.DurableFiles;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.backup.MemberRestore;
import io.metastore.raft.backup.StoppedMember;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.directory.SetAside;
import io.metastore.raft.options.ClusterOptions;
import io.metastore.raft.options.MemberOptions;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.file.SealedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovery of a cluster whose majority is lost, from the data of one instance or from the archive.
 *
 * <p>{@link RecoveryOffer} and {@link Takeover} decide when. This class has the files, and makes
 * the new cluster.
 *
 * <p>Belongs to one thread.
 */
final class QuorumRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(QuorumRecovery.class);

  /** An order is for the restart that follows it at once, in the same process. */
  @SuppressWarnings("TimeInStaticInitializer") // Older orders are of an earlier process.
  private static final Instant FIRST_USE = Instant.now();

  private static final Duration ORDER_AGE_MAX = Duration.ofMinutes(1);

  /** Time in which a person can read the code and use it, before the archive is tried again. */
  private static final Duration FAILURE_PAUSE = Duration.ofMinutes(5);

  private final NodeOptions options;
  private final Path directory;
  // Its time of modification says until when the instance has seen no leader.
  private final Path codeFile;
  // Has the listed addresses, until all of them have answered one survey.
  private final Path doubtFile;
  private final String addresses;
  // Has the id of the member whose data the next start recovers. The start after that deletes it.
  private final Path orderFile;
  // Exists if the order is to recover from the archive instead.
  private final Path archiveFile;
  // Has the reason why the last such recovery has failed.
  private final Path failureFile;
  // The code in the file; null if that is not known.
  private @Nullable String kept;

  QuorumRecovery(NodeOptions options, AutoCluster settings) {
    this.options = options;
    directory = options.member().dataDirectory();
    codeFile = directory.resolve("recovery-code");
    doubtFile = directory.resolve("recovery-doubt");
    addresses = String.join(",", settings.addresses());
    orderFile = directory.resolve("recovery-order");
    archiveFile = directory.resolve("recovery-from-archive");
    failureFile = directory.resolve("recovery-failure");
  }

  /** Tells an offer the code that the instance had before a stop or a pause. */
  void resume(RecoveryOffer offer) {
    try {
      boolean doubtful =
          Files.exists(doubtFile) && SealedFile.readText(doubtFile).equals(addresses);
      offer.resume(doubtful ? "" : SealedFile.readText(codeFile), age(codeFile));
    } catch (IOException e) {
      LOG.debug("no earlier recovery code", e);
      offer.withdraw();
    }
  }

  /** Records that a code is valid now. */
  void keepCode(RecoveryOffer offer) {
    String code = offer.code();
    try {
      if (!code.equals(kept)) {
        SealedFile.writeText(doubtFile, addresses);
        SealedFile.writeText(codeFile, code);
        ClosedFolders.close(codeFile);
        kept = code;
      }
      if (offer.sawAll()) {
        Files.deleteIfExists(doubtFile);
      }
      Files.setLastModifiedTime(codeFile, FileTime.from(Instant.now()));
    } catch (IOException e) {
      LOG.debug("the recovery code will not outlast a restart", e);
    }
  }

  void forgetCode() throws IOException {
    if (!"".equals(kept) && Files.deleteIfExists(codeFile)) {
      DurableFiles.syncDirectory(directory);
      Files.deleteIfExists(doubtFile);
      Files.deleteIfExists(failureFile);
    }
    kept = "";
  }

  /** Throws the reason of a recovery from the archive that has just failed. */
  void requireNoRecentFailure() throws IOException {
    if (Files.exists(failureFile) && age(failureFile).abs().compareTo(FAILURE_PAUSE) < 0) {
      throw new IOException(SealedFile.readText(failureFile));
    }
  }

  private static Duration age(Path file) throws IOException {
    return Duration.between(Files.getLastModifiedTime(file).toInstant(), Instant.now());
  }

  /** Makes the next start recover. */
  void order(long member, boolean fromArchive) throws IOException {
    Files.deleteIfExists(archiveFile);
    if (fromArchive) {
      SealedFile.writeText(archiveFile, "");
    }
    SealedFile.writeText(orderFile, MemberIds.hex(member));
    Files.setLastModifiedTime(orderFile, FileTime.from(Instant.now()));
  }

  /**
   * Sets the member's data aside, and makes the founder of a new cluster from them.
   *
   * @param needed false to drop the order, because there is a cluster again
   * @return true if the directory is that of the founder now
   */
  boolean runIfOrdered(boolean needed, @Nullable ArchiveRecovery archive)
      throws IOException, StartException {
    boolean fromArchive = Files.deleteIfExists(archiveFile);
    if (!needed || !isOrdered()) {
      Files.deleteIfExists(orderFile);
      return false;
    }
    DataDirectory.Identity lost = DataDirectory.owner(directory).orElseThrow();
    SetAside.move(directory, lost.memberId());
    if (fromArchive && archive != null) {
      return restoreOrUndo(archive, lost.clusterId());
    }
    Path former = SetAside.folder(directory, lost.memberId());
    Optional<Copies.Copy> better =
        Copies.hasCaughtUp(former)
            ? Optional.empty()
            : new Copies(options).bestAside(lost.clusterId());
    restore(better.map(Copies.Copy::folder).orElse(former), lost.clusterId());
    return true;
  }

  /** After a failure the member runs as before, so that its voters or a person can still help. */
  private boolean restoreOrUndo(ArchiveRecovery archive, long lostCluster)
      throws IOException, StartException {
    try {
      archive.replace(lostCluster);
      return true;
    } catch (IOException | StartException e) {
      LogLine.warn(LOG)
          .addKeyValue("name", options.member().name())
          .addKeyValue("because", e.getMessage())
          .log("the archive cannot be restored, so this instance keeps its data and waits");
      undoIfInterrupted();
      SealedFile.writeText(failureFile, String.valueOf(e.getMessage()));
      return false;
    }
  }

  private boolean isOrdered() throws IOException {
    return Files.exists(orderFile)
        && age(orderFile).compareTo(ORDER_AGE_MAX) < 0
        && Files.getLastModifiedTime(orderFile).toInstant().isAfter(FIRST_USE);
  }

  /**
   * Undoes a recovery whose cluster has committed nothing, because the old cluster may have gone on
   * since.
   */
  void undoIfInterrupted() throws IOException, StartException {
    if (!Files.exists(orderFile)) {
      return;
    }
    long former = orderedMember();
    Optional<DataDirectory.Identity> owner = DataDirectory.owner(directory);
    if (owner.isPresent() && owner.get().memberId() == former) {
      return;
    }
    if (owner.isEmpty() || !DataDirectory.hasCommitted(directory)) {
      SetAside.moveBack(directory, former);
    }
    Files.delete(orderFile);
    DurableFiles.syncDirectory(directory);
  }

  private long orderedMember() throws IOException {
    return Long.parseUnsignedLong(SealedFile.readText(orderFile), 16);
  }

  private void restore(Path former, long lostCluster) throws IOException, StartException {
    MemberOptions member = options.member();
    // A random token gives the member and the cluster new ids.
    var cluster =
        ClusterOptions.ofNew(options.cluster().initialCluster(), UUID.randomUUID().toString());
    try (StoppedMember source = StoppedMember.openWithWholeLog(former, options.engine())) {
      MemberRestore.Restored restored =
          MemberRestore.of(options, cluster).runAsSuccessor(source.contents(), lostCluster);
      LogLine.warn(LOG)
          .asEvent()
          .addKeyValue("name", member.name())
          .addKeyValue("revision", restored.revision())
          .addKeyValue("former-data", former)
          .log("this instance has recovered the cluster from its data");
    }
  }
}

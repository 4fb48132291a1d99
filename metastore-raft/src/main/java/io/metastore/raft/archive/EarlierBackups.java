package io.metastore.raft.archive;

import io.metastore.api.backup.BackupPlan;
import io.metastore.backup.archive.ArchiveSeries;
import io.metastore.backup.location.Location;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Evidence in a member's backups that its cluster is not new. <b>No cluster begins empty unless the
 * places for its founders' backups can be read, and have no backup.</b> A backup without keys
 * counts too, because writes may have followed it. The evidence never keeps a member from joining a
 * cluster that runs.
 *
 * <p>Thread-safe; one task runs {@link #watch}.
 */
public final class EarlierBackups {
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  // The members of a cluster call a missing one every 100 ms.
  private static final Duration CALL_MAX = Duration.ofSeconds(3);
  private static final Duration LOOK_INTERVAL = Duration.ofMillis(50);

  private final List<BackupPlan> plans;
  // Written by the task.
  private volatile @Nullable String objection;

  /** Creates the evidence without reading a target. */
  public EarlierBackups(List<BackupPlan> plans) {
    // An archive that restores its cluster has been read before the founding.
    this.plans = plans.stream().filter(plan -> !plan.restoresLostCluster()).toList();
    objection = this.plans.isEmpty() ? null : "its backups have not been read yet";
  }

  /**
   * Reads the backups for a member that is about to found a cluster alone.
   *
   * @throws StartException if the cluster may not be new
   */
  public void requireNone() throws StartException {
    String refusal = "this member has no data, and founds no empty cluster, because ";
    try {
      Optional<String> data = find();
      if (data.isPresent()) {
        throw new StartException(
            refusal + data.get() + ". If its cluster has other members, start those first");
      }
    } catch (IOException e) {
      throw StartException.unavailable(refusal + unreadable(e));
    }
  }

  /**
   * Does the same for a founder whose cluster may have grown. It has no address of the later
   * members, so it waits briefly for their call. Blocks.
   */
  public void requireNoneUnless(BooleanSupplier called)
      throws StartException, InterruptedException {
    try {
      requireNone();
    } catch (StartException refusal) {
      long began = System.nanoTime();
      while (!called.getAsBoolean()) {
        if (System.nanoTime() - began > CALL_MAX.toNanos()) {
          throw refusal;
        }
        TaskScope.pause(LOOK_INTERVAL.toNanos());
      }
    }
  }

  /** Returns why the cluster may not be new, as {@link #watch} has last found. Does not block. */
  public Optional<String> objection() {
    return Optional.ofNullable(objection);
  }

  /** Reads the backups until they show a new cluster, or the member is in one. Blocks. */
  public void watch(BooleanSupplier admitted) throws InterruptedException {
    while (objection != null && !admitted.getAsBoolean()) {
      try {
        objection = find().orElse(null);
      } catch (IOException e) {
        objection = unreadable(e);
      }
      TaskScope.pause(INTERVAL.toNanos());
    }
  }

  private Optional<String> find() throws IOException {
    for (BackupPlan plan : plans) {
      Location target = Location.of(plan.target());
      if (plan.isArchive() ? !ArchiveSeries.in(target).isEmpty() : hasSnapshots(target)) {
        return Optional.of(
            "%s has backups of an earlier cluster. Mount its data directory, or restore a backup. To begin empty, move the backups away"
                .formatted(target));
      }
    }
    return Optional.empty();
  }

  private static String unreadable(IOException e) {
    return "its backups may have data, and cannot be read: %s. Make them readable, or start once without backups"
        .formatted(FileErrors.describe(e));
  }

  private static boolean hasSnapshots(Location folder) throws IOException {
    return folder.list().stream().anyMatch(file -> file.name().endsWith(SnapshotFolder.ENDING));
  }
}

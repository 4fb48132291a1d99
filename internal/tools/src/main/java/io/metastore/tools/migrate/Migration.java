package io.metastore.tools.migrate;

import io.metastore.api.ConnectOptions;
import io.metastore.api.error.ErrorCode;
import io.metastore.client.ClusterException;
import io.metastore.client.RemoteCluster;
import io.metastore.client.RemoteSnapshot;
import io.metastore.core.message.HashKVResponse;
import io.metastore.core.message.MirrorCommand;
import io.metastore.core.message.MirrorEnd;
import io.metastore.core.message.MirrorPhase;
import io.metastore.protocol.EtcdHash;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Migration of a running cluster into a new one. Each method first copies what the new cluster
 * lacks, so it does not matter which of them ran before, or was interrupted.
 *
 * <p>Belongs to one thread. Methods throw a {@link MigrationException} or a {@link
 * ClusterException} for everything that waiting does not mend.
 */
public final class Migration implements AutoCloseable {
  /** Number of attempts at a comparison or a list that changes meanwhile. */
  private static final int ATTEMPTS_MAX = 10;

  private final RemoteCluster source;
  private final Mirror mirror;
  private final LeaseCopy leases;
  private final UserCopy users;
  private final HistoryCopy history;
  private final FirstCopy snapshot;
  private final MigrationProgress progress;

  private Migration(
      RemoteCluster source, Mirror mirror, FirstCopy snapshot, MigrationProgress progress) {
    this.source = source;
    this.mirror = mirror;
    this.snapshot = snapshot;
    this.progress = progress;
    leases = new LeaseCopy(source, mirror);
    users = new UserCopy(source, mirror.cluster(), snapshot);
    history = new HistoryCopy(source, mirror, leases, users, progress);
  }

  /**
   * Connects to both clusters.
   *
   * @param from the source
   * @param to the new cluster
   * @param folder place for a snapshot of the source
   * @param received receives the progress of its transfer
   */
  public static Migration between(
      ConnectOptions from,
      ConnectOptions to,
      Path folder,
      RemoteSnapshot.Progress received,
      MigrationProgress progress)
      throws IOException, InterruptedException {
    RemoteCluster source = new RemoteCluster("source", from, progress::step);
    RemoteCluster target = new RemoteCluster("new cluster", to, progress::step);
    long id = source.status().getHeader().getClusterId();
    Mirror mirror = Mirror.of(target, id);
    Path file = folder.resolve("metastore-migrate-" + Long.toHexString(id) + ".snapshot");
    return new Migration(
        source, mirror, new FirstCopy(source, mirror, file, received, progress), progress);
  }

  /** Copies until the thread is interrupted. */
  public void follow() throws IOException, InterruptedException {
    if (isEnded()) {
      throw new MigrationException(
          "the new cluster has been cut over, so it no longer copies from the source");
    }
    copyUntil(Long.MAX_VALUE);
  }

  /** Returns true if the new cluster has been cut over. */
  private boolean isEnded() {
    return mirror.state().getPhase() == MirrorPhase.MIRROR_ENDED;
  }

  private void copyUntil(long revision) throws IOException, InterruptedException {
    if (!mirror.state().getCopied()) {
      snapshot.copy();
    }
    users.update();
    while (!history.copyUntil(revision)) {
      snapshot.copy();
    }
  }

  /** Compares both clusters at the newest revision. Returns true if they are equal. */
  public boolean verify() throws IOException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      long revision = source.revision();
      if (!isEnded()) {
        copyUntil(revision);
      }
      try {
        return isEqualAt(revision);
      } catch (ClusterException e) {
        if (e.code() != ErrorCode.COMPACTED || attempt == ATTEMPTS_MAX) {
          throw e;
        }
        progress.step("Revision " + revision + " was compacted meanwhile. Comparing a newer one.");
      }
    }
  }

  private boolean isEqualAt(long revision) throws IOException, InterruptedException {
    Comparison.Result result = new Comparison(source, mirror.cluster(), revision).run();
    if (!result.isEqual()) {
      progress.step("Different at revision " + revision + ": " + result.difference() + ".");
      return false;
    }
    if (!haveEqualLeases()) {
      return false;
    }
    progress.step(
        "Equal at revision %d: %d keys with the hash %08x."
            .formatted(revision, result.keys(), result.hash()));
    return true;
  }

  private boolean haveEqualLeases() throws IOException, InterruptedException {
    long different = isEnded() ? 0 : countDifferentLeases();
    if (different > 0) {
      progress.step("Different: " + different + " leases are only in one of the clusters.");
    }
    return different == 0;
  }

  /**
   * Returns the number of leases that differ in each of several comparisons. A lease that begins or
   * ends during one comparison is copied before the next.
   */
  private long countDifferentLeases() throws IOException, InterruptedException {
    Set<Long> different = copyAndCompareLeases();
    for (int attempt = 2; attempt <= ATTEMPTS_MAX && !different.isEmpty(); attempt++) {
      different.retainAll(copyAndCompareLeases());
    }
    return different.size();
  }

  private Set<Long> copyAndCompareLeases() throws IOException, InterruptedException {
    copyUntil(source.revision());
    leases.update();
    return leases.differences();
  }

  /**
   * Ends the migration: the source takes no more changes, and the new cluster takes them from now
   * on. Does nothing if that was done before.
   *
   * @param verified true to compare the clusters before, while none of them takes changes
   * @param leaseTime shortest time that each lease lives on, so that its client can change over
   * @return false if the clusters are different. The source then takes changes again
   */
  public boolean cutOver(boolean verified, Duration leaseTime)
      throws IOException, InterruptedException {
    if (isEnded()) {
      progress.step("The new cluster was cut over before. " + clientsGoTo());
      return true;
    }
    copyUntil(source.revision());
    // Also here, because a fenced MetaStore source does not show its compaction.
    history.compact();
    progress.step(
        "The source takes no more changes from now on. If this command does not end, repeat it, or"
            + " undo this step with --unfence instead of --cut-over.");
    Fence fence = new Fence(source);
    copyUntil(fence.raise());
    history.compact();
    leases.finish(leaseTime);
    users.finish();
    if (verified && !isEqualBehindFence()) {
      fence.lift();
      progress.step("The source takes changes again. The new cluster was not cut over.");
      return false;
    }
    mirror.change(MirrorCommand.newBuilder().setEnd(MirrorEnd.getDefaultInstance()));
    progress.step(
        "The new cluster takes changes, from revision "
            + mirror.revision()
            + " on. "
            + clientsGoTo());
    return true;
  }

  private boolean isEqualBehindFence() throws IOException, InterruptedException {
    try {
      return isEqualAt(mirror.revision());
    } catch (ClusterException e) {
      if (e.code() != ErrorCode.CORRUPT) {
        throw e;
      }
      return haveEqualHashes(mirror.revision());
    }
  }

  /** Compares hashes with a MetaStore source, whose CORRUPT alarm blocks reads of keys. */
  private boolean haveEqualHashes(long revision) throws IOException, InterruptedException {
    // The source may run an earlier release.
    HashKVResponse theirs = EtcdHash.forClients(source.hash(revision));
    // The hash covers what the compaction mark retains.
    history.compactTo(theirs.getCompactRevision());
    int ours = mirror.cluster().hash(revision).getHash();
    if (ours != theirs.getHash()) {
      progress.step(
          "Different at revision %d: the source has the hash %08x, the new cluster %08x."
              .formatted(revision, theirs.getHash(), ours));
      return false;
    }
    if (!haveEqualLeases()) {
      return false;
    }
    progress.step("Equal at revision %d: histories with the hash %08x.".formatted(revision, ours));
    return true;
  }

  private String clientsGoTo() {
    return "Clients must use "
        + mirror.cluster().options().endpoints().stream()
            .map(Object::toString)
            .collect(Collectors.joining(","))
        + " now.";
  }

  /**
   * Raises or lifts the fence around a cluster, because of which it takes no changes.
   *
   * @return the revision of the cluster
   */
  public static long fence(ConnectOptions cluster, boolean raised, MigrationProgress progress)
      throws IOException, InterruptedException {
    try (RemoteCluster fenced = new RemoteCluster("cluster", cluster, progress::step)) {
      Fence fence = new Fence(fenced);
      if (raised) {
        return fence.raise();
      }
      fence.lift();
      return fenced.status().getHeader().getRevision();
    }
  }

  @Override
  public void close() {
    source.close();
    mirror.cluster().close();
  }
}

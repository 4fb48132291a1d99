package io.metastore.tools.migrate;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.metastore.api.error.ErrorCode;
import io.metastore.client.ClusterException;
import io.metastore.client.RemoteCluster;
import io.metastore.client.RemoteMember;
import io.metastore.core.message.Event;
import io.metastore.core.message.MirrorPhase;
import io.metastore.core.message.MirrorPiece;
import io.metastore.core.message.WatchResponse;
import io.metastore.core.task.TaskScope;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Copy of the source's history as it happens: revisions from a watch, and from time to time its
 * leases and its compaction mark.
 *
 * <p>The watch is not trusted to be complete. etcd before 3.5.16 accepts a watch from the compacted
 * revision, and leaves out the deletions of that revision. So the copy ends if the source is
 * compacted at the next revision, and if a revision is missing.
 *
 * <p>Belongs to one thread.
 */
final class HistoryCopy {
  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long LAG_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long LEASES_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long COMPACTION_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final RemoteCluster source;
  private final Mirror mirror;
  private final LeaseCopy leases;
  private final UserCopy users;
  private final MigrationProgress progress;
  private long nextLag = System.nanoTime();
  private long nextLeases = System.nanoTime();
  private long nextCompaction = System.nanoTime() + COMPACTION_NANOS;

  HistoryCopy(
      RemoteCluster source,
      Mirror mirror,
      LeaseCopy leases,
      UserCopy users,
      MigrationProgress progress) {
    this.source = source;
    this.mirror = mirror;
    this.leases = leases;
    this.users = users;
    this.progress = progress;
  }

  /**
   * Copies until the mirror has a revision.
   *
   * @return false if the source's watch cannot continue the mirror, which then needs a snapshot
   * @throws MigrationException if the source is older than the mirror
   */
  boolean copyUntil(long revision) throws IOException, InterruptedException {
    long newest = source.revision();
    if (newest < mirror.revision()) {
      throw new MigrationException(
          "the source is at revision "
              + newest
              + " and the new cluster already at "
              + mirror.revision()
              + ": the source has lost revisions; migrate into another new cluster");
    }
    // Revision up to which the source must send fragments, because a response was too large.
    long fragmented = 0;
    while (!has(revision)) {
      EventPieces pieces = new EventPieces(mirror, leases);
      if (isCompactedAt(pieces.startRevision())) {
        return overtaken();
      }
      boolean fragments = pieces.startRevision() <= fragmented;
      try (SourceWatch watch = SourceWatch.open(source, pieces.startRevision(), fragments)) {
        if (!copy(watch, pieces, fragments ? Math.min(fragmented, revision) : revision)) {
          return false;
        }
      } catch (StatusRuntimeException e) {
        if (!fragments && e.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED) {
          progress.step(
              "The source's changes do not fit into a quarter of the heap. Asking for"
                  + " fragments, which is slow with etcd if the events are small. To avoid this,"
                  + " give the command a larger heap: METASTORE_JAVA_OPTS=-Xmx8g");
          fragmented = Math.max(source.revision(), pieces.startRevision());
          continue;
        }
        if (!RemoteCluster.isTransient(e.getStatus())) {
          throw new MigrationException(
              "the source at "
                  + source.endpoint()
                  + " ended the watch: "
                  + RemoteMember.reason(e.getStatus()));
        }
        source.nextMember();
        TaskScope.pause(RETRY_NANOS);
      }
    }
    return true;
  }

  /** Returns true if the source's mark is at or after a revision, or if it has a gap there. */
  private boolean isCompactedAt(long revision) throws IOException, InterruptedException {
    try {
      return !source.isReadable(revision - 1)
          || (revision < source.revision() && !source.isReadable(revision));
    } catch (ClusterException e) {
      if (e.code() == ErrorCode.CORRUPT) {
        return false; // a fenced MetaStore, whose watch has all events at the mark
      }
      throw e;
    }
  }

  private boolean overtaken() {
    progress.step("The source has compacted revisions that were not copied yet. Copying it anew.");
    return false;
  }

  private boolean isComplete() {
    return mirror.state().getPhase() == MirrorPhase.MIRROR_COMPLETE;
  }

  private boolean has(long revision) {
    return isComplete() && mirror.revision() >= revision;
  }

  private boolean copy(SourceWatch watch, EventPieces pieces, long revision)
      throws IOException, InterruptedException {
    long heard = System.nanoTime();
    while (!has(revision)) {
      Optional<WatchResponse> arrived = watch.next(TICK_NANOS);
      if (arrived.isPresent()) {
        WatchResponse response = arrived.get();
        if (response.getCompactRevision() > 0) {
          return overtaken();
        }
        if (response.getCanceled()) {
          throw refusal(response.getCancelReason());
        }
        for (Event event : response.getEventsList()) {
          if (!pieces.isNext(event)) {
            progress.step(
                "The source's watch has a gap before revision %d. Copying the source anew."
                    .formatted(event.getKv().getModRevision()));
            return false;
          }
          pieces.add(event);
        }
        // Several responses share a command, which costs the new cluster less.
        if (!response.getFragment() && !watch.hasNext()) {
          pieces.flush();
        }
        heard = System.nanoTime();
      } else if (System.nanoTime() - heard >= SILENCE_NANOS) {
        // No later event shows a gap if the revision that was left out is the last one.
        if (isCompactedAt(mirror.revision() + 1)) {
          return overtaken();
        }
        heard = System.nanoTime();
      }
      if (isComplete()) {
        copyRest();
      }
    }
    return true;
  }

  private static StatusRuntimeException refusal(String reason) {
    // A token may have expired; the next watch gets a new one.
    boolean token = reason.contains("auth token") || reason.isEmpty();
    return (token ? Status.UNAVAILABLE : Status.PERMISSION_DENIED)
        .withDescription(reason)
        .asRuntimeException();
  }

  /** Copies what a watch does not show, if it is time for that. */
  private void copyRest() throws IOException, InterruptedException {
    users.update();
    long now = System.nanoTime();
    if (now - nextLeases >= 0) {
      leases.update();
      nextLeases = System.nanoTime() + LEASES_NANOS;
    }
    if (now - nextCompaction >= 0) {
      compact();
      nextCompaction = System.nanoTime() + COMPACTION_NANOS;
    }
    if (now - nextLag >= 0) {
      progress.lag(mirror.revision(), source.status().getHeader().getRevision());
      nextLag = System.nanoTime() + LAG_NANOS;
    }
  }

  /** Compacts the mirror like the source. */
  void compact() throws IOException, InterruptedException {
    long compacted;
    try {
      compacted = source.compactedRevision(mirror.compactedRevision());
    } catch (ClusterException e) {
      if (e.code() == ErrorCode.CORRUPT) {
        return; // the CORRUPT alarm blocks a MetaStore source's reads and compactions
      }
      throw e;
    }
    compactTo(compacted);
  }

  /** Compacts the mirror at the source's mark, unless it is there already or has not reached it. */
  void compactTo(long compacted) throws IOException, InterruptedException {
    if (compacted > mirror.compactedRevision() && compacted <= mirror.revision()) {
      mirror.add(
          MirrorPiece.newBuilder().setRevision(mirror.revision()).setCompactedRevision(compacted));
    }
  }
}

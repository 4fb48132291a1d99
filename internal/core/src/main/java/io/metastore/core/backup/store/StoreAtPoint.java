package io.metastore.core.backup.store;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RevisionAtRequest;
import io.metastore.core.message.RevisionAtResponse;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.RevisionGaps;
import io.metastore.core.mvcc.ValueLoader;
import io.metastore.core.mvcc.range.RangeScan;
import io.metastore.core.origin.OriginQueries;
import io.metastore.core.origin.OriginReader;
import io.metastore.protocol.EpochMicros;
import io.metastore.protocol.RevisionTimes;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reader of the keys that the store of a backup had at one point of its history. Belongs to one
 * thread, and must be closed before its view.
 */
public final class StoreAtPoint implements AutoCloseable {
  private final PublishedView view;
  private final long revision;
  private final List<RangeScan> scans = new ArrayList<>();

  /**
   * Finds the revision of a point.
   *
   * @throws RefusedException if the store lacks the point; the message says what it has
   */
  public StoreAtPoint(PublishedView view, RestorePoint point) {
    this.view = view;
    long newest = view.state().revision();
    if (point.equals(RestorePoint.NEWEST)) {
      revision = newest;
    } else {
      revision = point.revision() == Long.MAX_VALUE ? at(view, point) : point.revision();
    }
    if (revision > newest) {
      throw new RefusedException(ErrorCode.FUTURE_REV, "it ends with revision " + newest);
    }
    if (RevisionGaps.isCompacted(view, revision)) {
      throw new RefusedException(
          ErrorCode.COMPACTED,
          revision < view.compactedRevision()
              ? "its history begins with revision " + view.compactedRevision()
              : "a restore has jumped over that revision");
    }
  }

  private static long at(PublishedView view, RestorePoint point) {
    long newest = view.state().revision();
    long endMicros = new OriginReader(view).timeMicros(newest);
    if (endMicros == 0) {
      throw new RefusedException(
          ErrorCode.NOT_CAPABLE, "it has no times, and ends with revision " + newest);
    }
    // The cluster may have written more between the backup and that time.
    if (point.timeMicros() > endMicros) {
      throw new RefusedException(
          ErrorCode.FUTURE_REV,
          "it ends with revision %d at %s".formatted(newest, EpochMicros.toInstant(endMicros)));
    }
    RevisionAtRequest request =
        RevisionAtRequest.newBuilder()
            .setTimeMicros(point.timeMicros())
            .setPresentMicros(RevisionTimes.presentMicros(Instant.now()))
            .build();
    RevisionAtResponse found = OriginQueries.revisionAt(view, request, InstantSource.system());
    if (found.getRevision() == 0) {
      throw new RefusedException(
          ErrorCode.COMPACTED,
          "its oldest time is %s, of revision %d"
              .formatted(
                  EpochMicros.toInstant(found.getOldestMicros()), found.getOldestRevision()));
    }
    if (found.getClockAhead()) {
      throw new RefusedException(ErrorCode.FUTURE_REV, RevisionTimes.inDoubt(found.getRevision()));
    }
    return found.getRevision();
  }

  /** Returns the revision of the point. */
  public long revision() {
    return revision;
  }

  /** Returns when that revision was made; empty if the store does not know. */
  public Optional<Instant> time() {
    long micros = new OriginReader(view).timeMicros(revision);
    return micros == 0 ? Optional.empty() : Optional.of(EpochMicros.toInstant(micros));
  }

  /**
   * Returns the records of a range in key order. They are read one by one, until this is closed.
   */
  public Stream<KeyValue> read(RangeRequest range) {
    RangeScan scan = RangeScan.open(view, range.toBuilder().setRevision(revision).build(), 0);
    scans.add(scan);
    return Stream.generate(() -> Optional.ofNullable(scan.next()))
        .takeWhile(Optional::isPresent)
        .map(entry -> ValueLoader.load(view, List.of(entry.orElseThrow())).getFirst());
  }

  @Override
  public void close() {
    scans.forEach(RangeScan::close);
  }
}

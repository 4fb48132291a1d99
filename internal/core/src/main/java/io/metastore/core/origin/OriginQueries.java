package io.metastore.core.origin;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.KeyRange;
import io.metastore.core.message.OriginsRequest;
import io.metastore.core.message.OriginsResponse;
import io.metastore.core.message.RevisionAtRequest;
import io.metastore.core.message.RevisionAtResponse;
import io.metastore.core.mvcc.KeyRanges;
import io.metastore.core.mvcc.LogCursor;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.Revision;
import io.metastore.core.mvcc.RevisionGaps;
import io.metastore.protocol.EpochMicros;
import io.metastore.protocol.RevisionTimes;
import java.time.Instant;
import java.time.InstantSource;
import java.util.TreeSet;

/** Answers to the questions of clients about origins. The caller checks permissions. Stateless. */
public final class OriginQueries {
  private static final int REVISIONS_MAX = 1000;

  private OriginQueries() {}

  /** Returns the origins of the requested revisions that changed one of the requested keys. */
  public static OriginsResponse origins(ReadState state, OriginsRequest request) {
    if (request.getRevisionsCount() > REVISIONS_MAX) {
      throw MetastoreException.of(ErrorCode.REQUEST_TOO_LARGE);
    }
    KeyRange keys = KeyRanges.covered(request.getKey(), request.getRangeEnd());
    OriginReader reader = new OriginReader(state);
    OriginsResponse.Builder response = OriginsResponse.newBuilder();
    for (long revision : new TreeSet<>(request.getRevisionsList())) {
      reader
          .find(revision)
          .filter(origin -> hasChanged(state, revision, keys))
          .ifPresent(response::addOrigins);
    }
    return response.build();
  }

  private static boolean hasChanged(ReadState state, long revision, KeyRange keys) {
    try (LogCursor changes =
        new LogCursor(state.view(), new Revision(revision, 0), new Revision(revision + 1, 0))) {
      while (changes.next()) {
        if (keys.contains(changes.entry().key())) {
          return true;
        }
      }
      return false;
    }
  }

  /**
   * Returns the revision that the store had at a time. Reads neither keys nor their history.
   *
   * @param clock the cluster's clock. While it is behind, new revisions get times that are too
   *     early, so a time that it has not reached counts as the future
   */
  public static RevisionAtResponse revisionAt(
      ReadState state, RevisionAtRequest request, InstantSource clock) {
    if (request.hasWritesBack()) {
      long back =
          RevisionGaps.of(state.view())
              .back(state.revisionToRead(), Math.max(0, request.getWritesBack()));
      return RevisionAtResponse.newBuilder().setRevisionBack(back).build();
    }
    Instant now = clock.instant();
    OriginReader reader = new OriginReader(state);
    long time = Math.max(0, request.getTimeMicros());
    long present = request.getPresentMicros();
    long reached = Math.min(present, RevisionTimes.presentMicros(now));
    long next = reader.firstAfter(time);
    RevisionAtResponse.Builder response = RevisionAtResponse.newBuilder();
    if (reader.timeMicros(next - 1) != 0) {
      long nextMicros = reader.timeMicros(next);
      // The cluster's own clock also exposes a jump that is smaller than the caller's skew.
      long clusterPresent = EpochMicros.of(now.plus(RevisionTimes.STEP_MAX));
      response
          .setRevision(next - 1)
          .setFuture(time > reached && time > reader.timeMicros(state.revisionToRead()))
          .setClockAhead(
              RevisionTimes.isClockAhead(time, nextMicros, present)
                  || RevisionTimes.isClockAhead(time, nextMicros, clusterPresent)
                  || ClockDoubts.covers(ClockDoubts.stored(state.view()), time));
    } else if (next <= state.revisionToRead()) {
      response.setOldestRevision(next).setOldestMicros(reader.timeMicros(next));
    }
    return response.build();
  }
}

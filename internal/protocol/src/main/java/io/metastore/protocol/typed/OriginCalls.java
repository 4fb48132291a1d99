package io.metastore.protocol.typed;

import com.google.protobuf.Message;
import io.metastore.api.Keys;
import io.metastore.api.Range;
import io.metastore.api.RevisionOrigin;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.core.message.OriginRecord;
import io.metastore.core.message.OriginsRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RevisionAtRequest;
import io.metastore.core.message.RevisionAtResponse;
import io.metastore.protocol.Call;
import io.metastore.protocol.EpochMicros;
import io.metastore.protocol.RevisionTimes;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The typed API's calls for the origins of revisions. Thread-safe. */
record OriginCalls(BlockingCalls calls) {
  private static final int REQUEST_REVISIONS_MAX = 1000;

  Map<Long, RevisionOrigin> origins(Keys keys, List<Long> revisions) {
    RangeRequest range = ToMessages.range(Range.of(keys));
    Map<Long, RevisionOrigin> origins = new TreeMap<>();
    for (int from = 0; from < revisions.size(); from += REQUEST_REVISIONS_MAX) {
      int to = Math.min(revisions.size(), from + REQUEST_REVISIONS_MAX);
      OriginsRequest request =
          OriginsRequest.newBuilder()
              .setKey(range.getKey())
              .setRangeEnd(range.getRangeEnd())
              .addAllRevisions(revisions.subList(from, to))
              .build();
      call(Call.ORIGINS, request)
          .getOriginsList()
          .forEach(origin -> origins.put(origin.getRevision(), typed(origin)));
    }
    return Collections.unmodifiableMap(origins);
  }

  private static RevisionOrigin typed(OriginRecord origin) {
    return new RevisionOrigin(
        EpochMicros.toInstant(origin.getTimeMicros()),
        Optional.of(origin.getUser()).filter(user -> !user.isEmpty()),
        origin.getExpiredLease());
  }

  long revisionAt(Instant time) {
    RevisionAtRequest request =
        RevisionAtRequest.newBuilder()
            .setTimeMicros(EpochMicros.of(time))
            .setPresentMicros(RevisionTimes.presentMicros(Instant.now()))
            .build();
    RevisionAtResponse found = call(Call.REVISION_AT, request);
    if (found.getOldestRevision() != 0) {
      throw new RefusedException(
          ErrorCode.COMPACTED,
          "the history does not reach back to %s: its oldest time is %s, of revision %d"
              .formatted(
                  time, EpochMicros.toInstant(found.getOldestMicros()), found.getOldestRevision()));
    }
    if (found.getRevision() == 0) {
      throw new RefusedException(
          ErrorCode.NOT_CAPABLE,
          "no revision has a time yet; after an upgrade, times begin with the first write after"
              + " `metastore upgrade finalize`");
    }
    if (found.getFuture()) {
      boolean ahead = request.getTimeMicros() > request.getPresentMicros();
      throw new RefusedException(
          ErrorCode.FUTURE_REV,
          time + " is in the future" + (ahead ? "" : " by the cluster's clock: give a revision"));
    }
    if (found.getClockAhead()) {
      throw new RefusedException(ErrorCode.FUTURE_REV, RevisionTimes.inDoubt(found.getRevision()));
    }
    return found.getRevision();
  }

  private <Q extends Message, R extends Message> R call(Call<Q, R> call, Q request) {
    try {
      return calls.call(call, request);
    } catch (RefusedException e) {
      throw e.code() == ErrorCode.NOT_CAPABLE
          ? new RefusedException(
              e.code(),
              "this server has no times and users of revisions; MetaStore has them from 0.2.0 on")
          : e;
    }
  }
}

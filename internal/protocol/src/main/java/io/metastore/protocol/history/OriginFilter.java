package io.metastore.protocol.history;

import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.RevisionOrigin;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.protocol.RecordedUser;
import io.metastore.protocol.RevisionTimes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Selection of changes by their origins. Both times are included. A change whose origin is unknown
 * meets no condition. Immutable.
 */
public record OriginFilter(
    Optional<String> user, Optional<Instant> since, Optional<Instant> until) {
  /** Number of changes to read for one page, of which a condition may leave few. */
  private static final int CANDIDATES = 1000;

  /**
   * Selected changes, the newest first.
   *
   * @param origins the known origins, by revision
   * @param next the revision at which the next page begins; 0 if this page is the last one
   * @param supported false if the server has no origins at all, like etcd
   */
  public record Page<T>(
      List<T> changes, Map<Long, RevisionOrigin> origins, long next, boolean supported) {}

  /** Returns true if there is no condition. */
  public boolean isEmpty() {
    return user.isEmpty() && since.isEmpty() && until.isEmpty();
  }

  /** Returns how many changes to read for a page of a length. */
  public int candidates(int limit) {
    return isEmpty() ? limit : CANDIDATES;
  }

  /**
   * Returns the revision to look back from, which skips the changes that are too new.
   *
   * @param from the requested revision; 0 for the current one
   * @throws RefusedException if a wrong clock leaves one of the times in doubt
   */
  public long start(Metastore store, long from) {
    if (from != 0) {
      return from;
    }
    since.ifPresent(time -> revisionAt(store, time, true));
    return until.map(time -> revisionAt(store, time, false)).orElse(0L);
  }

  /** Returns 0 for a time in the future, and for a beginning that the history does not reach. */
  private static long revisionAt(Metastore store, Instant time, boolean beginning) {
    try {
      return store.revisionAt(time);
    } catch (RefusedException e) {
      if (RevisionTimes.isInDoubt(e) || (!beginning && e.code() != ErrorCode.FUTURE_REV)) {
        throw e;
      }
      return 0;
    }
  }

  /**
   * Reads the origins of changes of some keys, and selects up to {@code limit} of the changes.
   *
   * @param changes the newest first
   * @param next the revision at which older changes begin; 0 if there are none
   */
  public <T> Page<T> select(
      Metastore store,
      Keys keys,
      List<T> changes,
      Function<T, Long> revision,
      long next,
      int limit) {
    Map<Long, RevisionOrigin> origins;
    try {
      origins = store.origins(keys, changes.stream().map(revision).toList());
    } catch (RefusedException e) {
      if (e.code() != ErrorCode.NOT_CAPABLE || !isEmpty()) {
        throw e;
      }
      return new Page<>(changes, Map.of(), next, false);
    }
    if (isEmpty()) {
      return new Page<>(changes, origins, next, true);
    }
    List<T> selected = new ArrayList<>();
    for (T change : changes) {
      RevisionOrigin origin = origins.get(revision.apply(change));
      if (origin == null || origin.time().isBefore(since.orElse(Instant.MIN))) {
        // The same holds for all older changes.
        return new Page<>(selected, origins, 0, true);
      }
      if ((user.isEmpty() || user.map(RecordedUser::of).equals(origin.user()))
          && !origin.time().isAfter(until.orElse(Instant.MAX))) {
        if (selected.size() == limit) {
          return new Page<>(selected, origins, revision.apply(change), true);
        }
        selected.add(change);
      }
    }
    return new Page<>(selected, origins, next, true);
  }
}

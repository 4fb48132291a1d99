package io.metastore.app.rest;

import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Range;
import io.metastore.api.RangeResult;
import io.metastore.api.RevisionOrigin;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.http.HttpReply;
import io.metastore.tools.terminal.OutputRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Resource {@code /locks}: all locks and elections. The store has no list of them, so they are
 * found by their keys, which end in a slash and the id of their own lease.
 */
final class LockSurvey {
  private static final int LEASES_MAX = 1000;
  private static final int PLACES_MAX = 100;
  private static final int VALUE_BYTES_MAX = 256;

  private LockSurvey() {}

  /** Answers GET. */
  static void list(ApiRequest request) {
    int limit = request.parameters().only("limit").limit();
    request.work(store -> list(store, limit));
  }

  private static HttpReply list(CallerStore store, int limit) {
    NavigableSet<Bytes> names = new TreeSet<>();
    boolean complete =
        LeaseSurvey.visit(
            store,
            LEASES_MAX,
            lease ->
                lease
                    .keys()
                    .forEach(
                        key ->
                            name(key, lease.times().getID())
                                .map(store::keep)
                                .ifPresent(names::add)));
    LockHandovers handovers = new LockHandovers(store.typed());
    List<HeldLock> locks =
        names.stream().limit(limit).flatMap(name -> read(store, handovers, name).stream()).toList();
    complete &= locks.stream().allMatch(lock -> lock.queue().size() <= PLACES_MAX);
    return LeaseSurvey.mark(
        ResponseJson.list(locks, LockSurvey::row), complete && names.size() <= limit);
  }

  /** Returns the name of the lock that a key of a lease belongs to; empty if it is another key. */
  private static Optional<Bytes> name(Bytes key, long lease) {
    byte[] bytes = key.toByteArray();
    // As in Go, a negative id is written with a minus sign.
    byte[] suffix = Bytes.of("/" + Long.toString(lease, 16)).toByteArray();
    int end = bytes.length - suffix.length;
    return end > 0 && Arrays.equals(bytes, end, bytes.length, suffix, 0, suffix.length)
        ? Optional.of(Bytes.copyOf(Arrays.copyOf(bytes, end)))
        : Optional.empty();
  }

  /** Holder or waiter. */
  private record Place(long lease, long revision) {
    static Place of(KeyValue entry) {
      return new Place(entry.lease(), entry.createRevision());
    }
  }

  /**
   * Lock with its holder and its first waiters.
   *
   * @param value the holder's value; empty if it is long
   * @param heldSince revision at which the holder got the lock
   * @param origins origins of that revision and of the places, as far as the history has them
   */
  private record HeldLock(
      Bytes name,
      List<Place> queue,
      Bytes value,
      long heldSince,
      Map<Long, RevisionOrigin> origins) {}

  /** Reads a lock; empty if it is free, or if the client may not read all its keys. */
  private static Optional<HeldLock> read(CallerStore store, LockHandovers handovers, Bytes name) {
    Keys keys = Keys.prefix(name.concat(Bytes.of("/")));
    Range places = Range.of(keys).ascending(Range.SortBy.CREATE_REVISION).limit(PLACES_MAX + 1);
    try {
      RangeResult found = store.typed().range(places);
      if (found.entries().isEmpty()) {
        return Optional.empty();
      }
      KeyValue holder = found.entries().getFirst();
      Bytes value = holder.value().size() <= VALUE_BYTES_MAX ? holder.value() : Bytes.EMPTY;
      long since = handovers.find(keys, holder.createRevision(), found.revision());
      List<Place> queue = found.entries().stream().map(Place::of).toList();
      List<Long> revisions = new ArrayList<>(List.of(since));
      queue.forEach(place -> revisions.add(place.revision()));
      return Optional.of(
          new HeldLock(name, queue, value, since, store.typed().origins(keys, revisions)));
    } catch (MetastoreException e) {
      if (e.code() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private static OutputRow row(HeldLock lock) {
    var queue = lock.queue().stream().limit(PLACES_MAX).map(place -> row(lock, place));
    OutputRow row =
        new OutputRow()
            .with("name", lock.name())
            .with("queue", queue.toList())
            .with("value", lock.value().isEmpty() ? null : lock.value());
    if (lock.heldSince() != LockHandovers.UNKNOWN) {
      RevisionOrigin handover = lock.origins().get(lock.heldSince());
      OutputRow since = new OutputRow().with("revision", lock.heldSince());
      row.with("held_since", since.with("time", handover == null ? null : handover.time()));
    }
    return row;
  }

  private static OutputRow row(HeldLock lock, Place place) {
    return HistoryResource.withOrigin(
        new OutputRow()
            .with("lease", ResponseJson.id(place.lease()))
            .with("revision", place.revision()),
        lock.origins().get(place.revision()));
  }
}

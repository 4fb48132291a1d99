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
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Resource {@code /locks}: the locks and elections, with their holders and waiters. */
final class LockSurvey {
  private static final int PLACES_MAX = 100;
  private static final int VALUE_BYTES_MAX = 256;

  /** A longer key does not fit into the address of the next page. */
  private static final int NEXT_BYTES_MAX = 1024;

  private LockSurvey() {}

  /** Answers GET. */
  static void list(ApiRequest request) {
    Parameters parameters = request.parameters().only("limit", "after", "text");
    int limit = parameters.limit();
    Bytes after = parameters.key("after");
    SearchText text = SearchText.of(parameters);
    request.work(store -> list(store, new LockNames(store, text, after, limit).find()));
  }

  private static HttpReply list(CallerStore store, LockNames.Page page) {
    LockHandovers handovers = new LockHandovers(store.typed());
    List<HeldLock> locks =
        page.names().stream().flatMap(name -> read(store, handovers, name).stream()).toList();
    return LeaseSurvey.mark(
        ResponseJson.list(locks, LockSurvey::row),
        page.next().isEmpty() && locks.stream().allMatch(lock -> lock.queue().size() <= PLACES_MAX),
        page.next()
            .filter(key -> key.size() <= NEXT_BYTES_MAX)
            .map(LockSurvey::encoded)
            .orElse(null));
  }

  private static String encoded(Bytes key) {
    String bytes = new String(key.toByteArray(), StandardCharsets.ISO_8859_1);
    return URLEncoder.encode(bytes, StandardCharsets.ISO_8859_1).replace("+", "%20");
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

package io.metastore.app.rest;

import io.metastore.api.Bytes;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.grpc.stub.LeaseGrpc;
import io.metastore.app.http.HttpReply;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.core.message.LeaseTimeToLiveResponse;
import io.metastore.tools.terminal.OutputRow;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Leases with their keys, as far as a client may see them.
 *
 * <p>The Lease service lists leases only for a client that may read the keys of all of them. For
 * any other client the leases are found by a bounded scan of the keys that it may read.
 */
final class LeaseSurvey {
  /** Number of leases that one request asks about. Each takes a call of the leader. */
  static final int LEASES_MAX = 1000;

  private static final int KEYS_SHOWN_MAX = 10;

  private final CallerStore store;
  private final int limit;
  private final long from;
  private final SearchText text;

  private LeaseSurvey(CallerStore store, int limit, long from, SearchText text) {
    this.store = store;
    this.limit = limit;
    this.from = from;
    this.text = text;
  }

  /**
   * Lease that may have ended.
   *
   * @param keys its keys that the client may read
   */
  record Found(LeaseTimeToLiveResponse times, List<Bytes> keys) {}

  /** Answers GET {@code /leases?details}. */
  static void list(ApiRequest request, Parameters parameters) {
    int limit = parameters.limit();
    long from = parameters.id("from");
    SearchText text = SearchText.of(parameters);
    request.work(store -> new LeaseSurvey(store, limit, from, text).list());
  }

  private HttpReply list() {
    return ids(store).map(ids -> page(ids, id -> find(store, id), true)).orElseGet(this::readable);
  }

  private HttpReply readable() {
    Map<Long, List<Bytes>> keys = new LinkedHashMap<>();
    ScanBudget budget = new ScanBudget();
    // With the values, because a read of keys only leaves out their leases.
    boolean complete =
        store
            .readable(Bytes.EMPTY, 0)
            .scan(
                store.typed(),
                range -> range,
                entry -> {
                  budget.spend(entry);
                  if (entry.lease() != 0) {
                    keys.computeIfAbsent(entry.lease(), _ -> new ArrayList<>()).add(entry.key());
                  }
                  return budget.hasRoom();
                });
    return page(
        List.copyOf(keys.keySet()),
        id -> new Found(ask(store, id, false), keys.getOrDefault(id, List.of())),
        complete);
  }

  private HttpReply page(List<Long> known, LongFunction<Found> finder, boolean knowsAll) {
    // Each renewal changes the order in which leases end, so pages go by the ids.
    List<Long> ids =
        from == 0
            ? known
            : known.stream()
                .filter(id -> Long.compareUnsigned(id, from) >= 0)
                .sorted(Long::compareUnsigned)
                .toList();
    List<OutputRow> rows = new ArrayList<>();
    int keysRead = 0;
    int asked = 0;
    while (asked < Math.min(LEASES_MAX, ids.size())
        && rows.size() < limit
        && keysRead < ScanBudget.KEYS_MAX) {
      long id = ids.get(asked++);
      Found lease = finder.apply(id);
      keysRead += lease.keys().size();
      if (lease.times().getTTL() >= 0
          && (text.isIn(Bytes.of(ResponseJson.id(id)))
              || lease.keys().stream().anyMatch(text::isIn))) {
        rows.add(row(lease));
      }
    }
    boolean more = asked < ids.size();
    String next = more && from != 0 ? ResponseJson.id(ids.get(asked)) : null;
    return mark(ResponseJson.list(rows, row -> row), knowsAll && !more, next);
  }

  /**
   * Adds the headers of a list that a limit has cut short.
   *
   * @param next where the next page begins, percent-encoded; null if there is none
   */
  static HttpReply mark(HttpReply list, boolean complete, @Nullable String next) {
    HttpReply marked = complete ? list : list.with(Map.of("metastore-incomplete", "true"));
    return next == null ? marked : marked.with(Map.of("metastore-next", next));
  }

  private OutputRow row(Found lease) {
    List<Bytes> shown = lease.keys().stream().limit(KEYS_SHOWN_MAX).map(store::keep).toList();
    return LeaseResource.row(lease.times())
        .with("key_count", lease.keys().size())
        .with("keys", ResponseJson.keys(shown));
  }

  /** Returns the ids of all leases; empty if the client may not list them. */
  static Optional<List<Long>> ids(CallerStore store) {
    try {
      return Optional.of(store.typed().leases());
    } catch (MetastoreException e) {
      if (e.code() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** Reads a lease with all its keys. */
  static Found find(CallerStore store, long id) {
    LeaseTimeToLiveResponse lease = ask(store, id, true);
    List<Bytes> keys =
        lease.getKeysList().stream().map(key -> Bytes.copyOf(key.toByteArray())).toList();
    return new Found(lease.toBuilder().clearKeys().build(), keys);
  }

  private static LeaseTimeToLiveResponse ask(CallerStore store, long id, boolean keys) {
    return store.call(
        LeaseGrpc.getLeaseTimeToLiveMethod(),
        LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(keys).build());
  }
}

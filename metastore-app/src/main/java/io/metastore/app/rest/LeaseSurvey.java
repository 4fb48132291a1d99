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
import java.util.function.Consumer;

/**
 * Leases with their keys, as far as a client may see them.
 *
 * <p>The Lease service lists leases only for a client that may read the keys of all of them. For
 * any other client the leases are found by a bounded scan of the keys that it may read.
 */
final class LeaseSurvey {
  /** Header of a list that a limit has cut short. */
  private static final Map<String, String> INCOMPLETE = Map.of("metastore-incomplete", "true");

  private static final int KEYS_SHOWN_MAX = 10;

  private LeaseSurvey() {}

  /**
   * Lease that still runs.
   *
   * @param keys its keys that the client may read
   */
  record Found(LeaseTimeToLiveResponse times, List<Bytes> keys) {}

  /** Answers GET {@code /leases?details}. */
  static void list(ApiRequest request, int limit) {
    request.work(
        store -> {
          List<OutputRow> rows = new ArrayList<>();
          boolean complete = visit(store, limit, lease -> rows.add(row(store, lease)));
          return mark(ResponseJson.list(rows, row -> row), complete);
        });
  }

  /** Adds the header that says that a list is incomplete, if it is. */
  static HttpReply mark(HttpReply list, boolean complete) {
    return complete ? list : list.with(INCOMPLETE);
  }

  private static OutputRow row(CallerStore store, Found lease) {

    List<Bytes> shown = lease.keys().stream().limit(KEYS_SHOWN_MAX).map(store::keep).toList();
    return LeaseResource.row(lease.times())
        .with("key_count", lease.keys().size())
        .with("keys", ResponseJson.keys(shown));
  }

  /** Passes at most so many leases to a visitor. Returns false if there may be more. */
  static boolean visit(CallerStore store, int limit, Consumer<Found> visitor) {
    List<Long> ids;
    try {
      ids = store.typed().leases();
    } catch (MetastoreException e) {
      if (e.code() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      return visitReadable(store, limit, visitor);
    }
    int keysRead = 0;
    int visited = 0;
    for (; visited < Math.min(limit, ids.size()) && keysRead < ScanBudget.KEYS_MAX; visited++) {
      LeaseTimeToLiveResponse lease = ask(store, ids.get(visited), true);
      keysRead += lease.getKeysCount();
      if (lease.getTTL() >= 0) {
        List<Bytes> keys =
            lease.getKeysList().stream().map(key -> Bytes.copyOf(key.toByteArray())).toList();
        visitor.accept(new Found(lease.toBuilder().clearKeys().build(), keys));
      }
    }
    return visited == ids.size();
  }

  private static boolean visitReadable(CallerStore store, int limit, Consumer<Found> visitor) {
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
                    keys.computeIfAbsent(entry.lease(), id -> new ArrayList<>()).add(entry.key());
                  }
                  return keys.size() <= limit && budget.hasRoom();
                });
    keys.entrySet().stream()
        .limit(limit)
        .map(lease -> new Found(ask(store, lease.getKey(), false), lease.getValue()))
        .filter(lease -> lease.times().getTTL() >= 0)
        .forEach(visitor);
    return complete;
  }

  private static LeaseTimeToLiveResponse ask(CallerStore store, long id, boolean keys) {
    return store.call(
        LeaseGrpc.getLeaseTimeToLiveMethod(),
        LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(keys).build());
  }
}

package io.metastore.core;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.txn.NestingLimit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks of a transaction that need no state, in etcd's order (etcd {@code
 * server/etcdserver/api/v3rpc/key.go}): the number of operations, each operation on its own, and
 * that no path through the transaction puts a key twice or puts a key that it deletes.
 */
public final class TxnRequests {
  private TxnRequests() {}

  /**
   * Checks a transaction.
   *
   * @param opsMax largest number of conditions, or of operations in a branch. The operations of a
   *     nested transaction count against what its parent leaves
   * @throws MetastoreException if the transaction is refused
   */
  public static void check(TxnRequest request, int opsMax) {
    checkShape(request, opsMax, NestingLimit.TXNS_MAX);
    Writes.of(request.getSuccessList());
    Writes.of(request.getFailureList());
  }

  private static void checkShape(TxnRequest request, int opsMax, int depthMax) {
    int ops =
        Math.max(
            request.getCompareCount(),
            Math.max(request.getSuccessCount(), request.getFailureCount()));
    if (ops > opsMax || depthMax == 0) {
      throw MetastoreException.of(ErrorCode.TOO_MANY_OPS);
    }
    request.getCompareList().forEach(compare -> Requests.requireKey(compare.getKey().isEmpty()));
    request.getSuccessList().forEach(op -> check(op, opsMax - ops, depthMax - 1));
    request.getFailureList().forEach(op -> check(op, opsMax - ops, depthMax - 1));
  }

  private static void check(RequestOp op, int opsMax, int depthMax) {
    switch (op.getRequestCase()) {
      case REQUEST_RANGE -> Requests.check(op.getRequestRange());
      case REQUEST_PUT -> Requests.check(op.getRequestPut());
      case REQUEST_DELETE_RANGE -> Requests.check(op.getRequestDeleteRange());
      case REQUEST_TXN -> checkShape(op.getRequestTxn(), opsMax, depthMax);
      case REQUEST_NOT_SET -> throw MetastoreException.of(ErrorCode.KEY_NOT_FOUND);
    }
  }

  /**
   * Keys that the operations of one branch put and delete, with all nested transactions.
   *
   * @param puts the keys that are put
   * @param deletes disjoint intervals of deleted keys: the start of each mapped to its end, which
   *     is excluded
   */
  private record Writes(
      NavigableSet<ByteString> puts, NavigableMap<ByteString, ByteString> deletes) {
    private static final ByteString AFTER = ByteString.copyFrom(new byte[] {0});

    private static final Comparator<ByteString> ORDER =
        ByteString.unsignedLexicographicalComparator();

    static Writes of(List<RequestOp> ops) {
      Writes writes = new Writes(new TreeSet<>(ORDER), new TreeMap<>(ORDER));
      // Deletes of this level come first, so that nested puts are checked against them.
      ops.stream().filter(RequestOp::hasRequestDeleteRange).forEach(writes::delete);
      for (RequestOp op : ops) {
        if (op.hasRequestTxn()) {
          // Only one of its branches runs, so both may put the same key.
          TxnRequest txn = op.getRequestTxn();
          Writes nested = of(txn.getSuccessList()).merge(of(txn.getFailureList()));
          if (writes.forbidsAny(nested.puts())) {
            throw MetastoreException.of(ErrorCode.DUPLICATE_KEY);
          }
          writes = writes.merge(nested);
        }
      }
      for (RequestOp op : ops) {
        if (op.hasRequestPut()) {
          writes.put(op.getRequestPut().getKey());
        }
      }
      return writes;
    }

    private void delete(RequestOp op) {
      ByteString from = op.getRequestDeleteRange().getKey();
      ByteString to = op.getRequestDeleteRange().getRangeEnd();
      // As in etcd, an end that stands for "no upper bound" is compared literally here.
      delete(from, to.isEmpty() ? from.concat(AFTER) : to);
    }

    /** Adds an interval, merged with those that it touches. */
    private void delete(ByteString from, ByteString to) {
      if (ORDER.compare(from, to) >= 0) {
        return;
      }
      ByteString start = from;
      ByteString end = to;
      Map.Entry<ByteString, ByteString> met = deletes.floorEntry(end);
      while (met != null && ORDER.compare(met.getValue(), start) >= 0) {
        start = min(start, met.getKey());
        end = max(end, met.getValue());
        deletes.remove(met.getKey());
        met = deletes.floorEntry(end);
      }
      deletes.put(start, end);
    }

    private static ByteString min(ByteString a, ByteString b) {
      return ORDER.compare(a, b) <= 0 ? a : b;
    }

    private static ByteString max(ByteString a, ByteString b) {
      return ORDER.compare(a, b) >= 0 ? a : b;
    }

    private boolean isDeleted(ByteString key) {
      Map.Entry<ByteString, ByteString> before = deletes.floorEntry(key);
      return before != null && ORDER.compare(key, before.getValue()) < 0;
    }

    private int size() {
      return puts.size() + deletes.size();
    }

    /**
     * Adds the smaller of two sets of writes to the larger one, and returns that. Otherwise each
     * level of a deep transaction would copy all keys below it.
     */
    private Writes merge(Writes other) {
      if (size() < other.size()) {
        return other.merge(this);
      }
      puts.addAll(other.puts());
      other.deletes().forEach(this::delete);
      return this;
    }

    /** Returns true if one of some keys is put or deleted. Goes through the smaller side. */
    private boolean forbidsAny(NavigableSet<ByteString> keys) {
      return keys.size() <= size()
          ? keys.stream().anyMatch(key -> puts.contains(key) || isDeleted(key))
          : puts.stream().anyMatch(keys::contains)
              || deletes.entrySet().stream()
                  .anyMatch(range -> !keys.subSet(range.getKey(), range.getValue()).isEmpty());
    }

    private void put(ByteString key) {
      if (!puts.add(key) || isDeleted(key)) {
        throw MetastoreException.of(ErrorCode.DUPLICATE_KEY);
      }
    }
  }
}

package io.metastore.core;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.ProposalOrBuilder;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeRequest.SortOrder;
import io.metastore.core.message.RangeRequest.SortTarget;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.mvcc.KeyRanges;
import java.util.List;

/**
 * Checks of a request that need no state, in etcd's order (etcd {@code
 * server/etcdserver/api/v3rpc/key.go}). Each throws a {@link MetastoreException} with the reason
 * for the refusal.
 */
final class Requests {
  private Requests() {}

  /** Checks a range. */
  static void check(RangeRequest request) {
    requireKey(request.getKey().isEmpty());
    if (request.getSortOrder() == SortOrder.UNRECOGNIZED
        || request.getSortTarget() == SortTarget.UNRECOGNIZED) {
      throw MetastoreException.of(ErrorCode.INVALID_SORT_OPTION);
    }
  }

  /**
   * Checks a streamed range: it must be in key order and without filters. As in etcd, a target
   * without an order is accepted; it has no effect here.
   */
  static void checkStream(RangeRequest request) {
    check(request);
    if (request.getSortOrder() == SortOrder.DESCEND
        || (request.getSortOrder() == SortOrder.ASCEND
            && request.getSortTarget() != SortTarget.KEY)) {
      throw MetastoreException.of(ErrorCode.RANGE_STREAM_ORDER);
    }
    if (KeyRanges.filters(request)) {
      throw MetastoreException.of(ErrorCode.RANGE_STREAM_FILTER);
    }
  }

  /** Checks a put. */
  static void check(PutRequest request) {
    requireKey(request.getKey().isEmpty());
    if (request.getIgnoreValue() && !request.getValue().isEmpty()) {
      throw MetastoreException.of(ErrorCode.VALUE_PROVIDED);
    }
    if (request.getIgnoreLease() && request.getLease() != 0) {
      throw MetastoreException.of(ErrorCode.LEASE_PROVIDED);
    }
  }

  /** Checks a delete. */
  static void check(DeleteRangeRequest request) {
    requireKey(request.getKey().isEmpty());
  }

  /**
   * Refuses a command that may put a key above a length. Only the proposing member checks this, so
   * members with different limits apply the same. Longer keys can still be read and deleted.
   *
   * @param keyBytesMax 0 for no limit
   */
  static void checkKeyLengths(ProposalOrBuilder command, int keyBytesMax) {
    if (keyBytesMax > 0
        && Math.max(command.getPut().getKey().size(), longestPutKey(command.getTxn()))
            > keyBytesMax) {
      throw MetastoreException.of(ErrorCode.KEY_TOO_LONG);
    }
  }

  private static int longestPutKey(TxnRequest txn) {
    int longest = 0;
    for (List<RequestOp> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
      for (RequestOp op : branch) {
        int bytes =
            op.hasRequestTxn()
                ? longestPutKey(op.getRequestTxn())
                : op.getRequestPut().getKey().size();
        longest = Math.max(longest, bytes);
      }
    }
    return longest;
  }

  /** Refuses a request without a key. */
  static void requireKey(boolean missing) {
    if (missing) {
      throw MetastoreException.of(ErrorCode.EMPTY_KEY);
    }
  }
}

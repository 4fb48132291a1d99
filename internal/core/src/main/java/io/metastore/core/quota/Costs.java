package io.metastore.core.quota;

import io.metastore.core.message.MirrorCommand;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.value.PackedPuts;
import java.util.List;

/**
 * Estimates of the space that a command needs, in bytes, with etcd's figures. Commands with an
 * estimate of 0 are accepted even without space.
 */
public final class Costs {
  /** Estimate for a lease. */
  public static final long LEASE_BYTES = 64;

  private static final long PUT_OVERHEAD_BYTES = 256;

  private Costs() {}

  /** Returns the estimate for a put. */
  public static long of(PutRequest request) {
    return PUT_OVERHEAD_BYTES + request.getKey().size() + PackedPuts.valueLength(request);
  }

  /**
   * Returns the estimate for the more expensive branch of a transaction, with its nested
   * transactions.
   */
  public static long of(TxnRequest request) {
    return Math.max(of(request.getSuccessList()), of(request.getFailureList()));
  }

  /** Returns the estimate for a command on a mirror. */
  public static long of(MirrorCommand command) {
    return command.getPiece().getVersionsCount() == 0 ? 0 : command.getSerializedSize();
  }

  private static long of(List<RequestOp> operations) {
    long cost = 0;
    for (RequestOp op : operations) {
      cost +=
          switch (op.getRequestCase()) {
            case REQUEST_PUT -> of(op.getRequestPut());
            case REQUEST_TXN -> of(op.getRequestTxn());
            case REQUEST_RANGE, REQUEST_DELETE_RANGE, REQUEST_NOT_SET -> 0;
          };
    }
    return cost;
  }
}

package io.metastore.core.txn;

import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.mvcc.Prefetch;

/** Names the records that a transaction may read, on any of its paths. Stateless. */
public final class TxnRecords {
  private TxnRecords() {}

  /**
   * Adds the records of a transaction to a prefetch.
   *
   * @param replyExpected false to leave out the gets, which only the member that replies runs
   */
  public static void add(TxnRequest txn, boolean replyExpected, Prefetch records) {
    txn.getCompareList()
        .forEach(compare -> records.addRange(compare.getKey(), compare.getRangeEnd()));
    txn.getSuccessList().forEach(op -> add(op, replyExpected, records));
    txn.getFailureList().forEach(op -> add(op, replyExpected, records));
  }

  /** Adds the records of a put, alone or in a transaction. */
  public static void add(PutRequest put, Prefetch records) {
    records.addLease(put.getLease());
    records.addKey(put.getKey().toByteArray());
  }

  /** Adds the records of a delete, alone or in a transaction. */
  public static void add(DeleteRangeRequest delete, Prefetch records) {
    records.addRange(delete.getKey(), delete.getRangeEnd());
  }

  private static void add(RequestOp op, boolean replyExpected, Prefetch records) {
    switch (op.getRequestCase()) {
      case REQUEST_RANGE -> {
        if (replyExpected) {
          records.addRange(op.getRequestRange().getKey(), op.getRequestRange().getRangeEnd());
        }
      }
      case REQUEST_PUT -> add(op.getRequestPut(), records);
      case REQUEST_DELETE_RANGE -> add(op.getRequestDeleteRange(), records);
      case REQUEST_TXN -> add(op.getRequestTxn(), replyExpected, records);
      case REQUEST_NOT_SET -> {}
    }
  }
}

package io.metastore.core.txn;

import com.google.protobuf.ByteString;
import io.metastore.core.message.Compare;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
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
        .forEach(
            compare ->
                records.addRange(
                    compare.getKey(),
                    compare.getRangeEnd(),
                    compare.getTarget() == Compare.CompareTarget.VALUE));
    txn.getSuccessList().forEach(op -> add(op, replyExpected, replyExpected, records));
    // This branch mostly does not run, or reads a key that was just written: no separate values.
    txn.getFailureList().forEach(op -> add(op, replyExpected, false, records));
  }

  /** Adds the records of a put, alone or in a transaction. */
  public static void add(PutRequest put, boolean replyExpected, Prefetch records) {
    records.addLease(put.getLease());
    records.addRange(
        put.getKey(), ByteString.EMPTY, put.getIgnoreValue() || (put.getPrevKv() && replyExpected));
  }

  /** Adds the records of a delete, alone or in a transaction. */
  public static void add(DeleteRangeRequest delete, boolean replyExpected, Prefetch records) {
    records.addRange(delete.getKey(), delete.getRangeEnd(), delete.getPrevKv() && replyExpected);
  }

  private static void add(RequestOp op, boolean replyExpected, boolean values, Prefetch records) {
    switch (op.getRequestCase()) {
      case REQUEST_RANGE -> {
        if (replyExpected) {
          RangeRequest range = op.getRequestRange();
          records.addRange(
              range.getKey(),
              range.getRangeEnd(),
              values && !range.getKeysOnly() && !range.getCountOnly());
        }
      }
      case REQUEST_PUT -> add(op.getRequestPut(), values, records);
      case REQUEST_DELETE_RANGE -> add(op.getRequestDeleteRange(), values, records);
      case REQUEST_TXN -> add(op.getRequestTxn(), replyExpected, records);
      case REQUEST_NOT_SET -> {}
    }
  }
}

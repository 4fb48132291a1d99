package io.metastore.core.txn;

import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.mvcc.ReadState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Path of a transaction: the branch that it takes, with the paths of the transactions nested in
 * that branch. It is determined for the whole tree before anything is applied.
 *
 * @param request the transaction
 * @param succeeded true if its conditions held
 * @param nested one element for each operation of the branch: the path if the operation is a
 *     transaction, otherwise empty
 */
record TxnPath(TxnRequest request, boolean succeeded, List<Optional<TxnPath>> nested) {
  static TxnPath decide(ReadState state, TxnRequest request) {
    boolean succeeded = Compares.hold(state, request.getCompareList());
    List<Optional<TxnPath>> nested =
        branch(request, succeeded).stream()
            .map(
                op ->
                    op.hasRequestTxn()
                        ? Optional.of(decide(state, op.getRequestTxn()))
                        : Optional.<TxnPath>empty())
            .toList();
    return new TxnPath(request, succeeded, nested);
  }

  /** Returns the operations of the branch that the transaction takes. */
  List<RequestOp> operations() {
    return branch(request, succeeded);
  }

  /** Returns the operations that run, with those of nested transactions in their place. */
  List<RequestOp> flattened() {
    List<RequestOp> flat = new ArrayList<>();
    for (int i = 0; i < nested.size(); i++) {
      flat.addAll(nested.get(i).map(TxnPath::flattened).orElse(List.of(operations().get(i))));
    }
    return flat;
  }

  private static List<RequestOp> branch(TxnRequest request, boolean succeeded) {
    return succeeded ? request.getSuccessList() : request.getFailureList();
  }
}

package io.metastore.api;

import io.metastore.api.host.CheckReturnValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Transaction: a list of conditions and two lists of operations. If all conditions hold, the first
 * list runs, otherwise the second. All operations take effect in one revision, or none does.
 * Immutable.
 *
 * <pre>{@code
 * store.txn(
 *     Txn.when(Compare.missing("/leader"))
 *         .then(Put.of("/leader", "me"))
 *         .otherwise(Range.of("/leader")));
 * }</pre>
 *
 * <p>An operation may be another transaction. A transaction may not put a key twice, nor put a key
 * that it deletes.
 */
// An interface, because Java then refuses a call of the static when on a transaction. With a class,
// when(a).when(b) would compile, and drop the first condition.
@CheckReturnValue
public sealed interface Txn extends Operation {
  /**
   * Returns a transaction with these conditions and no operations. Without conditions it always
   * succeeds. Add further conditions with {@link #and}.
   */
  static Txn when(Compare... compares) {
    return of(List.of(compares), List.of(), List.of());
  }

  /** Returns a transaction with copies of three lists. */
  static Txn of(List<Compare> compares, List<Operation> success, List<Operation> failure) {
    return new TxnLists(compares, success, failure);
  }

  /** Returns the conditions. */
  List<Compare> compares();

  /** Returns the operations that run if all conditions hold. */
  List<Operation> success();

  /** Returns the operations that run if a condition does not hold. */
  List<Operation> failure();

  /** Returns the same transaction with more conditions. */
  default Txn and(Compare... conditions) {
    return of(joined(compares(), conditions), success(), failure());
  }

  /** Returns the same transaction with more operations for the case that all conditions hold. */
  default Txn then(Operation... operations) {
    return of(compares(), joined(success(), operations), failure());
  }

  /**
   * Returns the same transaction with more operations for the case that a condition does not hold.
   */
  default Txn otherwise(Operation... operations) {
    return of(compares(), success(), joined(failure(), operations));
  }

  private static <T> List<T> joined(List<T> first, T[] more) {
    List<T> all = new ArrayList<>(first);
    Collections.addAll(all, more);
    return all;
  }
}

/** The only implementation of a transaction. Two are equal if their lists are. */
record TxnLists(List<Compare> compares, List<Operation> success, List<Operation> failure)
    implements Txn {
  TxnLists {
    compares = List.copyOf(compares);
    success = List.copyOf(success);
    failure = List.copyOf(failure);
  }
}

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
 *
 * @param compares the conditions
 * @param success the operations that run if all conditions hold
 * @param failure the operations that run if a condition does not hold
 */
@CheckReturnValue
public record Txn(List<Compare> compares, List<Operation> success, List<Operation> failure)
    implements Operation {
  /** Copies the lists. */
  public Txn {
    compares = List.copyOf(compares);
    success = List.copyOf(success);
    failure = List.copyOf(failure);
  }

  /**
   * Returns a transaction with these conditions and no operations. Without conditions it always
   * succeeds. This method is static, so it always begins a new transaction: add further conditions
   * with {@link #and}.
   */
  public static Txn when(Compare... compares) {
    return new Txn(List.of(compares), List.of(), List.of());
  }

  /** Returns the same transaction with more conditions. */
  public Txn and(Compare... conditions) {
    return new Txn(joined(compares, conditions), success, failure);
  }

  /** Returns the same transaction with more operations for the case that all conditions hold. */
  public Txn then(Operation... operations) {
    return new Txn(compares, joined(success, operations), failure);
  }

  /**
   * Returns the same transaction with more operations for the case that a condition does not hold.
   */
  public Txn otherwise(Operation... operations) {
    return new Txn(compares, success, joined(failure, operations));
  }

  private static <T> List<T> joined(List<T> first, T[] more) {
    List<T> all = new ArrayList<>(first);
    Collections.addAll(all, more);
    return all;
  }
}

package io.metastore.api.recipe;

import io.metastore.api.Operation;
import io.metastore.api.Range;
import io.metastore.api.Txn;
import io.metastore.api.host.RecipeSlot;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Time in which a thread runs the function of a transaction. A write to the same store is refused
 * then, because it would survive a rollback, and be repeated in each run. Thread-safe.
 */
public final class FunctionScope {
  private static final ScopedValue<List<RecipeSlot>> STORES = ScopedValue.newInstance();

  private FunctionScope() {}

  /** Runs the function of a transaction of a store. */
  static <T> T run(RecipeSlot store, Supplier<T> function) {
    List<RecipeSlot> stores =
        STORES.isBound()
            ? Stream.concat(STORES.get().stream(), Stream.of(store)).toList()
            : List.of(store);
    return ScopedValue.where(STORES, stores).call(function::get);
  }

  /** Runs a step that must not stop half way, such as the release of a lock. */
  static <T> T outside(Supplier<T> step) {
    return STORES.isBound() ? ScopedValue.where(STORES, List.of()).call(step::get) : step.get();
  }

  /** Throws if this thread runs the function of a transaction of the store. */
  public static void refuseWrite(RecipeSlot store) {
    if (STORES.isBound() && STORES.get().contains(store)) {
      throw new IllegalStateException(
          "the function of a transaction must not write to the store directly, because it may run"
              + " several times: write through its Transaction, or after transact or update has"
              + " returned");
    }
  }

  /** Like {@link #refuseWrite(RecipeSlot)}, unless an operation only reads. */
  public static void refuseWrite(RecipeSlot store, Operation operation) {
    if (STORES.isBound() && writes(operation)) {
      refuseWrite(store);
    }
  }

  private static boolean writes(Operation operation) {
    return operation instanceof Txn txn
        ? Stream.concat(txn.success().stream(), txn.failure().stream())
            .anyMatch(FunctionScope::writes)
        : !(operation instanceof Range);
  }
}

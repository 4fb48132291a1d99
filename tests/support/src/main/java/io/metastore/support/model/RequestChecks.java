package io.metastore.support.model;

import io.metastore.api.error.ErrorCode;
import io.metastore.support.model.Command.Compare;
import io.metastore.support.model.Command.Delete;
import io.metastore.support.model.Command.Operation;
import io.metastore.support.model.Command.Put;
import io.metastore.support.model.Command.Range;
import io.metastore.support.model.Command.Txn;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Validation of requests, as far as it does not depend on the content of the store, in etcd's order
 * (behaviours 9 to 11, 18 and 30 of the contract; etcd {@code server/etcdserver/api/v3rpc/key.go}).
 */
final class RequestChecks {
  private RequestChecks() {}

  /** Checks an operation and all nested ones; a transaction may have {@code opsMax} operations. */
  static void check(Operation operation, int opsMax) {
    switch (operation) {
      case Range range -> requireKey(range.keys().key());
      case Delete delete -> requireKey(delete.keys().key());
      case Put put -> {
        requireKey(put.key());
        Refusal.when(put.ignoreValue() && !put.value().isEmpty(), ErrorCode.VALUE_PROVIDED);
        Refusal.when(put.ignoreLease() && put.lease() != 0, ErrorCode.LEASE_PROVIDED);
      }
      case Txn txn -> {
        int ops =
            Math.max(txn.compares().size(), Math.max(txn.success().size(), txn.failure().size()));
        Refusal.when(ops > opsMax, ErrorCode.TOO_MANY_OPS);
        for (Compare compare : txn.compares()) {
          requireKey(compare.keys().key());
        }
        txn.success().forEach(op -> check(op, opsMax - ops));
        txn.failure().forEach(op -> check(op, opsMax - ops));
      }
    }
  }

  private static void requireKey(String key) {
    Refusal.when(key.isEmpty(), ErrorCode.EMPTY_KEY);
  }

  /** Checks that no path through a transaction puts a key twice, or puts and deletes a key. */
  static void checkOverlaps(Txn txn) {
    new Writes(txn.success());
    new Writes(txn.failure());
  }

  /** Puts and deletes of one branch, including its nested transactions. */
  private static final class Writes {
    private final Set<String> puts = new HashSet<>();
    private final List<KeyInterval> deletes = new ArrayList<>();

    Writes(List<Operation> branch) {
      for (Operation op : branch) {
        if (op instanceof Delete delete) {
          deletes.add(delete.keys());
        }
      }
      for (Operation op : branch) {
        if (op instanceof Txn nested) {
          Writes success = new Writes(nested.success());
          Writes failure = new Writes(nested.failure());
          success.puts.forEach(this::put);
          for (String key : failure.puts) {
            // Only one of the two branches runs, so a key may be put on both.
            if (!success.puts.contains(key)) {
              put(key);
            }
          }
          deletes.addAll(success.deletes);
          deletes.addAll(failure.deletes);
        }
      }
      for (Operation op : branch) {
        if (op instanceof Put put) {
          put(put.key());
        }
      }
    }

    private void put(String key) {
      boolean deleted = deletes.stream().anyMatch(keys -> keys.containsLiterally(key));
      Refusal.when(!puts.add(key) || deleted, ErrorCode.DUPLICATE_KEY);
    }
  }
}

package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.Compare;
import io.metastore.api.KeyValue;
import io.metastore.api.Metastore;
import io.metastore.api.Operation;
import io.metastore.api.Put;
import io.metastore.api.Range;
import io.metastore.api.Txn;
import io.metastore.api.TxnResult;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.api.host.Backoff;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Commit of one run of a transaction, as one request that etcd understands too (ADR 112).
 *
 * <p><b>Many keys.</b> A store limits the operations on each path through nested transactions to
 * 128, but not their sum. So many writes form a tree. Many conditions cannot stand above the
 * writes, and form a second tree beside them. A leaf whose conditions fail reads revisions that
 * never exist. A store checks all operations before it runs the first, so it then refuses the whole
 * request.
 *
 * <p><b>A lost answer.</b> The request is sent once more, but only if it writes a key that it has
 * found. Both copies then compare that key's revision, so at most one takes effect. For a write of
 * 6 over version 3 with the value 5:
 *
 * <pre>
 *   the second copy succeeds       done, once
 *   it finds version 4, value 9    another client has won: run the function again
 *   it finds version 4, value 6    unknown: another client may have written 6 too
 *   it finds anything else         unknown
 * </pre>
 */
final class TransactionCommit {
  /** The widths on a path through the tree add up, and must stay within the server's limit. */
  private static final int TREE_WIDTH = 16;

  /**
   * A store refuses a read of the first revision as compacted, which etcd does not log. The second
   * one is refused even by a store that takes the first for the present.
   */
  private static final List<Long> IMPOSSIBLE_REVISIONS = List.of(-2L, Long.MAX_VALUE);

  /**
   * Result of a commit that is certain.
   *
   * @param keys the keys of the run's gets just after the request, as far as they are known
   */
  record Verdict(boolean committed, KnownKeys keys) {}

  private final Metastore store;
  private final TransactionRun run;

  TransactionCommit(Metastore store, TransactionRun run) {
    this.store = store;
    this.run = run;
  }

  /**
   * Commits the run, unless something that it has read has changed.
   *
   * @param readsAgain true to get the present keys after a conflict, which saves the next run a
   *     read
   * @throws RefusedException if a required condition does not hold
   */
  Verdict send(boolean readsAgain) {
    if (run.writes().isEmpty() && run.required().isEmpty()) {
      // All reads were at one revision.
      return new Verdict(true, run.reads().seen());
    }
    if (Thread.currentThread().isInterrupted()) {
      throw interrupted();
    }
    try {
      return sendOnce(readsAgain);
    } catch (UnknownOutcomeException unknown) {
      return resolve(unknown);
    }
  }

  /** Returns the failure of a call that is interrupted while no commit is under way. */
  static RefusedException interrupted() {
    return new RefusedException(
        ErrorCode.CANCELED, "nothing was written, because the thread was interrupted");
  }

  private Verdict resolve(UnknownOutcomeException unknown) {
    KnownKeys before = run.reads().seen();
    // Not a missing key: after a deletion it is missing again, and both copies could succeed.
    List<KeyValue> witnesses =
        run.contested().stream().flatMap(key -> before.entry(key).stream()).toList();
    if (witnesses.isEmpty() || !Backoff.isTransient(unknown)) {
      throw unknown;
    }
    Verdict second;
    try {
      second = sendOnce(true);
    } catch (MetastoreException e) {
      // Whatever this failure says about the second copy, the first one may have taken effect.
      throw unknown;
    }
    if (second.committed() || witnesses.stream().anyMatch(old -> isRival(second.keys(), old))) {
      return second;
    }
    throw unknown;
  }

  /** Returns true if a key has had exactly one write since its old entry, and not the run's. */
  private boolean isRival(KnownKeys now, KeyValue old) {
    Optional<Bytes> own = run.writes().putOf(old.key()).flatMap(Put::value);
    return now.entry(old.key())
        .filter(entry -> entry.createRevision() == old.createRevision())
        .filter(entry -> entry.version() == old.version() + 1)
        .filter(entry -> !own.equals(Optional.of(entry.value())))
        .isPresent();
  }

  private Verdict sendOnce(boolean readsAgain) {
    List<Compare> unchanged = run.reads().unchanged();
    List<Operation> writes = run.writes().operations();
    if (Math.max(unchanged.size(), writes.size()) + run.required().size()
        <= ReadSet.OPERATIONS_MAX) {
      List<Bytes> again = readsAgain ? run.reads().singleKeys() : List.of();
      List<Operation> reads = again.stream().<Operation>map(Range::of).toList();
      TxnResult result = sendIfRequired(Txn.of(unchanged, writes, reads));
      if (result.succeeded()) {
        return new Verdict(true, run.afterCommit(result.revision()));
      }
      return new Verdict(
          false, readsAgain ? KnownKeys.of(result.revision(), again, result) : KnownKeys.NONE);
    }
    return sendLarge(unchanged, writes);
  }

  private Verdict sendLarge(List<Compare> unchanged, List<Operation> writes) {
    List<Compare> conditions = Stream.concat(run.required().stream(), unchanged.stream()).toList();
    Txn both =
        Txn.when()
            .then(
                tree(conditions, TransactionCommit::refusingUnless),
                tree(writes, some -> Txn.of(List.of(), some, List.of())));
    try {
      return new Verdict(true, run.afterCommit(store.txn(both).revision()));
    } catch (RefusedException e) {
      if (e.code() != ErrorCode.COMPACTED && e.code() != ErrorCode.FUTURE_REV) {
        throw e;
      }
    }
    // The refusal does not say which condition has failed.
    for (List<Compare> some :
        run.required().stream().gather(Gatherers.windowFixed(ReadSet.OPERATIONS_MAX)).toList()) {
      // Without a read, a member that lags would answer from its own state.
      send(some, List.of(Range.of(some.getFirst().keys()).countOnly()));
    }
    return new Verdict(false, KnownKeys.NONE);
  }

  /** Returns a transaction that is refused unless all conditions hold. */
  private static Txn refusingUnless(List<Compare> conditions) {
    List<Operation> never =
        conditions.stream()
            .limit(1)
            .map(first -> Range.of(first.keys()).countOnly())
            .<Operation>flatMap(read -> IMPOSSIBLE_REVISIONS.stream().map(read::at))
            .toList();
    return Txn.of(conditions, List.of(), never);
  }

  /** Returns nested transactions whose leaves have a few of the items each. */
  private static <E> Txn tree(List<E> items, Function<List<E>, Txn> leaf) {
    if (items.size() <= TREE_WIDTH) {
      return leaf.apply(items);
    }
    int size = TREE_WIDTH * Math.ceilDiv(items.size(), TREE_WIDTH * TREE_WIDTH);
    List<Operation> parts = new ArrayList<>();
    for (int from = 0; from < items.size(); from += size) {
      parts.add(tree(items.subList(from, Math.min(from + size, items.size())), leaf));
    }
    return Txn.of(List.of(), parts, List.of());
  }

  private TxnResult sendIfRequired(Txn txn) {
    if (run.required().isEmpty()) {
      return store.txn(txn);
    }
    TxnResult outer = send(run.required(), List.of(txn));
    // The result of a nested transaction has no revision.
    TxnResult inner = (TxnResult) outer.results().getFirst();
    return new TxnResult(outer.revision(), inner.succeeded(), inner.results());
  }

  private TxnResult send(List<Compare> required, List<Operation> operations) {
    TxnResult result = store.txn(Txn.of(required, operations, List.of()));
    if (!result.succeeded()) {
      List<String> keys = required.stream().map(one -> KeysText.of(one.keys())).distinct().toList();
      throw new RefusedException(
          ErrorCode.CONDITION_FAILED,
          "nothing was written, because a required condition on %s does not hold"
              .formatted(String.join(" or ", keys)));
    }
    return result;
  }
}

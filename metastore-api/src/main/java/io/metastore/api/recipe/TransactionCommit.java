package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.Compare;
import io.metastore.api.Delete;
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
import java.util.stream.Collectors;

/**
 * Commit of one run of a transaction, as one request that etcd understands too (ADR 112).
 *
 * <p><b>Many reads.</b> At most 128 conditions can stand above a write, also in nested
 * transactions. Further conditions stand beside the writes, in a tree of nested transactions. A
 * leaf whose conditions fail reads a revision that never exists. A store checks all operations
 * before it runs the first, so it then refuses the whole request.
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
    try {
      return sendOnce(readsAgain);
    } catch (UnknownOutcomeException unknown) {
      return resolve(unknown);
    }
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
    Optional<Bytes> own =
        run.writes().getOrDefault(old.key(), Optional.empty()).flatMap(Put::value);
    return now.entry(old.key())
        .filter(entry -> entry.createRevision() == old.createRevision())
        .filter(entry -> entry.version() == old.version() + 1)
        .filter(entry -> !own.equals(Optional.of(entry.value())))
        .isPresent();
  }

  private Verdict sendOnce(boolean readsAgain) {
    List<Compare> unchanged = run.reads().unchanged();
    List<Operation> writes = new ArrayList<>();
    run.writes().forEach((key, put) -> writes.add(put.isPresent() ? put.get() : Delete.of(key)));
    if (unchanged.size() + run.required().size() <= ReadSet.OPERATIONS_MAX) {
      List<Bytes> again = readsAgain ? run.reads().singleKeys() : List.of();
      List<Operation> reads = again.stream().<Operation>map(Range::of).toList();
      TxnResult result = sendIfRequired(Txn.of(unchanged, writes, reads));
      if (result.succeeded()) {
        return new Verdict(true, run.afterCommit(result.revision()));
      }
      return new Verdict(
          false, readsAgain ? KnownKeys.of(result.revision(), again, result) : KnownKeys.NONE);
    }
    try {
      Txn both = Txn.when().then(refusingUnless(unchanged), Txn.of(List.of(), writes, List.of()));
      return new Verdict(true, run.afterCommit(sendIfRequired(both).revision()));
    } catch (RefusedException e) {
      if (e.code() == ErrorCode.FUTURE_REV) {
        return new Verdict(false, KnownKeys.NONE);
      }
      throw e;
    }
  }

  /** Returns a transaction that is refused with FUTURE_REV unless all conditions hold. */
  private static Txn refusingUnless(List<Compare> conditions) {
    if (conditions.size() <= TREE_WIDTH) {
      Range never = Range.of(conditions.getFirst().keys()).countOnly().at(Long.MAX_VALUE);
      return Txn.of(conditions, List.of(), List.of(never));
    }
    int size = TREE_WIDTH * Math.ceilDiv(conditions.size(), TREE_WIDTH * TREE_WIDTH);
    List<Operation> parts = new ArrayList<>();
    for (int from = 0; from < conditions.size(); from += size) {
      parts.add(refusingUnless(conditions.subList(from, Math.min(from + size, conditions.size()))));
    }
    return Txn.of(List.of(), parts, List.of());
  }

  private TxnResult sendIfRequired(Txn txn) {
    if (run.required().isEmpty()) {
      return store.txn(txn);
    }
    TxnResult outer = store.txn(Txn.of(run.required(), List.of(txn), List.of()));
    if (!outer.succeeded()) {
      throw new RefusedException(
          ErrorCode.CONDITION_FAILED,
          run.required().stream()
              .map(condition -> KeysText.of(condition.keys()))
              .distinct()
              .collect(
                  Collectors.joining(
                      " or ",
                      "nothing was written, because a required condition on ",
                      " does not hold")));
    }
    // The result of a nested transaction has no revision.
    TxnResult inner = (TxnResult) outer.results().getFirst();
    return new TxnResult(outer.revision(), inner.succeeded(), inner.results());
  }
}

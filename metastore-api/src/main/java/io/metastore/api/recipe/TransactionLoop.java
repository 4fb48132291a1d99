package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.Metastore;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.host.Backoff;
import io.metastore.api.host.RecipeSlot;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One call of a transaction: runs its function until a run is committed. It begins another run only
 * when it is certain that the last one has not taken effect, and never will. Not thread-safe.
 */
final class TransactionLoop {
  /** Every third conflict is followed by a pause. The other runs begin without a read. */
  private static final int CONFLICTS_PER_PAUSE = 3;

  private final Metastore store;
  private final RecipeSlot slot;
  private final KeyTurns turns;
  private final long outageNanos;
  private final Duration patience;
  private final long start = System.nanoTime();
  private final Backoff afterConflict = Backoff.forConflict();
  private final Backoff afterOutage = Backoff.forOutage();
  // What the next run begins with. After the commit, what that has left.
  private KnownKeys known = KnownKeys.NONE;
  private List<Bytes> expected = List.of();
  private int conflicts;
  private boolean hasQueued;
  private KeyTurns.@Nullable Turn turn;

  /**
   * Creates a call. It outlasts an outage for the timeout of the store.
   *
   * @param patience time after which a conflict ends the call
   */
  TransactionLoop(RecipeHost store, Duration patience) {
    this.store = store.wholeStore();
    this.patience = patience;
    slot = store.recipeSlot();
    turns = RecipeSession.of(store).turns();
    outageNanos = store.timeout().toNanos();
  }

  /**
   * Returns the result of the run that was committed.
   *
   * @param operation the call's name in the metrics
   */
  <T> T run(String operation, Function<TransactionRun, T> function) {
    return slot.observer().observe(operation, () -> repeat(function));
  }

  private <T> T repeat(Function<TransactionRun, T> function) {
    KnownKeys left = KnownKeys.NONE;
    try {
      while (true) {
        TransactionRun run = new TransactionRun(new ReadSet(store, known, expected));
        known = KnownKeys.NONE;
        T result;
        try {
          slot.observer().countRun();
          result = FunctionScope.run(slot, () -> run.call(function));
        } catch (MetastoreException e) {
          if (!run.reads().hasFailed()) {
            throw e;
          }
          outlast(e);
          continue;
        }
        if (commit(run)) {
          left = known;
          run.committed();
          return result;
        }
        expected = run.reads().singleKeys();
      }
    } finally {
      if (turn != null) {
        turn.pass(left);
      }
    }
  }

  /** Returns the keys that the committed run has read, as it has left them. */
  KnownKeys committed() {
    return known;
  }

  private boolean commit(TransactionRun run) {
    Set<Bytes> contested = run.contested();
    if (!hasQueued && turns.areTaken(contested)) {
      slot.observer().countConflict();
      queue(run, contested);
      return false;
    }
    TransactionCommit.Verdict verdict;
    try {
      verdict = new TransactionCommit(store, run).send(hasQueued);
    } catch (UnavailableException e) {
      outlast(e);
      return false;
    }
    known = verdict.keys();
    if (verdict.committed()) {
      return true;
    }
    conflicts++;
    slot.observer().countConflict();
    if (elapsed() >= patience.toNanos()) {
      throw exhausted(run);
    } else if (!hasQueued) {
      queue(run, contested);
    } else if (conflicts % CONFLICTS_PER_PAUSE == 0) {
      pause(afterConflict);
    }
    return false;
  }

  private void queue(TransactionRun run, Set<Bytes> contested) {
    hasQueued = true;
    try {
      turn = turns.await(contested, patience.toNanos() - elapsed()).orElse(null);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw TransactionCommit.interrupted();
    }
    if (turn == null) {
      throw exhausted(run);
    }
    // The last run has seen all writes from before this call. The next run must see them too.
    known = turn.inheritedSince(run.reads().seen().revision());
  }

  /** Pauses after a failure that a new run may not meet, and throws any other failure. */
  private void outlast(MetastoreException failure) {
    if (failure.code() == ErrorCode.CANCELED && Thread.currentThread().isInterrupted()) {
      throw TransactionCommit.interrupted();
    }
    boolean revisionIsGone =
        failure.code() == ErrorCode.COMPACTED || failure.code() == ErrorCode.FUTURE_REV;
    if (!(revisionIsGone || failure instanceof UnavailableException) || elapsed() >= outageNanos) {
      throw failure;
    }
    pause(afterOutage);
  }

  private void pause(Backoff backoff) {
    known = KnownKeys.NONE;
    if (!backoff.pause()) {
      throw TransactionCommit.interrupted();
    }
  }

  private long elapsed() {
    return System.nanoTime() - start;
  }

  private UnavailableException exhausted(TransactionRun run) {
    List<String> read =
        run.reads().unchanged().stream().limit(3).map(one -> KeysText.of(one.keys())).toList();
    return new UnavailableException(
        ErrorCode.REQUEST_TOO_MANY_REQUESTS,
        ("nothing was written: within the timeout of %d ms, other writes came first."
                + " The reads include %s. Read fewer keys, or use withTimeout")
            .formatted(patience.toMillis(), String.join(", ", read)));
  }
}

package io.metastore.core.prefixquota;

import io.metastore.api.error.MetastoreException;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.consensus.Reply;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.QuotaCommand;
import io.metastore.core.message.QuotaCorrections;
import io.metastore.core.message.QuotaRecord;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.quota.Admission;
import io.metastore.core.task.Chore;
import io.metastore.core.task.ScopeTimer;
import io.metastore.core.task.Ticks;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Background count of the quotas whose use is not complete: new ones, and all after a compaction.
 * The leader counts, and so does a member where a request waits for the result. A correction is
 * valid from any member and at any later time, and only the first one for a count has an effect.
 *
 * <p>Thread-safe; {@link #run} belongs to one task.
 */
public final class QuotaRecounter {
  /** Number of quotas in one proposal. */
  private static final int STEP_QUOTAS_MAX = 256;

  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(7);

  private final Supplier<PublishedView> views;
  private final Consensus consensus;
  private final ScopeTimer timer;
  private final Chore chore = new Chore();
  private final Queue<CompletableFuture<Boolean>> waiting = new ConcurrentLinkedQueue<>();

  /**
   * Creates a recounter. It counts only while {@link #run} runs.
   *
   * @param views returns the newest published view, which the recounter closes
   */
  public QuotaRecounter(Supplier<PublishedView> views, Consensus consensus, ScopeTimer timer) {
    this.consensus = consensus;
    this.views = views;
    this.timer = timer;
  }

  /**
   * Asks for the counts that are due. The future never fails.
   *
   * @return true as soon as no count is due, or the log would refuse its result; false after the
   *     wait
   */
  public CompletableFuture<Boolean> whenCounted(Duration waitMax) {
    CompletableFuture<Boolean> counted = new CompletableFuture<>();
    waiting.add(counted);
    var _ = counted.thenRun(() -> waiting.removeIf(CompletableFuture::isDone));
    chore.wake();
    return timer.limit(counted, waitMax, false);
  }

  /**
   * Counts until the thread is interrupted.
   *
   * @param distrusted returns true while this member's store may be wrong
   */
  public void run(BooleanSupplier distrusted) throws InterruptedException {
    chore.repeat(
        0,
        () -> {
          boolean wanted = consensus.status().isLeader() || !waiting.isEmpty();
          boolean more = wanted && !distrusted.getAsBoolean() && step();
          return more ? 0 : Ticks.untilNext(INTERVAL);
        });
  }

  /** Counts some quotas. Returns true if the log has taken the result. */
  private boolean step() throws InterruptedException {
    // Before the view, which must have the commands that these requests have made.
    List<CompletableFuture<Boolean>> asked = List.copyOf(waiting);
    Optional<Proposal> correction;
    try (PublishedView view = views.get()) {
      correction = Admission.allowsContents(view.state()) ? next(view) : Optional.empty();
    }
    if (correction.isEmpty()) {
      asked.forEach(request -> request.complete(true));
      return false;
    }
    try {
      return consensus.log().propose(correction.get(), TIMEOUT).get() instanceof Reply.Done;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof MetastoreException) {
        return false; // there is no quorum at the moment; the next step counts again
      }
      throw new IllegalStateException("the correction of quotas failed", e);
    }
  }

  /** Counts the quotas of a view that have waited longest. Returns nothing if all are complete. */
  public static Optional<Proposal> next(ReadState state) throws InterruptedException {
    List<QuotaRecord> due =
        QuotaRows.read(state.view()).all().stream()
            .filter(quota -> !quota.isComplete(state.compactedRevision()))
            .map(QuotaAccount::record)
            .sorted(Comparator.comparingLong(QuotaRecord::getSerial))
            .limit(STEP_QUOTAS_MAX)
            .toList();
    if (due.isEmpty()) {
      return Optional.empty();
    }
    QuotaCorrections.Builder corrections = QuotaCorrections.newBuilder();
    for (QuotaRecord quota : due) {
      corrections.addCorrections(UseScan.correction(state, quota));
    }
    return Optional.of(
        Proposal.newBuilder().setQuota(QuotaCommand.newBuilder().setCorrect(corrections)).build());
  }
}

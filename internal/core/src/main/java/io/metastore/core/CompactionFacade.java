package io.metastore.core;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.compact.Compactor;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.CompactionResponse;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.RevisionGaps;
import io.metastore.core.mvcc.RevisionJump;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Requests to compact the history. Thread-safe.
 *
 * <p>Scripts keep n revisions by a compaction at the newest one minus n. If that is in a
 * {@linkplain RevisionGaps gap}, the log gets the revision of n writes ago instead. That one is
 * older, so no caller loses more history than it has asked for.
 */
record CompactionFacade(WritePath writes, Compactor compactor, QuotaFacade quotas) {
  /** A physical compaction completes when this member has removed the data. */
  CompletableFuture<CompactionResponse> request(CompactionRequest request, Duration timeout) {
    // A member that is behind the revision may not know its gap yet.
    CompletableFuture<Void> known =
        request.getRevision() > newest()
            ? writes.reads().awaitIndex(/* serializable= */ false, timeout)
            : CompletableFuture.completedFuture(null);
    return known.thenCompose(
        _ -> {
          long mark = mark(request.getRevision());
          CompletableFuture<CompactionResponse> compacted = propose(request, mark, timeout);
          return request.getPhysical()
              ? compacted.thenCompose(done -> compactor.whenPurged(mark).thenApply(_ -> done))
              : compacted;
        });
  }

  private long newest() {
    return writes.reads().views().state().revision();
  }

  private long mark(long revision) {
    try (PublishedView view = writes.reads().views().acquire()) {
      long newest = view.state().revision();
      if (revision > newest && RevisionJump.isAwaited(view.view())) {
        return Long.MAX_VALUE; // It must stay in the future when its own entry causes the jump.
      }
      RevisionGaps gaps = RevisionGaps.of(view.view());
      return revision > view.compactedRevision() && gaps.skip(revision) != revision
          ? gaps.lastWritten(gaps.back(newest, newest - revision))
          : revision;
    }
  }

  private CompletableFuture<CompactionResponse> propose(
      CompactionRequest request, long mark, Duration timeout) {
    CompletableFuture<CompactionResponse> compacted =
        writes.propose(
            () -> {},
            Proposal.newBuilder().setCompaction(request.toBuilder().setRevision(mark)),
            timeout,
            CompactionResponse.Builder.class,
            response -> response.setHeader(writes.complete(response.getHeader())).build());
    if (mark < request.getRevision()) {
      compacted = compacted.exceptionallyCompose(this::nothingToDiscard);
    }
    return quotas.exist()
        ? compacted.thenCompose(response -> quotas.afterCount(response, timeout))
        : compacted;
  }

  /** The caller's revision is above the mark, so a history that is short enough is no error. */
  private CompletableFuture<CompactionResponse> nothingToDiscard(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof MetastoreException refusal && refusal.code() == ErrorCode.COMPACTED) {
      ResponseHeader header = writes.consensus().status().header(newest());
      return CompletableFuture.completedFuture(
          CompactionResponse.newBuilder().setHeader(header).build());
    }
    return CompletableFuture.failedFuture(failure);
  }
}

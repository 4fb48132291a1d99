package io.metastore.core;

import io.metastore.core.compact.Compactor;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.CompactionResponse;
import io.metastore.core.message.Proposal;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Requests to compact the history. Thread-safe. */
record CompactionFacade(WritePath writes, Compactor compactor, QuotaFacade quotas) {
  /** A physical compaction completes when this member has removed the data. */
  CompletableFuture<CompactionResponse> request(CompactionRequest request, Duration timeout) {
    CompletableFuture<CompactionResponse> compacted =
        writes.propose(
            () -> {},
            Proposal.newBuilder().setCompaction(request),
            timeout,
            CompactionResponse.Builder.class,
            response -> response.setHeader(writes.complete(response.getHeader())).build());
    if (quotas.exist()) {
      compacted = compacted.thenCompose(response -> quotas.afterCount(response, timeout));
    }
    return request.getPhysical()
        ? compacted.thenCompose(
            response -> compactor.whenPurged(request.getRevision()).thenApply(purged -> response))
        : compacted;
  }
}

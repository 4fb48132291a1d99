package io.metastore.core;

import io.metastore.core.apply.PublishedViews;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.message.MirrorCommand;
import io.metastore.core.message.MirrorStatus;
import io.metastore.core.message.Proposal;
import io.metastore.core.mirror.MirrorCheck;
import io.metastore.core.mirror.MirrorTable;
import io.metastore.core.mvcc.PublishedView;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Façade for the commands that make this cluster a mirror of another one, and feed it. */
record MirrorFacade(Consensus consensus, WritePath writes, ReadPath reads, PublishedViews views) {
  CompletableFuture<MirrorStatus> request(MirrorCommand command, Duration timeout) {
    if (command.getChangeCase() == MirrorCommand.ChangeCase.CHANGE_NOT_SET) {
      return consensus
          .readBarrier()
          .await(timeout)
          .thenCompose(passed -> reads.runGet(view -> false, this::status));
    }
    return writes.propose(
        () -> MirrorCheck.check(command),
        Proposal.newBuilder().setMirror(command),
        timeout,
        MirrorStatus.Builder.class,
        this::complete);
  }

  private MirrorStatus status() {
    try (PublishedView view = views.acquire()) {
      return complete(MirrorTable.status(view));
    }
  }

  private MirrorStatus complete(MirrorStatus.Builder response) {
    return response.setHeader(writes.complete(response.getHeader())).build();
  }
}

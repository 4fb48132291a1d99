package io.metastore.core.apply;

import io.metastore.core.message.Proposal;
import io.metastore.core.mvcc.MvccWriter;
import io.metastore.core.mvcc.Prefetch;
import io.metastore.core.txn.TxnRecords;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Prefetches the records that the next entries of a drain will read, while the disk is slow (ADR
 * 71). Belongs to the apply thread.
 */
final class DrainPrefetch {
  /** Number of reads after which no further entry is added, so that the caches keep them all. */
  private static final int READS_MAX = 512;

  private final List<ByteBuffer> entries = new ArrayList<>();
  private final LocalProposals local;
  private final MvccWriter writer;

  // Positions in the entries.
  private int running = -1;
  private int firstUnfetched;

  DrainPrefetch(List<Commit> commits, LocalProposals local, MvccWriter writer) {
    commits.forEach(commit -> entries.addAll(commit.entries()));
    this.local = local;
    this.writer = writer;
  }

  /** Moves on to the drain's next entry. */
  void nextEntry() {
    running++;
  }

  /** Called before each proposal, because the disk may turn out to be slow within an entry. */
  void fetch() {
    if (firstUnfetched <= running) {
      writer.prefetch(this::addEntries);
    }
  }

  private void addEntries(Prefetch records) {
    firstUnfetched = running;
    while (firstUnfetched < entries.size() && records.size() < READS_MAX) {
      ByteBuffer entry = entries.get(firstUnfetched++);
      Optional<List<Proposal>> own = local.find(EntryCodec.header(entry));
      own.orElseGet(() -> EntryCodec.proposals(entry))
          .forEach(proposal -> add(proposal, own.isPresent(), records));
    }
  }

  private static void add(Proposal proposal, boolean replyExpected, Prefetch records) {
    switch (proposal.getRequestCase()) {
      case PUT -> TxnRecords.add(proposal.getPut(), replyExpected, records);
      case DELETE_RANGE -> TxnRecords.add(proposal.getDeleteRange(), replyExpected, records);
      case TXN -> TxnRecords.add(proposal.getTxn(), replyExpected, records);
      case LEASE_GRANT -> records.addLease(proposal.getLeaseGrant().getID());
      case LEASE_REVOKE -> records.addLeaseWithKeys(proposal.getLeaseRevoke().getID());
      case LEASE_CHECKPOINT ->
          proposal
              .getLeaseCheckpoint()
              .getCheckpointsList()
              .forEach(lease -> records.addLease(lease.getID()));
      default -> {}
    }
  }
}

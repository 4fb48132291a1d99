package io.metastore.core;

import io.metastore.api.error.MetastoreException;
import io.metastore.core.apply.LogCommand;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.auth.Identity;
import io.metastore.core.auth.Permissions;
import io.metastore.core.auth.ProposalCheck;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RequestOp;
import io.metastore.core.mvcc.KeyQuotas;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.prefixquota.QuotaLedger;
import io.metastore.core.txn.Txns;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps a command out of the log, and so out of the archive, if apply would refuse it.
 *
 * <p><b>A refusal is what apply would have answered at some moment of the call.</b> This member may
 * be behind, so it refuses only on a view behind the read barrier. A command that passes is checked
 * again by apply.
 *
 * <pre>
 *   in doubt, by what is in memory? ──▶ refused on the newest view? ──▶ and behind the barrier?
 * </pre>
 *
 * <p>Restrictions, permissions for keys, and the use of quotas are in memory. The other causes need
 * reads of the store, which only a large command pays for. A small one takes no more of the log
 * than a delete of nothing, which its caller may repeat too.
 *
 * <p>Thread-safe; no method blocks.
 */
record Precheck(ReadPath reads, Proposal proposal) {
  private static final int LARGE_BYTES = 1 << 10;

  /** Returns true if the command needs {@link #run}. Reads nothing from the engine. */
  boolean isInDoubt(long cost) {
    PublishedViews views = reads.views();
    try {
      LogCommand.checkRestrictions(views.state().alarms(), proposal);
      if (reads.caller().isChecked()) {
        ProposalCheck.checkWithoutLeases(permissions(), proposal);
      }
    } catch (MetastoreException e) {
      return true;
    }
    boolean large = proposal.getSerializedSize() >= LARGE_BYTES;
    if (!large && views.quotas().isEmpty()) {
      return false;
    }
    List<RequestOp> operations =
        proposal.hasPut()
            ? List.of(RequestOp.newBuilder().setRequestPut(proposal.getPut()).build())
            : Txns.allOperations(proposal.getTxn());
    return views.quotas().mayRefuse(operations, cost)
        || (large && (proposal.hasAuth() || operations.stream().anyMatch(Txns::mayBeRefused)));
  }

  /** Fails with the refusal of apply, or with the failure of the barrier or of a queue. */
  CompletableFuture<Boolean> run(Duration timeout) {
    List<RangeRequest> compared = Txns.allCompared(proposal.getTxn());
    return reads
        .runReads(compared, () -> check(/* exact= */ false))
        .exceptionallyCompose(
            suspected ->
                reads
                    .consensus()
                    .readBarrier()
                    .await(timeout)
                    // The thread that passes the barrier serves the reads of all clients.
                    .thenCompose(
                        passed ->
                            reads.runScan(
                                probe -> probe.fits(compared), () -> check(/* exact= */ true))));
  }

  /** The quotas in memory are cheap to ask, but may be ahead of the view. */
  private boolean check(boolean exact) {
    try (PublishedView view = reads.views().acquire()) {
      LogCommand.checkRestrictions(view.state().alarms(), proposal);
      ProposalCheck.check(permissions(), proposal, view.view());
      KeyQuotas quotas = exact ? new QuotaLedger(view.view()) : reads.views().quotas();
      LogCommand.checkContents(proposal, view, quotas, reads.views().auth());
      return true;
    }
  }

  /** Apply does not know the password with which the caller of a stream has logged in. */
  private Permissions permissions() {
    Identity caller = reads.caller().identity();
    return Permissions.of(
        reads.views().auth(), new Identity(caller.user(), caller.revision(), caller.client()));
  }
}

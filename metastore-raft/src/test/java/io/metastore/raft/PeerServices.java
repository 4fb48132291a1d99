package io.metastore.raft;

import io.metastore.core.apply.StateMachine;
import io.metastore.core.lease.LeaseRenewer;
import io.metastore.raft.divergence.DivergenceCheck;
import io.metastore.raft.divergence.TableHashes;
import io.metastore.raft.divergence.WholeHashes;
import io.metastore.raft.membership.Membership;
import io.metastore.raft.snapshot.StoreSnapshots;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Access to the server side of requests between members, for the simulation. */
public final class PeerServices {
  private PeerServices() {}

  /** Returns a function from encoded requests to their encoded answers. */
  public static Function<byte[], CompletableFuture<byte[]>> of(
      LeaseRenewer leases, Membership membership, StoreSnapshots snapshots, StateMachine store) {
    WholeHashes hashes = new WholeHashes(revision -> new CompletableFuture<>());
    TableHashes tables = new TableHashes(store, store.digests(), System::nanoTime);
    DivergenceCheck.Peers silent = (member, request, timeout) -> new CompletableFuture<>();
    var check = new DivergenceCheck(0, store.digests(), hashes, tables, silent, false);
    return new PeerService(
            leases,
            membership,
            snapshots,
            store,
            new PeerService.Checks(
                check,
                disk -> new CompletableFuture<>(),
                caller -> {
                  throw new IllegalStateException("the simulation has no users");
                }),
            OwnReport.empty())
        ::handle;
  }
}

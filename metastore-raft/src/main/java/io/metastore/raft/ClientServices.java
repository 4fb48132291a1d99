package io.metastore.raft;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryShare;
import io.metastore.core.AuthFacade;
import io.metastore.core.ReplicatedStore;
import io.metastore.core.apply.ApplyListeners;
import io.metastore.core.apply.PublicationListener;
import io.metastore.core.apply.PublishedStore;
import io.metastore.core.auth.token.TokenTable;
import io.metastore.core.consensus.Consensus;
import io.metastore.core.fair.SlowReaders;
import io.metastore.core.lease.DecisionReview;
import io.metastore.core.lease.LeaseExpirer;
import io.metastore.core.lease.LeaseRenewer;
import io.metastore.core.task.Chore;
import io.metastore.core.task.ScopeTimer;
import io.metastore.core.task.TaskScope;
import io.metastore.core.watch.WatchHub;
import io.metastore.core.watch.WatchHubOptions;
import io.metastore.raft.lifecycle.Readiness;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.TuningOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Services of a member for its clients: keys, watches, leases and authentication. Thread-safe. */
final class ClientServices {
  private static final Duration LEASE_CHECKPOINT_INTERVAL = Duration.ofMinutes(5);

  /** Clients accept messages that are this much longer than the largest request, as in etcd. */
  private static final int RECEIVE_OVERHEAD_BYTES = 512 * 1024;

  private final Readers readers;
  private final WatchHub watches;
  private final LeaseExpirer leaseExpirer;
  private final TokenTable tokens;
  private final ReplicatedStore store;
  private final AuthFacade auth;

  ClientServices(
      NodeOptions options,
      MemoryBudget memory,
      PublishedStore views,
      Readers readers,
      Replication replication,
      ReplicatedStore.Maintenance maintenance,
      ScopeTimer timer) {
    this.readers = readers;
    TuningOptions tuning = options.tuning();
    Consensus consensus = replication.consensus();
    watches =
        WatchHub.open(
            views,
            revision -> consensus.status().header(revision),
            WatchHubOptions.of(
                tuning.watchProgressInterval(),
                tuning.limits().requestBytesMax() + RECEIVE_OVERHEAD_BYTES),
            memory);
    leaseExpirer =
        new LeaseExpirer(
            consensus,
            views::acquire,
            tuning.electionTimeout(),
            tuning.leaseCheckpoints() ? LEASE_CHECKPOINT_INTERVAL : Duration.ZERO,
            System::nanoTime,
            options.metrics());
    replication.proposer().reviewWith(new DecisionReview(leaseExpirer));
    Readiness readiness = replication.readiness();
    tokens =
        new TokenTable(
            tuning.tokenTtl(),
            MemoryBudget.ofHeap().bytes(),
            System::nanoTime,
            () -> readiness.state().entryAgeNanos());
    var leases =
        new LeaseRenewer(consensus, leaseExpirer, replication.peers(), timer, options.metrics());
    var settings =
        new ReplicatedStore.Settings(
            LeaseExpirer.ttlSecondsMin(tuning.electionTimeout()),
            tuning.limits().requestBytesMax(),
            tuning.limits().txnOpsMax(),
            options.serverVersion(),
            memory.bytes(MemoryShare.REPLY),
            tuning.limits().keyBytesMax());
    store =
        new ReplicatedStore(
            new ReplicatedStore.Parts(
                views, consensus, watches, leases, readers.scans, maintenance, settings),
            readers.replies,
            () -> readiness.state().isLagging());
    auth = new AuthFacade(views, consensus, store, tokens);
  }

  /**
   * Returns the listeners of the state machine.
   *
   * @param earlier get each published view before the watches
   * @param clusterChanged called when the members or the cluster version may have changed
   */
  ApplyListeners listeners(List<PublicationListener> earlier, Runnable clusterChanged) {
    var published = new ArrayList<>(earlier);
    published.add(watches);
    published.add(auth);
    return new ApplyListeners(published, leaseExpirer::applied, tokens::applied, clusterChanged);
  }

  /** Forks the tasks. The log must be running. */
  void start(TaskScope scope) {
    scope.forkRetrying("replies", Chore.atTicks(SlowReaders.CHECK_INTERVAL, readers.replies::tick));
    watches.start(scope);
    // A platform thread: at the start of a leadership it reads all leases from the engine.
    scope.forkPlatformRetrying("lease-expirer", leaseExpirer::run);
  }

  Readers readers() {
    return readers;
  }

  WatchHub watches() {
    return watches;
  }

  LeaseExpirer leaseExpirer() {
    return leaseExpirer;
  }

  ReplicatedStore store() {
    return store;
  }

  AuthFacade auth() {
    return auth;
  }
}

package io.metastore.raft;

import io.metastore.core.quota.Quota;
import io.metastore.raft.options.ClusterOptions;
import io.metastore.raft.options.DivergenceOptions;
import io.metastore.raft.options.MaintenanceOptions;
import io.metastore.raft.options.TuningOptions;
import java.time.Duration;

/** Options of a node that differ from the defaults, or from other options, in a few values. */
public final class OptionVariants {
  /** No automatic compaction, and no quota. */
  public static final MaintenanceOptions NO_MAINTENANCE =
      new MaintenanceOptions(Duration.ZERO, 0, Quota.UNLIMITED, false, DivergenceOptions.DEFAULT);

  private OptionVariants() {}

  /** Returns the defaults with another heartbeat interval and election timeout. */
  public static TuningOptions elections(Duration heartbeat, Duration election) {
    TuningOptions old = TuningOptions.DEFAULTS;
    return new TuningOptions(
        heartbeat,
        election,
        old.watchProgressInterval(),
        old.leaseCheckpoints(),
        old.tokenTtl(),
        old.limits(),
        old.memoryBytes());
  }

  /** Returns the same options with another time limit for requests. */
  public static TuningOptions requestTimeout(TuningOptions old, Duration timeout) {
    TuningOptions.Limits limits = old.limits();
    return new TuningOptions(
        old.heartbeatInterval(),
        old.electionTimeout(),
        old.watchProgressInterval(),
        old.leaseCheckpoints(),
        old.tokenTtl(),
        new TuningOptions.Limits(
            limits.proposalQueueMax(),
            limits.requestBytesMax(),
            limits.txnOpsMax(),
            limits.keyBytesMax(),
            timeout),
        old.memoryBytes());
  }

  /** Returns the same options with another search for wrong stores, at an interval. */
  public static MaintenanceOptions comparing(
      MaintenanceOptions old, DivergenceOptions search, Duration interval) {
    return new MaintenanceOptions(
        old.compactionPeriod(),
        old.compactionRevisions(),
        old.quotaBytes(),
        old.disarmNoSpace(),
        new DivergenceOptions(
            interval,
            search.rebuild(),
            search.wholeInterval(),
            search.afterCompaction(),
            search.atStart()));
  }

  /** Returns the same options for the last member of a cluster, which founds a new one. */
  public static ClusterOptions forcingNew(ClusterOptions old, boolean keepsRevision) {
    return new ClusterOptions(
        old.initialCluster(),
        old.token(),
        old.entry(),
        new ClusterOptions.Recovery(true, keepsRevision),
        old.preVote(),
        old.strictReconfiguration(),
        old.learnersMax());
  }
}

package io.metastore.protocol;

import io.metastore.core.message.CallerReport;
import io.metastore.core.message.ClusterReport;
import io.metastore.core.message.HashKVRequest;
import io.metastore.core.message.HashKVResponse;
import io.metastore.core.message.MirrorCommand;
import io.metastore.core.message.MirrorStatus;
import io.metastore.core.message.OverviewRequest;
import io.metastore.core.message.TrafficReport;

/**
 * Calls that only commands make. A class of their own keeps their messages out of the client's jar.
 */
public final class ToolCalls {
  /** Returns the hash of the history up to a revision. */
  public static final Call<HashKVRequest, HashKVResponse> HASH_KV =
      Call.idempotent("Maintenance/HashKV", HashKVResponse.getDefaultInstance());

  /** Changes a mirror, and returns its state. */
  public static final Call<MirrorCommand, MirrorStatus> MIRROR_CHANGE =
      Call.own("Mirror/Change", MirrorStatus.getDefaultInstance());

  /** Returns who causes the load. */
  public static final Call<OverviewRequest, TrafficReport> TRAFFIC =
      Call.own("Overview/Traffic", TrafficReport.getDefaultInstance());

  /** Returns what the members know of themselves. */
  public static final Call<OverviewRequest, ClusterReport> CLUSTER =
      Call.own("Overview/Cluster", ClusterReport.getDefaultInstance());

  /** Returns the caller and its permissions. */
  public static final Call<OverviewRequest, CallerReport> CALLER =
      Call.own("Overview/Caller", CallerReport.getDefaultInstance());

  private ToolCalls() {}
}

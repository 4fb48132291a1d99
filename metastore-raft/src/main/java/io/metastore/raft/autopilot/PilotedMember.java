package io.metastore.raft.autopilot;

import io.metastore.core.apply.PublishedViews;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.raft.membership.ClusterLog;
import io.metastore.raft.membership.Membership;
import io.metastore.raft.options.ClusterEntry;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.peer.PeerClient;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Parts of a running member that automatic membership uses. Thread-safe.
 *
 * @param fit returns true while the member keeps up with its leader, and its disks and store work
 */
public record PilotedMember(
    NodeOptions options,
    Membership membership,
    ClusterLog log,
    Supplier<ConsensusStatus> status,
    PeerClient peers,
    BooleanSupplier fit,
    PublishedViews views) {
  /** Outside the log's configuration a member begins no election, so it never forgets a leader. */
  boolean hasLeader() {
    return status.get().hasLeader() && log.isMember() && !log.isBeingRemoved();
  }

  /** Returns true for a member with a fixed list; see {@link WayBack}. */
  boolean returnsToList() {
    return options.cluster().entry().may(ClusterEntry.Right.PROMOTE_ITSELF);
  }

  String name() {
    return options.member().name();
  }
}

package io.metastore.raft.ratis.snapshot;

import io.metastore.raft.ratis.peer.RatisIds;
import io.metastore.raft.transport.PeerAddress;
import java.io.IOException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.PrivateAccess;
import org.apache.ratis.server.impl.SnapshotInstallationHandler;
import org.jspecify.annotations.Nullable;

/**
 * Replacement of a wrong store by a snapshot of the leader's. The log installs the snapshot, as it
 * does for a member that is far behind. A platform thread takes the steps, because they wait for
 * the monitor of Ratis' server.
 */
public final class StoreRebuild {
  private final SnapshotInstallationHandler installations;

  private StoreRebuild(SnapshotInstallationHandler installations) {
    this.installations = installations;
  }

  /** Begins a rebuild. The wrong store gets no further command. */
  public static StoreRebuild begin(RaftServer.Division division) {
    SnapshotInstallationHandler installations = PrivateAccess.installations(division);
    installations.holdStateMachine();
    return new StoreRebuild(installations);
  }

  /**
   * Takes the next step, if one is due.
   *
   * @param leader null if no other member is known to lead
   * @return true if readers see the new store
   */
  public boolean step(@Nullable PeerAddress leader) throws IOException {
    return installations.rebuild(
        leader == null ? null : RatisIds.raftPeer(leader.member(), leader.address(), false));
  }
}

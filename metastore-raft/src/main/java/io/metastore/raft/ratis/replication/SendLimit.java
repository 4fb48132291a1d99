package io.metastore.raft.ratis.replication;

import java.util.Comparator;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Last entry that a follower may get while the members change. Thread-safe.
 *
 * <p>In Ratis a member is no candidate once its log has the change that removes it. If it then had
 * the longest log, it would refuse its vote, or be the floor of a member that has lost its data,
 * and of two voters none would be elected. So it gets only what is on the disks of a majority of
 * the voters that stay. The others get only what is on the leader's disk.
 *
 * @param sender sender to the follower
 * @param followers has the senders to all followers
 */
record SendLimit(LogAppender sender, EntrySenders followers) {
  /** Returns the last index to send, for entries that were read before this call. */
  long lastOf(List<LogEntryProto> entries) {
    RaftConfiguration now = sender.getServer().getRaftConf();
    for (LogEntryProto entry : entries) {
      // Ratis appends the entry of a configuration before it uses the configuration.
      if (entry.getIndex() > now.getLogEntryIndex()
          && entry.getConfigurationEntry().getOldPeersCount() > 0) {
        return entry.getIndex() - 1;
      }
    }
    long limit =
        now.getPreviousPeers().isEmpty() ? Long.MAX_VALUE : sender.getRaftLog().getFlushIndex();
    return isLeaving(now) ? Math.min(limit, onMajority(now)) : limit;
  }

  private boolean isLeaving(RaftConfiguration now) {
    return !has(now, RaftPeerRole.FOLLOWER) && !has(now, RaftPeerRole.LISTENER);
  }

  private boolean has(RaftConfiguration now, RaftPeerRole role) {
    for (RaftPeer peer : now.getCurrentPeers(role)) {
      if (peer.getId().equals(sender.getFollowerId())) {
        return true;
      }
    }
    return false;
  }

  private long onMajority(RaftConfiguration now) {
    List<Long> ends =
        now.getCurrentPeers().stream()
            .map(voter -> onDiskOf(voter.getId()))
            .sorted(Comparator.reverseOrder())
            .toList();
    return ends.get(ends.size() / 2);
  }

  private long onDiskOf(RaftPeerId voter) {
    return voter.equals(sender.getServer().getId())
        ? sender.getRaftLog().getFlushIndex()
        : followers
            .to(voter)
            .map(other -> other.getFollower().getMatchIndex())
            .orElse(RaftLog.INVALID_LOG_INDEX);
  }
}

package io.metastore.raft.ratis.peer;

import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.ratis.file.LogFiles;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Conversion between our ids and Ratis' ids. A member's peer id is its id as etcdctl writes it, and
 * the cluster's group id ends in the cluster's id.
 */
public final class RatisIds {
  private RatisIds() {}

  public static RaftPeerId peer(long memberId) {
    return RaftPeerId.valueOf(MemberIds.hex(memberId));
  }

  /** Returns the member with a peer id. */
  public static long member(RaftPeerId peer) {
    return Long.parseUnsignedLong(peer.toString(), 16);
  }

  public static long member(RaftPeerProto peer) {
    return member(peer.getId());
  }

  /** Returns the member with a peer id as it stands in a message. */
  public static long member(ByteString peer) {
    return Long.parseUnsignedLong(peer.toStringUtf8(), 16);
  }

  public static RaftGroupId group(long clusterId) {
    return RaftGroupId.valueOf(LogFiles.groupId(clusterId));
  }

  /**
   * Returns a member as Ratis' peer.
   *
   * @param address host and port
   */
  public static RaftPeer raftPeer(long memberId, String address, boolean learner) {
    return RaftPeer.newBuilder()
        .setId(peer(memberId))
        .setAddress(address)
        .setStartupRole(learner ? RaftPeerRole.LISTENER : RaftPeerRole.FOLLOWER)
        .build();
  }
}

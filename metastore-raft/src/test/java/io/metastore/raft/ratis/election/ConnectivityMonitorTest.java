package io.metastore.raft.ratis.election;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.Nodes;
import io.metastore.raft.ratis.LoneFollower;
import io.metastore.raft.ratis.peer.RatisIds;
import io.metastore.raft.ratis.rpc.PeerServer;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members that cannot be called, or that no leader calls. */
class ConnectivityMonitorTest {
  @TempDir private Path temp;

  @Test
  void aNewVoterWithoutItsVoteCannotLearnOfItsRemovalInAnElection() throws Exception {
    try (LoneFollower member = new LoneFollower(temp, false, true)) {
      PeerServer peers = (PeerServer) member.division().getRaftServer().getServerRpc();
      assertTrue(peers.connectivity().asksForVotes(member.division()));

      var self = RatisIds.raftPeer(LoneFollower.SELF, "127.0.0.1:1", true);
      var added = member.configuration(1, 0, 2, 3).toBuilder();
      added.getConfigurationEntryBuilder().addListeners(self.getRaftPeerProto());
      Nodes.get(member.append(LoneFollower.entries(2, 1, added.build())));
      assertFalse(peers.connectivity().asksForVotes(member.division()));
    }
  }

  @Test
  void aMemberThatCannotBeCalledDoesNotStandAgainstItsSuccessor() throws Exception {
    try (LoneFollower member = new LoneFollower(temp, false, true)) {
      PeerServer peers = (PeerServer) member.division().getRaftServer().getServerRpc();
      AppendEntriesReplyProto.Builder reply = AppendEntriesReplyProto.newBuilder();
      peers.connectivity().answered(reply.build());
      assertTrue(peers.mayCampaign());

      peers.connectivity().answered(reply.setUnknownFields(ConnectivityMonitor.ONE_WAY).build());
      assertFalse(peers.mayCampaign());
    }
  }
}

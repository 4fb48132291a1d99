package io.metastore.raft.ratis;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A former leader whose followers could not connect to it. */
class LeaderContactTest {
  @TempDir private Path temp;

  @Test
  void aMemberThatCannotBeCalledDoesNotStandAgainstItsSuccessor() throws Exception {
    try (LoneFollower member = new LoneFollower(temp, false, true)) {
      PeerServer peers = (PeerServer) member.division().getRaftServer().getServerRpc();
      AppendEntriesReplyProto.Builder reply = AppendEntriesReplyProto.newBuilder();
      peers.requests().contact().answered(reply.build());
      assertTrue(peers.mayCampaign());

      peers.requests().contact().answered(reply.setUnknownFields(LeaderContact.ONE_WAY).build());
      assertFalse(peers.mayCampaign());
    }
  }
}

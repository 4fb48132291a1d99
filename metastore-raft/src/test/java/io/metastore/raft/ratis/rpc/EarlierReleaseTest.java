package io.metastore.raft.ratis.rpc;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.message.PeerResponse;
import io.metastore.raft.ratis.LoneFollower;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerListener;
import io.metastore.raft.transport.RequestKind;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Admission of a new directory by a member whose release has no introductions. */
class EarlierReleaseTest {
  @TempDir private Path temp;

  /** Answers as such a member does while its log is blank. */
  private static CompletableFuture<byte[]> answer(Greeting from, RequestKind kind, byte[] body)
      throws IOException {
    return CompletableFuture.completedFuture(
        switch (kind) {
          case QUESTION ->
              PeerResponse.newBuilder()
                  .setError(ErrorCode.NOT_CAPABLE.name())
                  .build()
                  .toByteArray();
          case VOTE -> RequestVoteReplyProto.getDefaultInstance().toByteArray();
          default -> throw new IOException("this member does not lead");
        });
  }

  @Test
  @SuppressWarnings("try") // The port is only kept open.
  void aFounderFoundsTheClusterWithIt() throws Exception {
    LocalPeer earlier = LocalPeer.unsecured(LoneFollower.greeting(2));
    try (LoneFollower member = new LoneFollower(temp, false, false);
        PeerListener port =
            PeerListener.open(
                "earlier", List.of(member.others()), earlier, EarlierReleaseTest::answer)) {
      PeerServer peers = (PeerServer) member.division().getRaftServer().getServerRpc();
      Await.until("it is admitted", peers.settings().member().incarnation()::isAdmitted);
    }
  }
}

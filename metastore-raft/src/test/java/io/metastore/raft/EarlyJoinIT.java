package io.metastore.raft;

import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerListener;
import io.metastore.raft.transport.RequestHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member that may found or join, and asks a founder that cannot add members yet. */
class EarlyJoinIT {
  @Test
  @SuppressWarnings("try") // The port is only kept open.
  void itAsksAgainInsteadOfFoundingAnotherCluster(@TempDir Path temp) throws Exception {
    AtomicBoolean asked = new AtomicBoolean();
    RequestHandler founder =
        (from, kind, body) -> {
          PeerResponse.Builder answer = PeerResponse.newBuilder();
          if (PeerRequest.parseFrom(body).hasMembers()) {
            answer.addMembersBuilder().setID(1);
          } else if (asked.getAndSet(true)) {
            answer.setRefusal("the second answer");
          } else {
            answer.setObstacle("it is in no running cluster yet").setPartial(true);
          }
          return CompletableFuture.completedFuture(answer.build().toByteArray());
        };
    try (EmbeddedMembers members = new EmbeddedMembers(temp, "http");
        PeerListener port =
            PeerListener.open(
                "a",
                List.of(
                    new InetSocketAddress(
                        InetAddress.getLoopbackAddress(), members.url("a").getPort())),
                LocalPeer.unsecured(new Greeting(7, 1)),
                founder)) {
      members.assertRefused("the second answer", members.ofThree("b"));
    }
  }
}

package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.Administration;
import io.metastore.core.message.Enrolment;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.raft.join.ClusterProbe;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerListener;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Instance that misses the answer to its enrolment, and is removed before it asks again. */
@Tag("faults")
final class LateInstanceIT {
  private static final long ID = 77;

  private final int port = FreePorts.next();

  @Test
  @SuppressWarnings("try") // The port is only kept open.
  void itMayStartAndSoLearnsOfItsRemoval(@TempDir Path temp) throws Exception {
    try (Instances all = new Instances(temp);
        PeerListener listener =
            PeerListener.open(
                "late",
                List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)),
                LocalPeer.unsecured(new Greeting(0, ID)),
                (from, kind, body) -> {
                  throw new IOException("it is in no cluster yet");
                })) {
      Administration admin =
          all.open("a", all.settings.withFounders(1).withReplaceAfter(Duration.ofMinutes(1)))
              .admin();
      Await.until("a place", () -> isAccepted(all));
      admin.removeMember(ID);
      Await.until("the same answer", () -> isAccepted(all));
      assertEquals(1, admin.members().size());
    }
  }

  private boolean isAccepted(Instances all) {
    Enrolment.Builder node =
        Enrolment.newBuilder()
            .setInstance(true)
            .setName("late")
            .setToken(all.settings.token())
            .setListener(ID)
            .addPeerUrls("http://127.0.0.1:" + port);
    LocalPeer own = LocalPeer.unsecured(new Greeting(all.node("a").consensus().clusterId(), ID));
    try {
      PeerResponse answer =
          new ClusterProbe(own)
              .send(
                  all.settings.addresses().getFirst(),
                  PeerRequest.newBuilder().setEnrol(node),
                  Nodes.TIMEOUT);
      return answer.getMembersCount() > 0;
    } catch (IOException e) {
      return false;
    }
  }
}

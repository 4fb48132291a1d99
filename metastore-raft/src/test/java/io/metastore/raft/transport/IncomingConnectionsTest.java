package io.metastore.raft.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.options.DescriptorShares;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The limit of the connections to the peer port. */
final class IncomingConnectionsTest {
  private static final long CLUSTER = 7;
  private static final InetSocketAddress ADDRESS =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

  private final IncomingConnections connections =
      new IncomingConnections(
          LocalPeer.unsecured(new Greeting(CLUSTER, 1)),
          (from, kind, body) -> CompletableFuture.completedFuture(body));

  @Test
  void everyMemberOfALargeClusterHasRoomForItsLanesAndAProbe() throws ProtocolException {
    for (long member = 2; member <= 107; member++) {
      for (int i = 0; i <= Lane.values().length; i++) {
        assertTrue(connect(member), "member " + member + " is refused");
      }
    }
  }

  @Test
  void oneMemberCannotTakeMoreThanTheLimit() throws ProtocolException {
    int admitted = 0;
    for (int i = 0; i < 2 * DescriptorShares.PEERS; i++) {
      admitted += connect(2) ? 1 : 0;
    }
    assertEquals(DescriptorShares.PEERS, admitted);
  }

  private boolean connect(long member) throws ProtocolException {
    Optional<IncomingConnection> admitted = connections.admit(ADDRESS, ADDRESS, () -> {});
    if (admitted.isPresent()) {
      admitted.get().greeted(new Greeting(CLUSTER, member));
    }
    return admitted.isPresent();
  }
}

package io.metastore.raft.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.raft.Nodes;
import io.metastore.raft.options.ClusterEntry;
import io.metastore.raft.options.ClusterOptions;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerListener;
import io.metastore.testkit.network.FreePorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClusterDiscoveryTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"REPLICA,false", "JOIN,false", "FOUND_OR_JOIN,false", "FOUND_OR_JOIN,true"})
  void anAddressThatAnswersLikeThePreviousReleaseGetsNoToken(ClusterEntry way, boolean founder)
      throws Exception {
    int port = FreePorts.next();
    NodeOptions base = Nodes.options(folder, "memory");
    Map<String, List<URI>> listed =
        Map.of(
            "n1", base.member().advertisePeerUrls(),
            "n2", List.of(URI.create("http://127.0.0.1:" + port)));
    var discovery =
        new ClusterDiscovery(
            new NodeOptions(
                base.member(),
                base.engine(),
                ClusterOptions.ofNew(listed, "secret").withEntry(way),
                base.tuning(),
                base.maintenance(),
                "3.6.0",
                base.metrics()),
            new ClusterProbe(LocalPeer.unsecured(Greeting.STRANGER)));
    List<String> tokens = new CopyOnWriteArrayList<>();
    var refusal = PeerResponse.newBuilder().setRefusal("it has another cluster token").build();

    try (var _ =
        PeerListener.open(
            "test",
            List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)),
            LocalPeer.unsecured(new Greeting(founder ? discovery.founder().clusterId() : 7, 1)),
            (_, _, question) -> {
              tokens.add(PeerRequest.parseFrom(question).getEnrol().getToken());
              return CompletableFuture.completedFuture(refusal.toByteArray());
            })) {
      ClusterDiscovery.Round round = discovery.requestJoin();

      assertFalse(tokens.isEmpty() || tokens.contains("secret"), tokens::toString);
      assertFalse(round.refused());
      assertEquals(!founder, round.postponed());
      assertTrue(round.reason().contains("first upgrade a voter"), round.reason());
    }
  }
}

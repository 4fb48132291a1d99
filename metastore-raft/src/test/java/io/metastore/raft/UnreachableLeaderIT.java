package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.testkit.network.Link;
import io.metastore.testkit.network.LinkFault;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader whose own connections work, while the packets to its peer port are lost. */
class UnreachableLeaderIT {
  private static final List<String> NAMES = List.of("n1", "n2", "n3");

  /** Less than the timeout of a request to the leader, at which a connection would end. */
  private static final Duration SOON = Duration.ofSeconds(5);

  private final Map<String, Link> proxies = new HashMap<>();

  @AfterEach
  void close() {
    proxies.values().forEach(Link::close);
  }

  @Test
  void itIsReplacedBeforeARequestTimesOut(@TempDir Path temp) throws Exception {
    try (TestCluster cluster = TestCluster.behindProxies(temp, NAMES, Duration.ofMillis(80))) {
      InetAddress host = InetAddress.getLoopbackAddress();
      for (String name : NAMES) {
        proxies.put(
            name,
            Link.open(
                new InetSocketAddress(host, cluster.peerUrl(name).getPort()),
                new InetSocketAddress(host, cluster.listenPort(name))));
        cluster.start(name);
      }
      cluster.awaitPublished();
      // A pause of the machine may spoil an attempt.
      for (int attempt = 1; outage(cluster).compareTo(SOON) > 0; attempt++) {
        assertTrue(attempt < 4, "the followers wait for too long each time");
      }
    }
  }

  private Duration outage(TestCluster cluster) throws Exception {
    cluster.awaitReady();
    String leader = cluster.leader();
    Link port = Objects.requireNonNull(proxies.get(leader));
    long begun = System.nanoTime();
    port.setFault(new LinkFault.Silence());
    Nodes.put(cluster.node(cluster.other(leader)), "k", "v");
    port.setFault(new LinkFault.None());
    return Duration.ofNanos(System.nanoTime() - begun);
  }
}

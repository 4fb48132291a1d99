package io.metastore.transport.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Bootstrap;
import io.metastore.api.ClusterMember;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.error.RefusedException;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members in this JVM, with the transport that their options name. */
@Timeout(120)
final class EmbeddedGrpcIT {
  private final Map<String, URI> cluster = Map.of("a", url(), "b", url());

  private static URI url() {
    return URI.create("http://127.0.0.1:" + FreePorts.next());
  }

  private static Metastore open(String name, Map<String, URI> members, String transport) {
    return Metastore.inMemory().asMember(name, members, "test").withPeerTransport(transport).open();
  }

  @Test
  void eachMemberReadsTheWriteOfTheOther() {
    try (Metastore a = open("a", cluster, "grpc");
        Metastore b = open("b", cluster, "grpc")) {
      Await.answer("a put through a", () -> a.put("of a", "1"));
      Await.answer("a put through b", () -> b.put("of b", "2"));
      assertEquals("1", Await.answer("a get", () -> b.get("of a")).orElseThrow().valueText());
      assertEquals("2", Await.answer("a get", () -> a.get("of b")).orElseThrow().valueText());
      assertTrue(
          Thread.getAllStackTraces().keySet().stream()
              .anyMatch(thread -> thread.getName().startsWith("a/grpc")));
    }
  }

  @Test
  void anUnknownTransportIsRefusedWithTheInstalledOnes() {
    assertEquals(
        "peer-transport=quic: there is no such transport; installed: builtin, grpc",
        assertThrows(RefusedException.class, () -> open("a", cluster, "quic")).getMessage());
  }

  @Test
  void aMemberAtAUnixSocketIsRefused() {
    Map<String, URI> members = Map.of("a", url(), "b", URI.create("unix:///nowhere/b.sock"));
    assertEquals(
        "peer-transport=grpc: cannot use Unix sockets, and member b has only"
            + " [unix:///nowhere/b.sock]; use hosts and ports, or the transport builtin",
        assertThrows(RefusedException.class, () -> open("a", members, "grpc")).getMessage());
  }

  @Test
  void aReplicaIsALocalCopy() {
    URI first = url();
    EmbeddedSetup replica =
        Metastore.inMemory()
            .asMember("r", Map.of("r", url()), "test")
            .withBootstrap(Bootstrap.Join.asReplica(List.of(first)))
            .withPeerTransport("grpc");
    try (Metastore a = open("a", Map.of("a", first), "grpc")) {
      Await.answer("a put through a", () -> a.put("of a", "1"));
      try (Metastore r = replica.open()) {
        assertEquals("1", Await.answer("a get", () -> r.get("of a")).orElseThrow().valueText());
        Await.answer("a put through r", () -> r.put("of r", "2"));
        assertEquals(
            List.of("r"),
            Await.answer("the members", a.admin()::members).stream()
                .filter(ClusterMember::replica)
                .map(ClusterMember::name)
                .toList());
      }
    }
  }

  @Test
  void aMemberJoinsAndBecomesAVoter(@TempDir Path folder) {
    URI first = url();
    EmbeddedSetup joiner =
        Metastore.inMemory().asMember("b", url(), "test").joining(first).withPeerTransport("grpc");
    try (Metastore a = open("a", Map.of("a", first), "grpc")) {
      Await.answer("a put through a", () -> a.put("of a", "1"));
      try (Metastore b = joiner.withDirectory(folder).open()) {
        Await.until("b votes", () -> !Await.answer("a status", b::status).member().learner());
        assertEquals("1", Await.answer("a get", () -> b.get("of a")).orElseThrow().valueText());
        Await.answer("a put through b", () -> b.put("of b", "2"));
        assertEquals(2, Await.answer("the members", a.admin()::members).size());
      }
    }
  }
}

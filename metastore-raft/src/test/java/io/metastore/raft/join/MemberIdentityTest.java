package io.metastore.raft.join;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.message.Member;
import io.metastore.raft.Nodes;
import io.metastore.raft.OptionVariants;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.options.ClusterEntry;
import io.metastore.raft.options.ClusterOptions;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.MemberOptions;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import io.metastore.raft.options.TuningOptions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MemberIdentityTest {
  private static final List<Member> MEMBERS =
      List.of(
          member(1, "first", "http://127.0.0.1:1"),
          member(2, "started", "http://[::1]:2"),
          member(3, "", "http://My_Store:3"),
          member(4, "", "http://[::1]:4"),
          member(5, "", "http://[0::1]:4"),
          member(6, "", "unix:///run/six"));

  @TempDir private Path data;

  private static Member member(long id, String name, String url) {
    return Member.newBuilder().setID(id).setName(name).addPeerURLs(url).build();
  }

  private NodeOptions options(String name, URI advertised, ClusterOptions cluster) {
    InetSocketAddress unused = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    return new NodeOptions(
        MemberOptions.of(name, data, unused, List.of(advertised), List.of()),
        new EngineOptions(Nodes.provider("memory"), Map.of()),
        cluster,
        TuningOptions.DEFAULTS,
        OptionVariants.NO_MAINTENANCE,
        "3.6.0",
        NodeMetrics.NONE);
  }

  /** Id 0 stands for a refusal. */
  @ParameterizedTest
  @CsvSource({
    "http://my_store.:3, http://my_store.:3, 3",
    "http://[0:0::1]:2, http://[0:0::1]:2, 2",
    "unix:///run/./six, unix:///run/./six, 6",
    "http://[0::1]:4, http://[0::1]:4, 5",
    "http://[0:0::1]:4, http://[0:0::1]:4, 0",
    "http://My_Store:3, http://127.0.0.1:9, 3",
    "http://[::1]:2, http://127.0.0.1:9, 0",
    "http://127.0.0.1:9, http://127.0.0.1:9, 0",
  })
  void memberThatJoinsIsFoundByMeaning(URI listed, URI advertised, long id) throws Exception {
    Map<String, List<URI>> cluster =
        Map.of("first", List.of(URI.create("http://127.0.0.1:1")), "new", List.of(listed));
    NodeOptions options =
        options(
            "new",
            advertised,
            ClusterOptions.ofNew(cluster, "token").withEntry(ClusterEntry.ADDED));
    MemberIdentity.Probe<RunningCluster> probe =
        (address, timeout) -> new RunningCluster(7, MEMBERS, false);
    if (id == 0) {
      assertThrows(StartException.class, () -> MemberIdentity.lookUp(options, probe));
    } else {
      assertEquals(id, MemberIdentity.lookUp(options, probe).memberId());
    }
  }

  /** The directory is that of n1 at a:1, which founded its cluster with n2 at b:1. */
  @ParameterizedTest
  @CsvSource({
    "renamed, http://a:1, n2,",
    "renamed, http://moved:1, n2, the peer URL may be another member's",
    "n1, http://b:1, n2,",
    "n2, http://b:1, n3, the peer URL may be another member's",
    "added, http://c:1, n1, --initial-cluster has both names",
  })
  void newNameIsRefusedIfItMayBeAnotherMembers(
      String name, URI url, String alsoListed, @Nullable String refusal) throws Exception {
    DataDirectory.open(
            data,
            new DataDirectory.Identity(7, 1, "n1", "memory", Map.of(1L, "a:1", 2L, "b:1"), false))
        .close();
    Map<String, List<URI>> cluster = new HashMap<>(Map.of(name, List.of(url)));
    cluster.put(alsoListed, List.of(URI.create("http://z:1")));
    NodeOptions options = options(name, url, ClusterOptions.ofNew(cluster, "token"));
    if (refusal == null) {
      assertDoesNotThrow(() -> MemberIdentity.requireNotOfAnother(options));
    } else {
      String reason =
          assertThrows(StartException.class, () -> MemberIdentity.requireNotOfAnother(options))
              .reason();
      assertTrue(reason.contains("belongs to member n1, and " + refusal), reason);
    }
  }
}

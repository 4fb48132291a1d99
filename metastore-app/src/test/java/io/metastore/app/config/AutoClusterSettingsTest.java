package io.metastore.app.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.AutoCluster;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class AutoClusterSettingsTest {
  private static final String ON = "auto-cluster=a:1,b:2 initial-cluster-token=t ";

  @TempDir private Path folder;

  /** Reads flags, variables and lines of a file, with semicolons between them. */
  private Optional<AutoCluster> serve(String settings) throws Exception {
    Map<String, List<String>> flags = new HashMap<>();
    Map<String, String> variables = new HashMap<>();
    List<String> lines = new ArrayList<>(List.of("data-dir: " + folder.resolve("data")));
    for (String setting : settings.replace("TOKEN", "initial-cluster-token: t").split(";", -1)) {
      String[] pair = setting.split("=", 2);
      if (pair.length == 1) {
        lines.add(setting);
      } else if (setting.startsWith("--")) {
        flags.put(pair[0].substring(2), List.of(pair[1]));
      } else {
        variables.put(pair[0], pair[1]);
      }
    }
    flags.put("config-file", List.of(Files.write(folder.resolve("s.yaml"), lines).toString()));
    return ServerConfig.of(flags, variables, Dialect.METASTORE).membership().automatic();
  }

  private static ServerConfig parse(String flags) throws ConfigException {
    return ServerConfig.of(
        Stream.of(flags.strip().split(" ", -1))
            .map(flag -> flag.split("=", 2))
            .collect(Collectors.toMap(pair -> pair[0], pair -> List.of(pair[1]))),
        Map.of());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "auto-cluster=a:1|needs a --initial-cluster-token",
        "auto-cluster-voters=5|needs --auto-cluster",
        "auto-cluster=a initial-cluster-token=t|is not of the form host:port",
        ON + "auto-cluster-voters=4|must be 3 or 5",
        ON + "force-new-cluster=true|is for a fixed list",
        ON + "initial-cluster=default=http://localhost:2380|is for a fixed list",
        ON + "keep-revision=true|is for a fixed list",
        ON + "listen-peer-urls=http://127.0.0.1:1,http://127.0.0.1:2|must be one URL",
      })
  void aContradictionIsNamed(String flags, String reason) {
    String message = assertThrows(ConfigException.class, () -> parse(flags)).toString();
    assertTrue(message.contains(reason), message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "auto_cluster: a:1",
        "autoCluster:;- a:1",
        "auto-clsuter: a:1",
        "auto-cluster-addresses: a:1",
        "metastore:; auto-cluster:;  addresses:;  - a:1",
        "socket-options:; auto-cluster: a:1",
        "METASTORE_AUTO_CLUSTER_ADDRESSES=a:1",
        "ETCD_AUTOCLUSTER=a:1",
        "TOKEN;auto-cluster:",
        "TOKEN;auto-cluster: []",
        "TOKEN;--auto-cluster=",
        "TOKEN;METASTORE_AUTO_CLUSTER=",
        "TOKEN;--auto-cluster-voters=3"
      })
  void anEmptyOrMistypedListFoundsNoCluster(String settings) {
    String message = assertThrows(ConfigException.class, () -> serve(settings)).toString();
    assertTrue(message.contains("has no addresses"), message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "TOKEN;auto-compaction-retention: 1h",
        "auto-cluster:;auto-cluster-voters: 3",
        "TOKEN;--auto-cluster=;--initial-cluster=default=http://127.0.0.1:2380",
        "TOKEN;METASTORE_AUTO_CLUSTER_PORT=tcp://10.0.0.1:1;METASTORE_AUTO_CLUSTER_SERVICE_HOST=a",
        "TOKEN;METASTORE_AWS_CLUSTER=a:1;AUTO_CLUSTER=a:1",
        "METASTORE_AUTOCLUSTER_ADDRESSES=a:1;METASTORE_AUTOCLUSTER_ENABLED=false"
      })
  void aSingleMemberMayBeMeant(String settings) throws Exception {
    assertEquals(Optional.empty(), serve(settings));
  }

  @Test
  void anInstanceNamesItsPlaceAndOnlyJoins() throws Exception {
    String on = "TOKEN;auto-cluster: a:1;";
    AutoCluster cluster =
        serve(
                on
                    + "auto-cluster-join-only: true;--auto-cluster-zone=z;--auto-cluster-min-voters=3;METASTORE_AUTO_CLUSTER_NODE=n")
            .orElseThrow();
    assertTrue(cluster.joinOnly());
    assertEquals(3, cluster.minVoters());
    assertEquals(0, serve(on).orElseThrow().minVoters());
    for (String bad : List.of("0", "-1", "6", "three", "2.5")) {
      assertThrows(ConfigException.class, () -> serve(on + "--auto-cluster-min-voters=" + bad));
    }
    assertThrows(ConfigException.class, () -> serve(on + "auto_cluster_min_voters: 3"));
    assertEquals(Optional.of("z"), cluster.zone());
    assertEquals(Optional.of("n"), cluster.node());
    assertEquals(Optional.empty(), serve(on + "--auto-cluster-zone=").orElseThrow().zone());
    assertThrows(ConfigException.class, () -> serve(on + "auto_cluster_join_only: true"));
  }

  @Test
  void theInstanceChoosesItsAddressUnlessAFlagNamesIt() throws Exception {
    assertEquals(Optional.empty(), parse(ON).membership().automatic().orElseThrow().peerUrl());
    AutoCluster placed =
        parse(
                ON
                    + "listen-peer-urls=http://0.0.0.0:1 initial-advertise-peer-urls=http://10.0.0.1:2")
            .membership()
            .automatic()
            .orElseThrow();
    assertEquals(Optional.of(URI.create("http://10.0.0.1:2")), placed.peerUrl());
    assertEquals(1, placed.peerListen().orElseThrow().getPort());
  }

  @Test
  void numbersDurationsAndCodesReachTheCluster() throws Exception {
    String flags =
        "auto-cluster-founders=0x2 auto-cluster-voters=5 auto-cluster-replace-after=1m30s"
            + " auto-cluster-recovery-code=r0123456789abcdef";
    AutoCluster cluster = parse(ON + flags).membership().automatic().orElseThrow();
    assertEquals(2, cluster.founders());
    assertEquals(5, cluster.voters());
    assertEquals(Duration.ofSeconds(90), cluster.replaceAfter());
    assertEquals(Optional.of("r0123456789abcdef"), cluster.recoveryCode());
  }
}

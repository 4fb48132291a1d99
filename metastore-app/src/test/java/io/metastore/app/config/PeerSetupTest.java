package io.metastore.app.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.net.Resolver;
import io.metastore.api.net.Urls;
import io.metastore.raft.options.ClusterEntry;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Peer URLs as people write them. The member is named a. */
final class PeerSetupTest {
  private static final Resolver NAMES =
      host ->
          switch (host) {
            case "localhost", "here_1" -> Resolver.SYSTEM.addresses("127.0.0.1");
            case "far" -> Resolver.SYSTEM.addresses("203.0.113.9");
            default -> List.of();
          };

  @TempDir private Path data;
  private Hosts hosts = new Hosts(NAMES, Duration.ZERO);
  private final Map<String, List<String>> flags =
      new HashMap<>(Map.of("name", List.of("a"), "peer-auto-tls", List.of("true")));

  private PeerSetup setup(
      @Nullable String listen, @Nullable String advertise, @Nullable String cluster)
      throws ConfigException {
    set("listen-peer-urls", listen);
    set("initial-advertise-peer-urls", advertise);
    set("initial-cluster", cluster);
    Resolution found = Resolution.of(flags, Map.of());
    return PeerSetup.of(
        found, data, ListenAddresses.of(found).peers(), hosts, true, Dialect.METASTORE);
  }

  private void set(String flag, @Nullable String value) {
    if (value != null) {
      flags.put(flag, List.of(value));
    }
  }

  private static String text(List<URI> urls) {
    return urls.stream().map(URI::toString).collect(Collectors.joining(","));
  }

  private static void assertWarning(@Nullable String part, List<String> warnings) {
    assertEquals(part == null ? 0 : 1, warnings.size(), warnings::toString);
    assertTrue(part == null || warnings.getFirst().contains(part), warnings::toString);
  }

  /** The member's id is derived from the fourth column, letter by letter. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          | http://Host:02380/ | a=http://Host:02380 | http://Host:02380 |
          | http://[0::1]:1 | | http://[0::1]:1 |
          | http://my_store:1 | a=http://my_store:1,b=http://s.1.2x:1 | http://my_store:1 |
          http://my_store:1 | http://my_store:0 | | http://my_store:1 |
          | HTTP://POD:1 | a=http://pod.:1 | http://pod.:1 |
          | http://localhost:1 | a=http://127.0.0.1:1 | http://127.0.0.1:1 |
          | http://203.0.113.9:1 | a=http://far:1 | http://far:1 |
          | | a=http://localhost:2380,b=http://far:1 | http://localhost:2380 |
          http://10.0.0.1:1 | | a=http://localhost:2380 | http://localhost:2380 |
          http://0.0.0.0:1 | | a=http://here_1:1,b=http://far:1 | http://here_1:1 |
          http://[::]:1 | http://0.0.0.0:1 | a=http://here_1:1 | http://here_1:1 |
          http://0.0.0.0:1 | http://0.0.0.0:1 | a=http://0.0.0.0:1 | http://0.0.0.0:1 | wildcard
          | http://[0::0]:1 | | http://[0::0]:1 | wildcard
          http://10.0.0.1:1,http://127.0.0.1:1 | http://10.0.0.1:1 | | http://10.0.0.1:1 |
          http://127.0.0.1:1,http://10.0.0.1:1 | | a=http://10.0.0.1:1 | http://10.0.0.1:1 |
          http://10.0.0.1:1,http://10.0.0.1:1 | | | http://10.0.0.1:1 |
          | http://p:1,http://q:1 | a=http://q:1,a=http://p:1 | http://q:1,http://p:1 |
          unix://a:1 | | a=unix://a:1,b=unix:///run/b | unix://a:1 |
          unixs:///run/a | unixs:///run/./a | a=unixs:///run/a | unixs:///run/a |
          http://127.0.0.1:1,https://10.0.0.1:1 | | | https://10.0.0.1:1 | 127.0.0.1:1 is not opened
          """)
  void newMemberStarts(
      @Nullable String listen,
      @Nullable String advertise,
      @Nullable String cluster,
      String own,
      @Nullable String warning)
      throws Exception {
    PeerSetup setup = setup(listen, advertise, cluster);
    assertEquals(own, text(setup.advertiseUrls()));
    assertEquals(setup.advertiseUrls(), setup.initialCluster().get("a"));
    assertWarning(warning, setup.warnings());
  }

  @Test
  void portInTheClearIsNotOpenedBesideTls() throws Exception {
    PeerSetup setup = setup("http://127.0.0.1:1,https://10.0.0.1:1,unixs://a", "https://h:1", null);
    assertEquals("https://10.0.0.1:1,unixs://a", text(setup.listenUrls()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          | http://far:1 | a=http://here_1:1 | must give "a" the URLs
          | http://here_1:1 | a=http://here_1:2 | must give "a" the URLs
          | http://here_1:1 | a=http://here_1:1,a=http://far:1 | must give "a" the URLs
          http://0.0.0.0:1 | | a=http://far:1 | must give "a" the URLs
          http://10.0.0.1:1 | | a=http://localhost:2380,b=http://far:1 | must give "a" the URLs
          | http://here_1:1 | a=http://typo:1 | (no address is known for typo)
          | http://0.0.0.0:1 | a=http://0.0.0.0:1,b=http://0.0.0.0:1 | must not name one URL twice
          http://0.0.0.0:1,http://127.0.0.1:1 | | | must not name one address twice
          """)
  void newMemberThatMayBeAnotherIsRefused(
      @Nullable String listen, @Nullable String advertise, @Nullable String cluster, String part) {
    ConfigException refused =
        assertThrows(ConfigException.class, () -> setup(listen, advertise, cluster));
    assertTrue(String.valueOf(refused.getMessage()).contains(part), refused.getMessage());
    assertEquals(
        String.valueOf(refused.getMessage()).contains("no address is known"),
        refused.isTemporary());
  }

  @Test
  void nameThatIsNotInDnsYetIsAwaited() throws Exception {
    AtomicInteger lookups = new AtomicInteger();
    Resolver late = host -> lookups.incrementAndGet() < 3 ? List.of() : NAMES.addresses(host);
    hosts = new Hosts(late, Duration.ofMinutes(1));
    assertEquals(
        "http://far:1",
        text(setup(null, "http://203.0.113.9:1", "a=http://far:1").advertiseUrls()));
  }

  @Test
  void memberThatJoinsKeepsBothUrlsForTheClusterToJudge() throws Exception {
    set("initial-cluster-state", "existing");
    PeerSetup setup = setup(null, "http://here_1:1", "a=http://far:1,b=http://b:1");
    assertEquals("http://here_1:1", text(setup.advertiseUrls()));
    assertEquals(List.of(URI.create("http://far:1")), setup.initialCluster().get("a"));
    assertWarning("the URLs in this list count", setup.warnings());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a=http://new:1,b=http://b:1 | 2 |
          a=http://old:1,b=http://b:1 | 2 | is ignored
          a=https://new:1,b=https://b:1 | 1 | is ignored
          a=http://new:1,b=http://new:1 | 2 |
          former=http://new:1 | 1 | is ignored
          nonsense | 1 | is ignored
          '' | 1 |
          """)
  void memberWithDataStartsWithAnyList(String cluster, int members, @Nullable String warning)
      throws Exception {
    Files.createFile(data.resolve("identity"));
    hosts = new Hosts(NAMES, Duration.ofDays(1));
    PeerSetup setup = setup(null, "http://new:1", cluster);
    assertEquals("http://new:1", text(setup.advertiseUrls()));
    assertEquals(setup.advertiseUrls(), setup.initialCluster().get("a"));
    assertEquals(members, setup.initialCluster().size());
    assertWarning(warning, setup.warnings());
  }

  @ParameterizedTest
  @CsvSource({
    "listen-client-urls, http://0.0.0.0:1, --advertise-client-urls is not set, false",
    "listen-client-urls, http://[::]:1, --advertise-client-urls is not set, false",
    "listen-peer-urls, http://0.0.0.0:1, --initial-advertise-peer-urls is not set, false",
    "advertise-client-urls, http://0.0.0.0:1, cannot connect to a wildcard address, true",
  })
  void wildcardIsWarnedOf(String flag, String url, String warning, boolean advertised)
      throws Exception {
    ServerConfig config = ServerConfig.of(Map.of(flag, List.of(url)), Map.of());
    assertWarning(warning, config.remarks().warnings());
    assertEquals(advertised, Urls.isWildcard(config.member().advertiseClientUrls().getFirst()));
    assertFalse(Urls.isWildcard(config.member().advertisePeerUrls().getFirst()));
  }

  @Test
  void autoFoundsOrJoins() throws Exception {
    set("initial-cluster-state", "auto");
    assertEquals(
        ClusterEntry.FOUND_OR_JOIN, setup(null, "http://x:1", "a=http://x:1,b=http://y:1").entry());
  }

  /**
   * With a list that is ignored, the directory of a waiting founder would found a cluster alone.
   */
  @ParameterizedTest
  @CsvSource({
    "initial-cluster, b=http://x:1, must name this member",
    "initial-cluster, b=http://y:1, must name this member",
    "initial-cluster, a=http://y:1, must give \"a\" the URLs",
    "initial-cluster, a, --initial-cluster=a",
    "discovery-srv, example.invalid, together with --initial-cluster-state=auto",
  })
  void autoRefusesAWrongListAlsoWithData(String flag, String value, String reason)
      throws Exception {
    Files.createFile(data.resolve("identity"));
    set("initial-cluster-state", "auto");
    set(flag, value);
    String message =
        assertThrows(ConfigException.class, () -> setup(null, "http://x:1", null)).toString();
    assertTrue(message.contains(reason), message);
  }

  @Test
  void defaultRouteNamesTheInterface() {
    List<String> routes =
        List.of(
            "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU",
            "tun0\t00000000\t0100080A\t0003\t0\t0\t0\t00000080\t0",
            "docker0\t000011AC\t00000000\t0001\t0\t0\t0\t0000FFFF\t0",
            "eth0\t00000000\t0100000A\t0003\t0\t0\t0\t00000000\t0");
    assertEquals(Optional.of("eth0"), Hosts.defaultInterface(routes));
    assertEquals(Optional.empty(), Hosts.defaultInterface(routes.subList(0, 3)));
  }
}

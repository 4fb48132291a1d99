package io.metastore.spring.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.AutoCluster;
import io.metastore.api.Bootstrap;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.OpenOptions;
import io.metastore.api.backup.BackupPlan;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.UrlResource;

/** Properties as people type them. No case gets as far as a store. */
@Tag("long")
final class BadPropertiesTest {
  /** Reads {@code a=1;b=2}. C. is the cluster, which is then in memory; E. and R. the groups. */
  private static MetastoreProperties read(String text) {
    return read(source(text));
  }

  /** A. is automatic membership, and AUTO stands for its least settings. */
  private static MapPropertySource source(String brief) {
    String text = brief.replace("AUTO", "E.directory=d;A.token=SECRET;A.addresses=127.0.0.1:1");
    Map<String, Object> values = new HashMap<>();
    for (String line : (text.contains("C.") ? text + ";E.storage=memory" : text).split(";", -1)) {
      String[] parts = line.split("=", 2);
      String name = parts[0].replace("C.", "E.cluster.").replace("E.", "embedded.");
      values.put(
          "metastore." + name.replace("R.", "remote.").replace("A.", "auto-cluster."), parts[1]);
    }
    return new MapPropertySource("test", values);
  }

  private static MetastoreProperties read(MapPropertySource source) {
    StandardEnvironment environment = new StandardEnvironment();
    environment.getPropertySources().remove(source.getName());
    environment.getPropertySources().addFirst(source);
    DiscoveryProperties.of(environment);
    InstanceProperties.of(environment);
    return MetastoreProperties.of(environment);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          enabled=true | No store is configured
          enabled=maybe | Set it to true or false
          endpoints=http://127.0.0.1:1 | use one of these: metastore.remote.endpoints.
          R.pasword=SECRET | metastore.remote.pasword (
          embedded=true | one of these: metastore.embedded.directory,
          C.members.a=http://127.0.0.1:1 | Write metastore.embedded.cluster.members as a list
          R.endpoints=http://127.0.0.1:1;E.directory=d | Both metastore.remote.* and metastore.embedded.*
          R.endpoints=127.0.0.1:1 | metastore.remote.endpoints: '127.0.0.1:1' is not the URL
          R.endpoints=http://127.0.0.1:99999 | lacks a host or a valid port
          R.endpoints=http://root:SECRET@127.0.0.1:1 | contains a user
          R.endpoints=http://127.0.0.1:1,https://127.0.0.1:2 | does not begin with http://
          R.endpoints=http://127.0.0.1:1;tls.authorities=f | does not begin with https://
          R.endpoints=https://127.0.0.1:1;tls.authorities=f | metastore.tls.authorities: 'f' is not a readable
          R.endpoints=http://127.0.0.1:1;R.password=SECRET | metastore.remote.username is not set
          R.username=root | metastore.remote.endpoints is not set
          R.endpoints=https://127.0.0.1:1;tls.bundle=b | metastore.tls.bundle: 'b' is not an SSL bundle
          R.endpoints=https://127.0.0.1:1;tls.bundle=b;tls.authorities=f | Both metastore.tls.bundle and files
          tls.key=f | metastore.tls.certificate is not set
          request-timeout=soon | is 'soon', which cannot be read. Set it to a whole number with a unit
          request-timeout=7 | metastore.request-timeout: '7ms' is too short
          E.directory=${UNSET_FOLDER} | metastore.embedded.directory has a placeholder
          E.directory="data" | is not a plain path
          E.memory=64MB | metastore.embedded.directory is not set
          E.storage=memory;E.memory=1MB | metastore.embedded.memory:
          E.storage=memory;E.client-address=2379 | metastore.embedded.client-address: '2379'
          E.storage=memory;tls.authorities=f | has no port
          E.storage=memory;E.maintenance.quota=0 | metastore.embedded.maintenance.quota: '0'
          E.storage=memory;E.maintenance.max-key-bytes=0 | metastore.embedded.maintenance.max-key-bytes: '0'
          discovery.host=a | metastore.discovery.hostname
          discovery.port=http | metastore.discovery.port (
          discovery.port=70000 | metastore.discovery.port: '70000' is not a port
          discovery.scheme=ftp | Set it to http or https
          discovery.heartbeat.ttl=30 | metastore.discovery.heartbeat.ttl: '30ms' is too short
          E.storage=memory;E.maintenance.history=1h;E.maintenance.revisions=5 | Both metastore.embedded.maintenance.history
          C.members=a=http://127.0.0.1:1 | metastore.embedded.cluster.name is not set
          C.name=a | metastore.embedded.cluster.members is not set
          C.name=b;C.members=a=http://127.0.0.1:1 | metastore.embedded.cluster.name: 'b' is not in
          C.name=a;C.members=http://127.0.0.1:1 | has no name
          C.name=a;C.members=a=http://127.0.0.1:1,a=http://127.0.0.1:2 | repeats
          C.name=a;C.members=a=https://127.0.0.1:1 | does not begin with http://
          C.name=a;C.members=a=http://127.0.0.1:1;C.join=http://127.0.0.1:2 | Both metastore.embedded.cluster.members
          C.name=a;C.join=http://127.0.0.1:2 | metastore.embedded.cluster.peer-url is not set
          E.archive.target=b;R.endpoints=http://127.0.0.1:1 | Both metastore.remote.* and metastore.embedded.*
          E.directory=d;E.archive.every=1h | metastore.embedded.archive.target is not set
          E.directory=d;E.archive.target=s3://key:SECRET@b | metastore.embedded.archive.target: a target is
          E.directory=d;E.archive.target=b;E.archive.retention=7 | retention: '7ms' is too short
          E.directory=d;E.archive.target=b;E.archive.daily-at=870 | in YAML with quotes
          E.directory=d;E.archive.target=b;E.archive.daily-at=03:00;E.archive.every=1h | Both metastore.embedded.archive.every
          E.directory=d;E.archive.target=b;E.archive.restore-lost-cluster=true | only with automatic membership
          E.directory=d;E.snapshots.target=b;E.snapshots.keep=0 | metastore.embedded.snapshots.keep: '0'
          E.directory=d;E.finalize-upgrades-after=7 | finalize-upgrades-after: '7ms' is too short
          A.enabled=perhaps | Set it to true or false
          A.token=SECRET | metastore.embedded.directory is not set
          A.token=SECRET;R.endpoints=http://127.0.0.1:1 | Both metastore.auto-cluster.* and metastore.remote.*
          E.directory=d;A.enabled=true | metastore.auto-cluster.token is not set
          AUTO;C.name=a | Both metastore.auto-cluster.* and metastore.embedded.cluster.*
          AUTO;A.addresses= | metastore.auto-cluster.addresses is not set
          AUTO;A.addresses=127.0.0.1 | metastore.auto-cluster.addresses: "127.0.0.1" is not of the form host:port
          AUTO;A.voters=4 | metastore.auto-cluster.voters: must be 3 or 5
          AUTO;A.replace-after=15 | metastore.auto-cluster.replace-after: '15ms' is too short
          AUTO;A.replace-after=0 | metastore.auto-cluster.replace-after: must be
          AUTO;A.start-timeout=15 | metastore.auto-cluster.start-timeout: '15ms' is too short
          AUTO;A.recovery-code=true | metastore.auto-cluster.recovery-code: "true" is not
          """)
  void errorNamesThePropertyAndNoPassword(String properties, String expected) {
    GenericApplicationContext context = new GenericApplicationContext();
    context.getEnvironment().getPropertySources().addFirst(source(properties));
    SetupException failure =
        assertThrows(
            SetupException.class, () -> StoreOpener.open(read(properties), context).close());
    String message = String.valueOf(failure.getMessage());
    assertTrue(message.contains(expected), message);
    assertFalse(message.contains("SECRET"), message);
    assertNull(failure.getCause());
  }

  private static Optional<AutoCluster> automatic(String properties, String variable, String value) {
    StandardEnvironment environment = new StandardEnvironment();
    String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
    environment
        .getPropertySources()
        .replace(name, new SystemEnvironmentPropertySource(name, Map.of(variable, value)));
    environment.getPropertySources().addFirst(source(properties));
    return AutoClusterBinding.of(environment, MetastoreProperties.of(environment))
        .map(AutoClusterBinding::cluster);
  }

  @Test
  void instanceNamesItsPlaceAndOnlyJoins() {
    String zone = "METASTORE_AUTOCLUSTER_ZONE";
    AutoCluster cluster =
        automatic("AUTO;A.join-only=true;A.min-voters=3;A.node=n", zone, "z").orElseThrow();
    assertTrue(cluster.joinOnly());
    assertEquals(3, cluster.minVoters());
    assertEquals(Optional.of("z"), cluster.zone());
    assertEquals(Optional.of("n"), cluster.node());
    assertEquals(Optional.empty(), automatic("AUTO", zone, "").orElseThrow().zone());
  }

  @ParameterizedTest
  @CsvSource({
    "METASTORE_AUTO_CLUSTER",
    "METASTORE_AUTOCLUSTER_ADRESSES",
    "METASTORE_AUTOCLSUTER_ADDRESSES",
    "spring.metastore.auto-cluster.addresses",
    "auto-cluster.addresses"
  })
  void addressesUnderAnotherNameAreRefusedUnlessTheClusterIsOff(String name) {
    var refusal = assertThrows(SetupException.class, () -> automatic("E.directory=d", name, "a:1"));
    assertTrue(refusal.toString().contains(name + " is set"), refusal::toString);
    assertEquals(Optional.empty(), automatic("E.directory=d;A.enabled=false", name, "a:1"));
    assertEquals(Optional.empty(), automatic("E.directory=d;A.addresses=", name, "a:1"));
    assertEquals(
        Optional.empty(), automatic("E.directory=d", "METASTORE_AUTO_CLUSTER_PORT", "tcp://a:1"));
  }

  @Test
  void backupsAndUpgradesReachTheSetupButNotTheStoreOfATest() {
    StandardEnvironment environment = new StandardEnvironment();
    environment
        .getPropertySources()
        .addFirst(
            source(
                "AUTO;E.archive.target=s3://b/p;E.archive.daily-at=3:00, 15:30;"
                    + "E.archive.log-interval=5s;E.archive.retention=1h;"
                    + "E.archive.restore-lost-cluster=true;E.snapshots.target=my backups;"
                    + "E.snapshots.every=1m;E.snapshots.keep=2;E.finalize-upgrades-after=9s"));
    EmbeddedSetup setup = OperationSettings.apply(Metastore.inMemory(), environment);
    assertEquals(
        List.of(
            BackupPlan.archive(URI.create("s3://b/p"))
                .dailyAt(List.of(LocalTime.of(3, 0), LocalTime.of(15, 30)))
                .withLogInterval(Duration.ofSeconds(5))
                .keepingFor(Duration.ofHours(1))
                .restoringLostCluster(),
            BackupPlan.snapshots(Path.of("my backups").toUri())
                .every(Duration.ofMinutes(1))
                .keeping(2)),
        setup.options().backups());
    assertEquals(Optional.of(Duration.ofSeconds(9)), setup.options().finalizeAfter());

    TestEnvironment.mark(environment);
    assertEquals(
        List.of(), OperationSettings.apply(Metastore.inMemory(), environment).options().backups());
  }

  @Test
  void directoryAloneGivesRocksDbWithAllHistory() {
    MetastoreProperties read = read("E.directory=d");
    OpenOptions options =
        EmbeddedSettings.setup(Objects.requireNonNull(read.embedded()), read.tls(), null).options();
    assertEquals(Optional.of(Path.of("d")), options.directory());
    assertEquals("rocksdb", options.storage());
    assertEquals(Duration.ZERO, options.history());
  }

  @Test
  void instanceThatRunsAloneKeepsTlsOnlyForAPort() {
    String alone = "AUTO;A.token=${UNSET};tls.bundle=b;A.enabled=false";
    assertNull(read(alone).tls().bundle());
    assertEquals("b", read(alone + ";E.client-address=127.0.0.1:1").tls().bundle());
  }

  @Test
  void spaceIsStrippedExceptFromThePasswordAndEmptyValuesAreNotSet() {
    MetastoreProperties read =
        read(
            "R.endpoints= http://a:1 , http://b:2,;R.password=SECRET ;E.directory=;tls=;locks.ttl=3s ");
    assertEquals(
        new MetastoreProperties.Remote(List.of("http://a:1", "http://b:2"), null, "SECRET ", false),
        read.remote());
    assertNull(read.embedded());
    assertEquals(Duration.ofSeconds(3), read.locks().ttl());
    assertFalse(read.toString().contains("SECRET"));
    assertNull(read("R.endpoints=;E.directory=d").remote());
  }

  @Test
  void passwordThatYamlHasReadAsANumberIsRefused() {
    MapPropertySource yaml = new MapPropertySource("yaml", Map.of("metastore.remote.password", 83));
    assertEquals(
        "Put the password in quotes.",
        assertThrows(SetupException.class, () -> read(yaml)).action());
  }

  @Test
  void variablesDescribeAJoiningMemberAndThoseOfOthersAreIgnored() {
    String cluster = "METASTORE_EMBEDDED_CLUSTER_";
    MetastoreProperties read =
        read(
            new SystemEnvironmentPropertySource(
                StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
                Map.ofEntries(
                    Map.entry("METASTORE_PORT", "tcp://service:2379"),
                    Map.entry("METASTORE_CONFIG", "server.yaml"),
                    Map.entry("METASTORE_EMBEDDED_DIRECTORY", "data"),
                    Map.entry("METASTORE_EMBEDDED_MAINTENANCE_HISTORY", "1h"),
                    Map.entry(cluster + "NAME", "d"),
                    Map.entry(cluster + "PEERURL", "http://127.0.0.1:4"),
                    Map.entry(cluster + "LISTENADDRESS", "127.0.0.1:5"),
                    Map.entry(cluster + "JOIN", "http://127.0.0.1:1"))));
    OpenOptions options =
        EmbeddedSettings.setup(Objects.requireNonNull(read.embedded()), read.tls(), null).options();
    assertEquals(
        new Bootstrap.Join(List.of(URI.create("http://127.0.0.1:1")), true, false),
        options.bootstrap());
    assertEquals(5, options.peerListen().getPort());
    assertEquals(Duration.ofHours(1), options.history());
  }

  @Test
  void metadataDescribesTheProperties() throws IOException {
    String own = MetastoreProperties.class.getProtectionDomain().getCodeSource().getLocation() + "";
    String file = "META-INF/spring-configuration-metadata.json";
    String json =
        new UrlResource(own.endsWith(".jar") ? "jar:" + own + "!/" + file : own + file)
            .getContentAsString(StandardCharsets.UTF_8);
    for (String text :
        List.of(
            "metastore.embedded.cluster.election-timeout",
            "metastore.discovery.heartbeat.ttl",
            "metastore.discovery.prefer-ip-address",
            "Password of the user.",
            "\"defaultValue\": \"10s\"",
            "management.health.metastore.enabled")) {
      assertTrue(json.contains(text), text);
    }
  }

  @Test
  void numbersDurationsAndCodesReachTheCluster() {
    String text = "AUTO;A.founders=0x2;A.voters=5;A.replace-after=90000";
    AutoCluster cluster =
        automatic(text, "METASTORE_AUTOCLUSTER_RECOVERYCODE", "r0123456789abcdef").orElseThrow();
    assertEquals(2, cluster.founders());
    assertEquals(5, cluster.voters());
    assertEquals(Duration.ofSeconds(90), cluster.replaceAfter());
    assertEquals(Optional.of("r0123456789abcdef"), cluster.recoveryCode());
  }
}

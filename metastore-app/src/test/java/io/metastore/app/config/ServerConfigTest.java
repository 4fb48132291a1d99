package io.metastore.app.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.backup.BackupPlan;
import io.metastore.app.config.value.LogLevel;
import io.metastore.raft.options.ClusterOptions;
import io.metastore.raft.options.DivergenceOptions;
import io.metastore.raft.options.MaintenanceOptions;
import io.metastore.raft.options.RaftLogOptions;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ServerConfigTest {
  @TempDir Path folder;

  private static ServerConfig config(Map<String, String> environment, String... flags)
      throws ConfigException {
    Map<String, List<String>> given = new HashMap<>();
    for (String flag : flags) {
      int equals = flag.indexOf('=');
      given.merge(
          flag.substring(0, equals),
          List.of(flag.substring(equals + 1)),
          (a, b) -> List.of(a.getFirst(), b.getFirst()));
    }
    return ServerConfig.of(given, environment);
  }

  private static String refusal(Map<String, String> environment, String... flags) {
    ConfigException e = assertThrows(ConfigException.class, () -> config(environment, flags));
    String message = String.valueOf(e.getMessage());
    assertEquals(1, message.lines().count(), message);
    return message;
  }

  private Path file(String text) throws IOException {
    return Files.writeString(folder.resolve("metastore.yaml"), text);
  }

  @Test
  void clusterIsThatOfAnEmbeddedNodeUnlessSaidOtherwise() throws Exception {
    ClusterOptions cluster = config(Map.of()).cluster();
    assertEquals(ClusterOptions.ofNew(cluster.initialCluster(), "etcd-cluster"), cluster);
  }

  @Test
  void onlyUnderTheNameEtcdAMajorityFoundsACluster() throws Exception {
    for (Dialect dialect : Dialect.values()) {
      var entry = ServerConfig.of(Map.of(), Map.of(), dialect).cluster().entry();
      assertEquals(dialect != Dialect.ETCD, entry.foundsOnlyWithAll(), dialect::name);
    }
  }

  @Test
  void aReplicaNeedsOtherMembersAndCreatesNoCluster() throws Exception {
    String voters = "initial-cluster=n1=http://127.0.0.1:1";
    ClusterOptions cluster = config(Map.of(), "replica=true", "name=r", voters).cluster();
    assertTrue(cluster.entry().isReplica());
    assertEquals(Set.of("n1", "r"), cluster.initialCluster().keySet());
    assertTrue(refusal(Map.of(), "replica=true").contains("needs --initial-cluster"));
    assertTrue(
        refusal(Map.of(), "replica=true", voters, "initial-cluster-state=new")
            .contains("must be auto or existing"));
  }

  @Test
  void retentionIsReadAsEtcdDoes() throws Exception {
    assertEquals(
        new MaintenanceOptions(Duration.ZERO, 0, -1, false, DivergenceOptions.DEFAULT),
        config(Map.of()).maintenance(),
        "the default");
    assertEquals(
        Duration.ofHours(2),
        config(Map.of(), "auto-compaction-retention=2").maintenance().compactionPeriod());
    assertEquals(
        Duration.ofSeconds(5430),
        config(Map.of(), "auto-compaction-retention=1.5h30s").maintenance().compactionPeriod());
    MaintenanceOptions revisions =
        config(
                Map.of("ETCD_QUOTA_BACKEND_BYTES", "0"),
                "auto-compaction-mode=revision",
                "auto-compaction-retention=1000",
                "quota-auto-disarm=true")
            .maintenance();
    assertEquals(
        new MaintenanceOptions(Duration.ZERO, 1000, 0, true, DivergenceOptions.DEFAULT), revisions);
  }

  @Test
  void anArchiveIsKeptOnlyWithADirectory() throws Exception {
    assertEquals(
        List.of(BackupPlan.archive(Path.of("/archive").toUri()).keepingFor(Duration.ofDays(2))),
        config(Map.of(), "archive-dir=/archive", "archive-retention=48h").engine().backups());
    assertEquals(List.of(), config(Map.of(), "archive-retention=48h").engine().backups());
    assertTrue(refusal(Map.of(), "archive-restore=true").endsWith("needs --archive-dir"));
    assertFalse(refusal(Map.of(), "archive-dir=s3://key:secret@bucket").contains("secret"));
    assertTrue(refusal(Map.of(), "archive-interval=1ms", "archive-dir=/a").contains("1000ms"));
  }

  @ParameterizedTest
  @CsvSource({
    "periodic,-1",
    "periodic,1x",
    "periodic,h",
    "periodic,1h-",
    "periodic,1us",
    "revision,-5m",
    "periodic,-1h",
    "periodic,9999999999999999h",
    "hourly,1"
  })
  void retentionsThatCannotBeUsedAreRefused(String mode, String retention) {
    refusal(Map.of(), "auto-compaction-mode=" + mode, "auto-compaction-retention=" + retention);
  }

  @Test
  void defaultsAreAClusterOfOneOnLoopback() throws Exception {
    ServerConfig config = config(Map.of());
    assertEquals("default", config.member().name());
    assertEquals(Path.of("default.metastore").toAbsolutePath(), config.member().dataDirectory());
    assertEquals(List.of(URI.create("http://127.0.0.1:2379")), config.member().clientUrls());
    assertEquals(config.member().clientUrls(), config.member().advertiseClientUrls());
    assertEquals(
        Map.of("default", List.of(URI.create("http://127.0.0.1:2380"))),
        config.cluster().initialCluster());
    assertEquals(Duration.ofSeconds(7), config.service().requestTimeout());
    assertEquals("rocksdb", config.engine().name());
    assertEquals(List.of(), config.remarks().warnings());
  }

  @Test
  void flagCountsMoreThanEnvironmentThanFileThanDefault() throws Exception {
    String file = "config-file=" + file("name: file\n");
    Map<String, String> etcd = Map.of("ETCD_NAME", "etcd");
    Map<String, String> both = Map.of("ETCD_NAME", "etcd", "METASTORE_NAME", "environment");
    assertEquals("file", config(Map.of(), file).member().name());
    assertEquals("etcd", config(etcd, file).member().name());
    assertEquals("environment", config(both, file).member().name());
    assertEquals("flag", config(both, file, "name=flag").member().name());
  }

  @Test
  void emptyEnvironmentVariableIsNotSet() throws Exception {
    assertEquals("default", config(Map.of("METASTORE_NAME", "")).member().name());
  }

  @Test
  void lastOfSeveralFlagsCountsAndOptionsAddUp() throws Exception {
    assertEquals("b", config(Map.of(), "name=a", "name=b").member().name());
    assertEquals(
        Map.of("x", "1", "y", "2"),
        config(Map.of(), "storage-option=x=1", "storage-option=y=2").engine().settings());
  }

  @Test
  void fileTakesListsNumbersAndMappings() throws Exception {
    Path file =
        file(
            """
            listen-client-urls: [http://127.0.0.1:1, http://127.0.0.1:2]
            max-request-bytes: 2048
            storage-option: {cache: 64, wal: off}
            """);
    ServerConfig config = config(Map.of(), "config-file=" + file);
    assertEquals(2, config.member().clientUrls().size());
    assertEquals(2048, config.tuning().limits().requestBytesMax());
    assertEquals("64", config.engine().settings().get("cache"));
  }

  @Test
  void wrongFileIsRefusedWithFileAndKey() throws Exception {
    Path file = folder.resolve("metastore.yaml");
    String flag = "config-file=" + file;
    assertEquals("--config-file=" + file + ": there is no such file", refusal(Map.of(), flag));
    file("nmae: x\n");
    assertEquals(file + ":1: nmae is not a setting; did you mean name?", refusal(Map.of(), flag));
    file("name: {a: b}\n");
    assertEquals(
        "name in " + file + ": must be a text, a number or a list, not a mapping",
        refusal(Map.of(), flag));
    file("max-request-bytes: many\n");
    assertEquals(
        file + ": max-request-bytes: many: must be a whole number from 1024 to 268435456",
        refusal(Map.of(), flag));
    file("- a\n");
    assertEquals(file + ": must be a mapping, like \"name: default\"", refusal(Map.of(), flag));
    file("name: [\n");
    assertTrue(refusal(Map.of(), flag).startsWith(file + ":2: is not YAML: "));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "name=a b|--name=\"a b\": must be a name without spaces, commas and equals signs",
        "log-level=loud|--log-level=loud: must be one of debug, info, warn, error",
        "log-format=xml|--log-format=xml: must be one of console, json",
        "initial-cluster-state=old|--initial-cluster-state=old: must be one of new, existing, auto",
        "heartbeat-interval=x|--heartbeat-interval=x: must be a whole number of milliseconds from 1"
            + " to 10000",
        "election-timeout=200|--election-timeout=200: must be at least 5 times the heartbeat"
            + " interval, 500",
        "heartbeat-interval=300|--heartbeat-interval=300: must be at most a fifth of the election"
            + " timeout, 1000",
        "listen-client-urls=127.0.0.1:1|--listen-client-urls=127.0.0.1:1: must be URLs like"
            + " http://127.0.0.1:2379, separated by commas",
        "listen-client-urls=ftp://a:1|--listen-client-urls=ftp://a:1: must be URLs that begin with"
            + " http:// or https:// or unix:// or unixs://, separated by commas",
        "listen-client-urls=http://a|--listen-client-urls=http://a: must name a host and a port"
            + " from 0 to 65535, as in http://127.0.0.1:2379",
        "initial-cluster=default=http://a:0|--initial-cluster=default=http://a:0: must name a host"
            + " and a port from 1 to 65535, as in http://127.0.0.1:2379",
        "listen-client-urls=unix://|--listen-client-urls=unix://: must be URLs like"
            + " http://127.0.0.1:2379, separated by commas",
        "initial-cluster=b=http://a:1|--initial-cluster=b=http://a:1: must name this member,"
            + " \"default\" (--name)",
        "initial-cluster=default=http://a:1|--initial-cluster=default=http://a:1: must give"
            + " \"default\" the URLs of --initial-advertise-peer-urls, http://127.0.0.1:2380",
        "initial-cluster=x|--initial-cluster=x: must be a list like"
            + " a=http://10.0.0.1:2380,b=http://10.0.0.2:2380",
        "storage-option=x|--storage-option=x: must be key=value",
        "proposal-queue-max=0|--proposal-queue-max=0: must be a whole number from 1 to 1000000",
      })
  void wrongValueIsOneLineThatSaysWhatIsAllowed(String flag, String line) {
    assertEquals(line, refusal(Map.of(), flag));
  }

  @Test
  void refusalNamesTheEnvironmentVariable() {
    assertEquals(
        "ETCD_LOG_LEVEL=x: must be one of debug, info, warn, error",
        refusal(Map.of("ETCD_LOG_LEVEL", "x")));
  }

  @Test
  void textThatIsNotUtf8IsRefused() throws Exception {
    String flaw = ": has bytes that are not UTF-8: write or rename it in UTF-8";
    assertEquals("METASTORE_NAME=n\uFFFD" + flaw, refusal(Map.of("METASTORE_NAME", "n\uFFFD")));
    Path file = Files.write(folder.resolve("latin"), "name: nö".getBytes(ISO_8859_1));
    assertEquals(
        file + ": is not UTF-8: save the file as UTF-8", refusal(Map.of(), "config-file=" + file));
  }

  @Test
  void aTabThatSpoilsTheIndentationIsNamed() throws Exception {
    Path file = Files.writeString(folder.resolve("tabs"), "name: a\r\n\tdata-dir: b\r\n");
    String refusal = refusal(Map.of(), "config-file=" + file);
    assertTrue(refusal.startsWith(file + ":2: is not YAML"), refusal);
    assertTrue(refusal.endsWith("indent with spaces, not with tabs"), refusal);
  }

  @Test
  void severalMembersArePassedOn() throws Exception {
    ServerConfig config =
        config(Map.of(), "name=a", "initial-cluster=a=http://127.0.0.1:2380,b=http://h:1");
    assertEquals(2, config.cluster().initialCluster().size());
    assertEquals(List.of(URI.create("http://h:1")), config.cluster().initialCluster().get("b"));
  }

  @Test
  void strangeVariablesAreWarnedOfButNotThoseOfOthers() throws Exception {
    List<String> warnings =
        config(
                Map.of(
                    "METASTORE_NMAE", "x",
                    "METASTORE_NOSUCH", "x",
                    "ETCD_LOG_LEVLE", "x",
                    "METASTORE_JAVA_OPTS", "x",
                    "METASTORE_SERVICE_HOST", "x",
                    "METASTORE_PORT", "x",
                    "PATH", "x"))
            .remarks()
            .warnings();
    assertEquals(
        List.of(
            "environment variable is not a setting: ETCD_LOG_LEVLE, did you mean ETCD_LOG_LEVEL?",
            "environment variable is not a setting: METASTORE_NMAE, did you mean METASTORE_NAME?",
            "environment variable is not a setting: METASTORE_NOSUCH"),
        warnings);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "http://127.0.0.1:1|http://127.0.0.1:1|--listen-peer-urls=http://127.0.0.1:1: is also an"
            + " address of --listen-client-urls=http://127.0.0.1:1; each needs a port of its own",
        "http://127.0.0.1:2380||--listen-client-urls=http://127.0.0.1:2380: is also an address of"
            + " --listen-peer-urls=http://127.0.0.1:2380 (default); each needs a port of its own",
        "http://0.0.0.0:1|http://127.0.0.1:1|--listen-peer-urls=http://127.0.0.1:1: is also an"
            + " address of --listen-client-urls=http://0.0.0.0:1; each needs a port of its own",
        "http://127.0.0.1:1,http://[::]:1||--listen-client-urls=http://127.0.0.1:1,http://[::]:1:"
            + " must not name one address twice: http://[::]:1 includes http://127.0.0.1:1",
      })
  void addressesThatCollideAreRefused(String clients, String peers, String line) {
    List<String> flags =
        new ArrayList<>(
            List.of("listen-client-urls=" + clients, "advertise-client-urls=http://h:1"));
    if (peers != null) {
      flags.add("listen-peer-urls=" + peers);
    }
    assertEquals(line, refusal(Map.of(), flags.toArray(String[]::new)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "http://127.0.0.1:2379|is also an address of --listen-client-urls=http://127.0.0.1:2379"
            + " (default); each needs a port of its own",
        "http://0.0.0.0:2380|is also an address of --listen-peer-urls=http://127.0.0.1:2380"
            + " (default); each needs a port of its own",
        "http://127.0.0.1:1,http://0.0.0.0:1|must not name one address twice: http://0.0.0.0:1"
            + " includes http://127.0.0.1:1",
        "http://127.0.0.1:1,https://127.0.0.1:1|must not name one address with and without TLS:"
            + " give http://127.0.0.1:1 and https://127.0.0.1:1 a port each",
        "https://127.0.0.1:1|needs a certificate: set --cert-file and --key-file, or --auto-tls, or"
            + " use http://",
        "nonsense|must be URLs like http://127.0.0.1:2379, separated by commas",
      })
  void metricsUrlsThatCannotBeUsedAreRefused(String urls, String reason) {
    assertEquals(
        "--listen-metrics-urls=" + urls + ": " + reason,
        refusal(Map.of(), "listen-metrics-urls=" + urls));
  }

  @Test
  void metricsHavePortsOfTheirOwnOnRequest() throws Exception {
    assertEquals(List.of(), config(Map.of()).member().metricsUrls());
    assertEquals(List.of(), config(Map.of(), "listen-metrics-urls=").member().metricsUrls());
    assertEquals(
        List.of(URI.create("http://127.0.0.1:1"), URI.create("http://127.0.0.2:1")),
        config(Map.of(), "listen-metrics-urls=http://127.0.0.1:1,http://127.0.0.2:1")
            .member()
            .metricsUrls());
  }

  @Test
  void portsThatDifferAndAddressesThatDifferDoNotCollide() throws Exception {
    assertEquals(
        2,
        config(
                Map.of(),
                "listen-client-urls=http://127.0.0.1:1,http://127.0.0.2:1",
                "listen-peer-urls=http://127.0.0.3:1")
            .member()
            .clientUrls()
            .size());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "logger=zap",
        "snapshot-count=10000",
        "max-snapshots=5",
        "backend-batch-interval=100ms",
        "experimental-backend-bbolt-freelist-type=map",
        "metrics=basic",
        "enable-v2=false",
        "proxy=off",
        "experimental-warning-apply-duration=5s",
        "peer-client-cert-auth=false",
        "peer-cert-file=",
      })
  void whatHasNoMeaningHereIsAcceptedWherever(String flag) throws Exception {
    ServerConfig config = config(Map.of(), flag);
    assertEquals("default", config.member().name());
    int equals = flag.indexOf('=');
    String name = flag.substring(0, equals);
    String value = flag.substring(equals + 1);
    config(Map.of("ETCD_" + name.replace('-', '_').toUpperCase(Locale.ROOT), value));
    config(Map.of(), "config-file=" + file(name + ": \"" + value + "\"\n"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "peer-trusted-ca-file=/x|has no effect without --peer-cert-file and --peer-key-file",
        "discovery=http://d|",
        "proxy=on|",
        "enable-v2=perhaps|must be true or false",
        "discovery-endpoints=http://d|there is no discovery service",
        "feature-gates=NoSuchGate=true|must name gates of etcd",
        "feature-gates=AllBeta|must be a list like",
        "feature-gates=AllBeta=perhaps|must be true or false",
        "client-transport-security=x|",
      })
  void whatMustNotBeIgnoredEndsTheStartWhereverItWasWritten(String flag, String reason)
      throws Exception {
    int equals = flag.indexOf('=');
    String name = flag.substring(0, equals);
    String value = flag.substring(equals + 1);
    String said = reason == null ? "" : reason;
    String line = refusal(Map.of(), flag);
    assertTrue(line.startsWith("--" + flag + ": " + said), line);
    String variable = name.replace('-', '_').toUpperCase(Locale.ROOT);
    for (String prefix : List.of("ETCD_", "METASTORE_")) {
      String refusal = refusal(Map.of(prefix + variable, value));
      assertTrue(refusal.startsWith(prefix + variable + "=" + value + ": " + said), refusal);
    }
    Path file = file(name + ": \"" + value + "\"\n");
    String refusal = refusal(Map.of(), "config-file=" + file);
    assertTrue(refusal.startsWith(file + ": " + name + ": " + value + ": " + said), refusal);
  }

  @Test
  void featureGateTurnsCheckpointsOfLeasesOn() throws Exception {
    for (String gates :
        List.of(
            "LeaseCheckpoint=true",
            "AllAlpha=true",
            "FastLeaseKeepAlive=true,PriorityRequest=true,LeaseCheckpoint=true")) {
      assertTrue(config(Map.of(), "feature-gates=" + gates).tuning().leaseCheckpoints(), gates);
    }
    for (String gates : List.of("", "AllBeta=true", "AllAlpha=true,LeaseCheckpoint=false")) {
      assertFalse(config(Map.of(), "feature-gates=" + gates).tuning().leaseCheckpoints(), gates);
    }
  }

  @Test
  void outputsOfTheLogAreRead() throws Exception {
    assertEquals(List.of("stderr"), config(Map.of()).service().log().outputs());
    assertEquals(
        List.of("stderr", "/var/log/m.log"),
        config(Map.of(), "log-outputs=default,stderr,/var/log/m.log").service().log().outputs());
    assertEquals(
        List.of("stderr"),
        config(Map.of(), "log-outputs=systemd/journal").service().log().outputs());
    assertEquals(LogLevel.ERROR, config(Map.of(), "log-level=fatal").service().log().level());
  }

  @Test
  void unsafeLogIsWarnedOf() throws Exception {
    assertEquals(RaftLogOptions.DEFAULT, config(Map.of()).engine().log());
    ServerConfig config = config(Map.of("ETCD_UNSAFE_NO_FSYNC", "true"), "wal-dir=/w");
    assertEquals(
        new RaftLogOptions(Optional.of(Path.of("/w")), false, "builtin"), config.engine().log());
    assertEquals(
        List.of("ETCD_UNSAFE_NO_FSYNC=true: " + RaftLogSettings.UNSAFE),
        config.remarks().warnings());
  }

  @Test
  void snapshotsNeedADirectory() throws Exception {
    assertEquals(List.of(), config(Map.of()).engine().backups());
    assertEquals(
        List.of(BackupPlan.snapshots(Path.of("/b").toUri()).every(Duration.ofHours(6))),
        config(Map.of(), "snapshot-dir=/b", "snapshot-schedule=6h").engine().backups());
    assertEquals(
        "--snapshot-schedule=6h: needs --snapshot-dir, a directory for them",
        refusal(Map.of(), "snapshot-schedule=6h"));
  }

  @Test
  void comparisonsOfMembersHaveEtcdsFlags() throws Exception {
    assertEquals(DivergenceOptions.DEFAULT, config(Map.of()).maintenance().divergence());
    assertEquals(Duration.ofDays(1), DivergenceOptions.DEFAULT.wholeInterval());
    DivergenceOptions all =
        new DivergenceOptions(
            DivergenceOptions.DEFAULT.interval(), false, Duration.ofHours(2), true, true);
    assertEquals(
        all,
        config(
                Map.of("ETCD_EXPERIMENTAL_CORRUPT_CHECK_TIME", "2h"),
                "on-corruption=stop",
                "experimental-compact-hash-check-enabled=true",
                "feature-gates=InitialCorruptCheck=true")
            .maintenance()
            .divergence());
  }

  @Test
  void portZeroIsAFreePortThatOthersLearn() throws Exception {
    ServerConfig.MemberSettings member =
        config(
                Map.of(),
                "listen-client-urls=http://0.0.0.0:0",
                "advertise-client-urls=http://a:0",
                "listen-peer-urls=http://127.0.0.1:0")
            .member();
    int port = member.clientUrls().getFirst().getPort();
    assertTrue(port > 0, member::toString);
    assertEquals(List.of(URI.create("http://a:" + port)), member.advertiseClientUrls());
    assertTrue(member.peerUrls().getFirst().getPort() > 0, member::toString);
    assertEquals(member.peerUrls(), member.advertisePeerUrls());
  }

  @Test
  void discoveryReplacesTheInitialCluster() {
    assertEquals(
        "--discovery-srv=example.org: must not be set together with --initial-cluster",
        refusal(Map.of(), "discovery-srv=example.org", "initial-cluster=default=http://a:1"));
  }

  @Test
  void experimentalNamesAndPlainOnesAreOneSetting() throws Exception {
    assertEquals(
        Duration.ofSeconds(5),
        config(Map.of(), "experimental-watch-progress-notify-interval=5s")
            .tuning()
            .watchProgressInterval());
    assertTrue(config(Map.of("ETCD_ENABLE_LEASE_CHECKPOINT", "true")).tuning().leaseCheckpoints());
    Path file = file("experimental-max-learners: 3\n");
    assertEquals(3, config(Map.of(), "config-file=" + file).cluster().learnersMax());
    assertEquals(
        "--experimental-max-learners=x: must be a whole number from 0 to 100",
        refusal(Map.of(), "experimental-max-learners=x"));
  }

  @Test
  void trickyMistakesAreToldPlainly() throws Exception {
    assertEquals(
        "--config-file=" + folder + ": is a directory, not a file",
        refusal(Map.of(), "config-file=" + folder));
    Path file = file("name: x\nconfig-file: y\n");
    assertEquals(
        List.of(file + ":2: config-file is ignored inside a configuration file"),
        config(Map.of(), "config-file=" + file).remarks().warnings());
    assertEquals(
        "--initial-cluster=default=http://127.0.0.1:2380,default=http://127.0.0.1:2381: must give"
            + " \"default\" the URLs of --initial-advertise-peer-urls, http://127.0.0.1:2380",
        refusal(
            Map.of(),
            "initial-cluster=default=http://127.0.0.1:2380,default=http://127.0.0.1:2381"));
    assertEquals(
        "--auto-compaction-retention=-1: must be a number of hours or a duration such as 30m or"
            + " 1h30m, or 0 for no compaction",
        refusal(Map.of(), "auto-compaction-retention=-1"));
    assertEquals(
        "--advertise-client-urls=foo: must be URLs like http://127.0.0.1:2379, separated by commas",
        refusal(Map.of(), "advertise-client-urls=foo"));
    assertEquals(
        "--advertise-client-urls=localhost:2379: must be URLs that begin with http:// or"
            + " https:// or unix:// or unixs://, separated by commas",
        refusal(Map.of(), "advertise-client-urls=localhost:2379"));
  }

  @Test
  void whatMeansNothingHereIsTold() throws Exception {
    ServerConfig config =
        config(Map.of("ETCD_LOGGER", "zap"), "snapshot-count=5", "enable-pprof=true");
    assertEquals(List.of("ETCD_LOGGER=zap", "--snapshot-count=5"), config.remarks().ignored());
    assertEquals(
        List.of(
            "--enable-pprof=true has no effect: there is no /debug/pprof; use JFR or runtime/bin/jcmd"),
        config.remarks().warnings());
  }

  @Test
  void connectionsAreHeldToWhatEtcdsFlagsSay() throws Exception {
    assertEquals(ConnectionLimits.defaults(), config(Map.of()).service().connections());
    assertEquals(
        new ConnectionLimits(
            new ConnectionLimits.Pings(
                Duration.ofMillis(500), Duration.ZERO, Duration.ofSeconds(1)),
            ConnectionLimits.HANDSHAKE_MAX,
            7,
            100,
            10,
            new ConnectionLimits.Spreading(Duration.ofHours(1), true)),
        config(
                Map.of("ETCD_GRPC_KEEPALIVE_INTERVAL", "0"),
                "grpc-keepalive-min-time=500ms",
                "grpc-keepalive-timeout=1s",
                "max-concurrent-streams=7",
                "client-connection-age-max=1h",
                "rebalance-client-connections=true",
                "client-connections-max=100",
                "client-address-connections-max=10")
            .service()
            .connections());
  }
}

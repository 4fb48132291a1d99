package io.metastore.app.config;

import io.metastore.api.AutoCluster;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.app.config.ServerConfig.Directories;
import io.metastore.app.config.ServerConfig.EngineSettings;
import io.metastore.app.config.ServerConfig.LogSettings;
import io.metastore.app.config.ServerConfig.MemberSettings;
import io.metastore.app.config.ServerConfig.MembershipSettings;
import io.metastore.app.config.ServerConfig.Remarks;
import io.metastore.app.config.ServerConfig.ServiceSettings;
import io.metastore.app.config.ServerConfig.Tls;
import io.metastore.app.config.value.CompactionMode;
import io.metastore.app.config.value.CompactionRetention;
import io.metastore.raft.directory.MemberFolder;
import io.metastore.raft.options.ClusterOptions;
import io.metastore.raft.options.RaftLogOptions;
import io.metastore.raft.options.TuningOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks the values that were found for the settings, and makes a server's options of them. */
final class ServerConfigReader {
  /** Follows a value in a message if the operator has not given it. */
  static final String DEFAULT = " (default)";

  private static final int HEARTBEATS_PER_ELECTION_MIN = 5;

  private ServerConfigReader() {}

  /**
   * Reads every setting.
   *
   * @param starts false for a member that will not serve
   */
  static ServerConfig read(
      Resolution found, Map<String, String> environment, Dialect dialect, boolean starts)
      throws ConfigException {
    String name = found.get(Settings.NAME);
    ListenAddresses listen = ListenAddresses.of(found);
    AdvertisedUrls advertised =
        AdvertisedUrls.of(found, Settings.ADVERTISE_CLIENT_URLS, listen.clients());
    Path dataDirectory =
        Resolution.absolute(
            found.optional(Settings.DATA_DIR).orElseGet(() -> defaultDirectory(found, dialect)));
    ClientSecurity security = ClientSecurity.of(found, dataDirectory);
    Value clientUrls = found.value(Settings.LISTEN_CLIENT_URLS);
    Value httpUrls = found.value(HttpSettings.LISTEN_CLIENT_HTTP_URLS);
    Value metricsUrls = found.value(Settings.LISTEN_METRICS_URLS);
    security.port().check(TlsFlags.CLIENTS, clientUrls, listen.clients());
    security.port().check(TlsFlags.CLIENTS, httpUrls, listen.http());
    security.port().check(TlsFlags.CLIENTS, metricsUrls, listen.metrics());
    if (starts) {
      security.requireChecked(found, listen);
    }
    PeerSetup peers =
        PeerSetup.of(found, dataDirectory, listen.peers(), Hosts.SYSTEM, starts, dialect);
    Optional<AutoCluster> automatic = AutoClusterSettings.options(found, peers);
    Duration election = electionTimeout(found);
    TuningOptions tuning = tuning(found, election);
    Resolution.IgnoredFlags ignored = found.ignoredFlags(dataDirectory);
    return new ServerConfig(
        new MemberSettings(
            name,
            new Directories(
                dataDirectory, MemberFolder.home(dataDirectory, dialect == Dialect.ETCD)),
            listen.clients(),
            advertised.urls(),
            automatic.isPresent() ? List.of() : peers.listenUrls(),
            peers.advertiseUrls(),
            listen.metrics()),
        new EngineSettings(
            found.get(Settings.STORAGE_ENGINE),
            MemoryLimit.engineSettings(found, MemoryLimit.heapBytes()),
            found.optional(Settings.PLUGINS_DIR).map(Resolution::absolute),
            raftLog(found),
            BackupSettings.plans(found)),
        new MembershipSettings(
            cluster(found, peers),
            automatic,
            Optional.of(found.get(Settings.FINALIZE_UPGRADES_AFTER)).filter(Duration::isPositive)),
        tuning,
        MaintenanceSettings.options(found),
        service(
            found,
            tuning.requestTimeout(),
            HttpSettings.options(found, listen.http()),
            security,
            peers.security()),
        new Remarks(
            ignored.ignored(),
            warnings(
                found,
                ignored,
                Stream.of(
                        advertised.warnings(),
                        peers.warnings(),
                        security.port().warnings(clientUrls, listen.clients()),
                        security.port().warnings(httpUrls, listen.http()))
                    .flatMap(List::stream)
                    .toList(),
                environment),
            spelled(found, dialect)));
  }

  private static RaftLogOptions raftLog(Resolution found) throws ConfigException {
    return new RaftLogOptions(
        found.optional(RaftLogSettings.WAL_DIR).map(Resolution::absolute),
        !found.get(RaftLogSettings.UNSAFE_NO_FSYNC),
        found.get(RaftLogSettings.PEER_TRANSPORT));
  }

  private static TuningOptions tuning(Resolution found, Duration election) throws ConfigException {
    return new TuningOptions(
        found.get(Settings.HEARTBEAT_INTERVAL),
        election,
        found.get(Settings.WATCH_PROGRESS_NOTIFY_INTERVAL),
        found.get(Settings.LEASE_CHECKPOINT)
            || found.get(FeatureGates.FEATURE_GATES).leaseCheckpoints(),
        Duration.ofSeconds(found.get(AuthSettings.AUTH_TOKEN_TTL)),
        new TuningOptions.Limits(
            found.get(Settings.PROPOSAL_QUEUE_MAX),
            found.get(Settings.MAX_REQUEST_BYTES),
            found.get(Settings.MAX_TXN_OPS),
            found.get(Settings.MAX_KEY_BYTES),
            found.optional(Settings.REQUEST_TIMEOUT).orElse(Duration.ZERO)),
        MemoryBudget.ofHeap().bytes());
  }

  private static ServiceSettings service(
      Resolution found,
      Duration requestTimeout,
      HttpOptions http,
      ClientSecurity security,
      PeerSecurity peers)
      throws ConfigException {
    return new ServiceSettings(
        requestTimeout,
        AuthSettings.options(found),
        ConnectionSettings.limits(found),
        new Tls(security, peers),
        http,
        found.get(Settings.METRICS),
        new LogSettings(
            found.get(LoggingSettings.LOG_LEVEL),
            found.get(LoggingSettings.LOG_FORMAT),
            found.get(LoggingSettings.LOG_OUTPUTS),
            LoggingSettings.rotation(found),
            AuditSettings.options(found),
            LoggingSettings.slowRequests(found)));
  }

  private static Path defaultDirectory(Resolution found, Dialect dialect) {
    return DefaultDirectory.of(found.value(Settings.NAME), Path.of(""), dialect);
  }

  private static Map<String, String> spelled(Resolution found, Dialect dialect) {
    Map<String, String> spelled = new HashMap<>(found.spelled());
    if (!found.present(Settings.DATA_DIR)) {
      spelled.put(
          Settings.DATA_DIR.name(),
          Settings.DATA_DIR.flag() + "=" + defaultDirectory(found, dialect) + DEFAULT);
    }
    return spelled;
  }

  private static List<String> warnings(
      Resolution found,
      Resolution.IgnoredFlags ignored,
      List<String> ofUrls,
      Map<String, String> environment)
      throws ConfigException {
    List<String> warnings = new ArrayList<>(ignored.warnings());
    warnings.addAll(StrayValues.warnings(found));
    warnings.addAll(ofUrls);
    warnings.addAll(MemoryLimit.warnings(found));
    warnings.addAll(LoggingSettings.warnings(found));
    warnings.addAll(BackupSettings.warnings(found));
    if (found.get(RaftLogSettings.UNSAFE_NO_FSYNC)) {
      warnings.add(
          found.value(RaftLogSettings.UNSAFE_NO_FSYNC).spelled() + ": " + RaftLogSettings.UNSAFE);
    }
    Value retention = found.value(Settings.AUTO_COMPACTION_RETENTION);
    if (found.get(Settings.AUTO_COMPACTION_MODE) == CompactionMode.REVISION
        && CompactionRetention.isDuration(retention.text())) {
      warnings.add(
          retention.spelled()
              + ": in the mode revision, a duration keeps a revision for each nanosecond, as in"
              + " etcd; use --auto-compaction-mode=periodic");
    }
    for (String variable : Resolution.unknownVariables(environment)) {
      warnings.add("environment variable is not a setting: " + variable);
    }
    return warnings;
  }

  private static ClusterOptions cluster(Resolution found, PeerSetup peers) throws ConfigException {
    return new ClusterOptions(
        peers.initialCluster(),
        found.get(Settings.INITIAL_CLUSTER_TOKEN),
        peers.entry(),
        new ClusterOptions.Recovery(
            found.get(Settings.FORCE_NEW_CLUSTER), found.get(Settings.KEEP_REVISION)),
        found.get(Settings.PRE_VOTE),
        found.get(Settings.STRICT_RECONFIG_CHECK),
        found.get(Settings.MAX_LEARNERS));
  }

  private static Duration electionTimeout(Resolution found) throws ConfigException {
    Duration election = found.get(Settings.ELECTION_TIMEOUT);
    Duration heartbeat = found.get(Settings.HEARTBEAT_INTERVAL);
    Duration min = Duration.ofMillis(heartbeat.toMillis() * HEARTBEATS_PER_ELECTION_MIN);
    if (election.compareTo(min) < 0) {
      boolean electionGiven = found.value(Settings.ELECTION_TIMEOUT).given();
      throw electionGiven
          ? found
              .value(Settings.ELECTION_TIMEOUT)
              .refuse("must be at least 5 times the heartbeat interval, " + min.toMillis())
          : found
              .value(Settings.HEARTBEAT_INTERVAL)
              .refuse("must be at most a fifth of the election timeout, " + election.toMillis());
    }
    return election;
  }
}

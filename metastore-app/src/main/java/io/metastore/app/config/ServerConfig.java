package io.metastore.app.config;

import io.metastore.api.AutoCluster;
import io.metastore.api.backup.BackupPlan;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.app.config.value.CompactionMode;
import io.metastore.app.config.value.CompactionRetention;
import io.metastore.app.config.value.LogFormat;
import io.metastore.app.config.value.LogLevel;
import io.metastore.app.config.value.LogRotation;
import io.metastore.app.config.value.MetricsDetail;
import io.metastore.raft.directory.MemberFolder;
import io.metastore.raft.options.ClusterOptions;
import io.metastore.raft.options.MaintenanceOptions;
import io.metastore.raft.options.RaftLogOptions;
import io.metastore.raft.options.StartException;
import io.metastore.raft.options.TuningOptions;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checked settings of a server.
 *
 * @param member this member and its addresses
 * @param engine the storage engine
 * @param membership the cluster that this member belongs to
 * @param tuning intervals and limits of the node
 * @param maintenance limits of the store's size
 * @param service service for clients, and the log
 * @param remarks warnings, and the settings as the operator wrote them
 */
public record ServerConfig(
    MemberSettings member,
    EngineSettings engine,
    MembershipSettings membership,
    TuningOptions tuning,
    MaintenanceOptions maintenance,
    ServiceSettings service,
    Remarks remarks) {
  /**
   * Cluster of a member.
   *
   * @param automatic replaces the name and the list of members; empty for a fixed list
   */
  public record MembershipSettings(
      ClusterOptions cluster, Optional<AutoCluster> automatic, Optional<Duration> finalizeAfter) {}

  /**
   * Identity and addresses of a member.
   *
   * @param clientUrls URLs on which clients are served
   * @param advertiseClientUrls URLs that clients get in the member list
   * @param peerUrls URLs on which the other members are served; none if the instance chooses
   * @param advertisePeerUrls URLs that the other members get
   * @param metricsUrls URLs for health and metrics besides the client port; may be empty
   */
  public record MemberSettings(
      String name,
      Directories directories,
      List<URI> clientUrls,
      List<URI> advertiseClientUrls,
      List<URI> peerUrls,
      List<URI> advertisePeerUrls,
      List<URI> metricsUrls) {
    /** Returns the absolute path of {@code --data-dir}. */
    public Path namedDirectory() {
      return directories.named();
    }

    /** Returns the directory of the member's files. */
    public Path dataDirectory() {
      return directories.data();
    }
  }

  /**
   * Places of a member.
   *
   * @param data the named directory, or its {@link MemberFolder}
   */
  public record Directories(Path named, Path data) {}

  /**
   * Settings of the storage engine and of the Raft log.
   *
   * @param settings the engine's own settings
   * @param pluginsDirectory absolute path; empty for the folder of the distribution
   * @param backups backups that the server saves by itself
   */
  public record EngineSettings(
      String name,
      Map<String, String> settings,
      Optional<Path> pluginsDirectory,
      RaftLogOptions log,
      List<BackupPlan> backups) {}

  /**
   * Service for clients.
   *
   * @param requestTimeout longest time of a request
   * @param auth authentication of clients
   * @param connections limits of each client's connection
   * @param tls TLS of all ports
   * @param http HTTP for clients
   * @param metrics what {@code /metrics} shows
   */
  public record ServiceSettings(
      Duration requestTimeout,
      AuthOptions auth,
      ConnectionLimits connections,
      Tls tls,
      HttpOptions http,
      MetricsDetail metrics,
      LogSettings log) {}

  /**
   * TLS of a server.
   *
   * @param clients TLS of the ports for clients and metrics
   * @param peers TLS between members
   */
  public record Tls(ClientSecurity clients, PeerSecurity peers) {}

  /**
   * Log of the process.
   *
   * @param outputs {@code stderr}, {@code stdout} and paths of files
   * @param rotation the rules for these files; null to let them grow
   * @param audit the audit log; empty for none
   */
  public record LogSettings(
      LogLevel level,
      LogFormat format,
      List<String> outputs,
      @Nullable LogRotation rotation,
      Optional<AuditOptions> audit,
      SlowRequestLimits slowRequests) {}

  /**
   * Remarks on the settings.
   *
   * @param ignored flags of etcd that have no effect, as the operator wrote them
   * @param warnings warnings about settings, one line each
   * @param spelled each setting as the operator wrote it, by name, for messages
   */
  public record Remarks(List<String> ignored, List<String> warnings, Map<String, String> spelled) {}

  private static final String DEFAULT = " (default)";
  private static final int HEARTBEATS_PER_ELECTION_MIN = 5;

  /**
   * Finds and checks every setting in MetaStore's own dialect, for a command that does not serve.
   */
  public static ServerConfig of(Map<String, List<String>> flags, Map<String, String> environment)
      throws ConfigException {
    return of(Resolution.of(flags, environment), environment, Dialect.METASTORE, true);
  }

  /**
   * Finds and checks every setting of a server.
   *
   * @param flags values of each flag, by the name of the setting
   * @param environment environment variables of the process
   * @throws ConfigException for the first value that cannot be used
   */
  public static ServerConfig of(
      Map<String, List<String>> flags, Map<String, String> environment, Dialect dialect)
      throws ConfigException {
    Resolution found = Resolution.of(flags, environment, dialect);
    ServerConfig config = of(found, environment, dialect, true);
    LostSettings.check(found, config.member().namedDirectory(), dialect);
    CertificateNote.check(found, config);
    MissingAutoCluster.check(found, config.member().namedDirectory());
    StrayValues.requirePlainIfNew(found, config.member().namedDirectory());
    return config;
  }

  /** Resolves the settings of a member that is restored, and does not start. */
  public static ServerConfig ofRestore(
      Map<String, List<String>> flags, Map<String, String> environment) throws ConfigException {
    return of(
        Resolution.of(flags, environment, Dialect.METASTORE),
        environment,
        Dialect.METASTORE,
        false);
  }

  private static ServerConfig of(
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

  /** Returns the cluster by the flags for a fixed list of members. */
  public ClusterOptions cluster() {
    return membership.cluster();
  }

  /** Returns true if the data directory is MetaStore's default, which is not that of etcd. */
  public boolean hasDefaultDataDirectory() {
    return spelled(Settings.DATA_DIR.name()).endsWith(Dialect.METASTORE.suffix() + DEFAULT);
  }

  /** Returns a setting and its value as the operator wrote them, for messages. */
  public String spelled(String setting) {
    return remarks.spelled().getOrDefault(setting, setting);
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

  /** Returns the reason for a refused start, with the setting as the operator wrote it. */
  public String describe(StartException refusal) {
    String message = String.valueOf(refusal.getMessage());
    return refusal
        .setting()
        .filter(remarks.spelled()::containsKey)
        .map(setting -> spelled(setting) + ": " + refusal.reason())
        .orElse(message);
  }

  private static ClusterOptions cluster(Resolution found, PeerSetup peers) throws ConfigException {
    return new ClusterOptions(
        peers.initialCluster(),
        found.get(Settings.INITIAL_CLUSTER_TOKEN),
        peers.entry(),
        found.get(Settings.FORCE_NEW_CLUSTER),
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

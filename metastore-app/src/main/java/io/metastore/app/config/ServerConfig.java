package io.metastore.app.config;

import io.metastore.api.AutoCluster;
import io.metastore.api.backup.BackupPlan;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

  /**
   * Finds and checks every setting in MetaStore's own dialect, for a command that does not serve.
   */
  public static ServerConfig of(Map<String, List<String>> flags, Map<String, String> environment)
      throws ConfigException {
    return ServerConfigReader.read(
        Resolution.of(flags, environment), environment, Dialect.METASTORE, true);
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
    ServerConfig config = ServerConfigReader.read(found, environment, dialect, true);
    LostSettings.check(found, config.member().namedDirectory(), dialect);
    CertificateNote.check(found, config);
    MissingAutoCluster.check(found, config.member().namedDirectory());
    StrayValues.requirePlainIfNew(found, config.member().namedDirectory());
    return config;
  }

  /** Resolves the settings of a member that is restored, and does not start. */
  public static ServerConfig ofRestore(
      Map<String, List<String>> flags, Map<String, String> environment) throws ConfigException {
    return ServerConfigReader.read(
        Resolution.of(flags, environment, Dialect.METASTORE),
        environment,
        Dialect.METASTORE,
        false);
  }

  /** Returns the cluster by the flags for a fixed list of members. */
  public ClusterOptions cluster() {
    return membership.cluster();
  }

  /** Returns true if the data directory is MetaStore's default, which is not that of etcd. */
  public boolean hasDefaultDataDirectory() {
    return spelled(Settings.DATA_DIR.name())
        .endsWith(Dialect.METASTORE.suffix() + ServerConfigReader.DEFAULT);
  }

  /** Returns a setting and its value as the operator wrote them, for messages. */
  public String spelled(String setting) {
    return remarks.spelled().getOrDefault(setting, setting);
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
}

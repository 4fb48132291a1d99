package io.metastore.api;

import io.metastore.api.backup.BackupPlan;
import io.metastore.api.memory.MemoryBudget;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Values that an {@link EmbeddedSetup} has collected. For MetaStore's own modules; any release may
 * change this class. Its fields change only before their setup is created. Thread-safe afterwards.
 *
 * @hidden
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know this standard tag.
public final class OpenOptions implements Cloneable {
  /** Name and token of a member that the program has not named. */
  public static final String ALONE = "embedded";

  /** Default time between two heartbeats, as in etcd. */
  public static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(100);

  /** Default time without a leader until an election, as in etcd. */
  public static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

  static final String BUILT_IN = "builtin";

  @Nullable Path directory;
  String storage = "memory";
  Map<String, String> storageSettings = Map.of();
  String name = ALONE;
  URI peerUrl = URI.create("http://127.0.0.1:2380");
  Map<String, List<URI>> founders = Map.of(name, List.of(peerUrl));
  String token = ALONE;
  Bootstrap bootstrap = new Bootstrap.Found();
  @Nullable AutoCluster cluster;
  @Nullable InetSocketAddress peerListen;
  // The address of the peer URL; null until the member is named.
  @Nullable InetSocketAddress peerAddress;
  boolean needsPeers;
  String peerTransport = BUILT_IN;
  Duration heartbeatInterval = HEARTBEAT_INTERVAL;
  Duration electionTimeout = ELECTION_TIMEOUT;
  @Nullable TlsSource tls;
  @Nullable InetSocketAddress clients;
  Duration requestTimeout = ConnectOptions.REQUEST_TIMEOUT;
  long memoryBytes = MemoryBudget.ofHeap().bytes();
  int keyBytesMax;
  int requestBytesMax;
  int txnOpsMax;
  Duration history = Duration.ofHours(1);
  long revisions;
  boolean defaultHistory = true;
  long quotaBytes = -1;
  boolean quotaAutoDisarm;
  List<BackupPlan> backups = List.of();
  @Nullable Duration finalizeAfter;

  OpenOptions() {}

  /** Returns a changed copy. */
  OpenOptions edit(Consumer<OpenOptions> change) {
    try {
      OpenOptions copy = (OpenOptions) clone();
      change.accept(copy);
      return copy;
    } catch (CloneNotSupportedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the settings of automatic membership; empty if the program chooses the members. */
  public Optional<AutoCluster> cluster() {
    return Optional.ofNullable(cluster)
        .map(given -> peerListen == null ? given : given.withPeerListen(peerListen));
  }

  /** Returns where a named member listens for the others. Port 0 means that it does not listen. */
  public InetSocketAddress peerListen() {
    return peerAddress == null
        ? new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)
        : Objects.requireNonNullElse(peerListen, peerAddress);
  }

  /** Returns the directory of the log and the data; empty for a temporary one. */
  public Optional<Path> directory() {
    return Optional.ofNullable(directory);
  }

  /** Returns the name of the storage engine. */
  public String storage() {
    return storage;
  }

  /** Returns the settings of the storage engine. */
  public Map<String, String> storageSettings() {
    return storageSettings;
  }

  /** Returns the name of the member. */
  public String name() {
    return name;
  }

  /** Returns the URL at which the other members reach this one. */
  public URI peerUrl() {
    return peerUrl;
  }

  /** Returns the peer URLs of the founders by their names. */
  public Map<String, List<URI>> founders() {
    return founders;
  }

  /** Returns the text that distinguishes clusters with equal members. */
  public String token() {
    return token;
  }

  /** Returns the way into the cluster while the directory is empty. */
  public Bootstrap bootstrap() {
    return bootstrap;
  }

  /** Returns the name of the transport between the members. */
  public String peerTransport() {
    return peerTransport;
  }

  /** Returns the time between two heartbeats of the leader. */
  public Duration heartbeatInterval() {
    return heartbeatInterval;
  }

  /** Returns the time without a leader until an election. */
  public Duration electionTimeout() {
    return electionTimeout;
  }

  /** Returns the key and the CAs of all ports; empty for connections in the clear. */
  public Optional<TlsSource> tls() {
    return Optional.ofNullable(tls);
  }

  /** Returns the address of the port for clients; empty for no port. */
  public Optional<InetSocketAddress> clients() {
    return Optional.ofNullable(clients);
  }

  /** Returns the time that a call may take. */
  public Duration requestTimeout() {
    return requestTimeout;
  }

  /** Returns the memory budget. */
  public long memoryBytes() {
    return memoryBytes;
  }

  /** Returns the length of the longest key; 0 for no limit. */
  public int keyBytesMax() {
    return keyBytesMax;
  }

  /** Returns the size of the largest write; 0 for the default. */
  public int requestBytesMax() {
    return requestBytesMax;
  }

  /** Returns the most operations in a branch of a transaction; 0 for the default. */
  public int txnOpsMax() {
    return txnOpsMax;
  }

  /** Returns the age up to which history is kept; zero for no such limit. */
  public Duration history() {
    return history;
  }

  /** Returns the number of revisions that are kept; 0 for no such limit. */
  public long revisions() {
    return revisions;
  }

  /**
   * Returns true if the program has not chosen the limit of the history. That limit deletes nothing
   * during its first period in a used directory.
   */
  public boolean defaultHistory() {
    return defaultHistory;
  }

  /** Returns the quota; 0 for 2 GiB, negative for none. */
  public long quotaBytes() {
    return quotaBytes;
  }

  /** Returns true if the store disarms its alarm by itself. */
  public boolean quotaAutoDisarm() {
    return quotaAutoDisarm;
  }

  /** Returns at most one archive and one plan of snapshots. */
  public List<BackupPlan> backups() {
    return backups;
  }

  /** Returns the time after which an upgrade is finalized; empty for never. */
  public Optional<Duration> finalizeAfter() {
    return Optional.ofNullable(finalizeAfter);
  }
}

package io.metastore.api;

import static java.util.Objects.requireNonNull;

import io.metastore.api.backup.BackupPlan;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.api.host.Arguments;
import io.metastore.api.host.CanIgnoreReturnValue;
import io.metastore.api.host.CheckReturnValue;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.net.HostPort;
import io.metastore.api.provider.EmbeddedProvider;
import io.metastore.api.provider.Providers;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Builder of a store in this JVM. It begins with {@link Metastore#embedded}.
 *
 * <pre>{@code
 * Metastore store = Metastore.embedded(Path.of("data"))
 *     .inCluster("shop", "shop-peers:2380")
 *     .withTls(TlsSource.ofPem(certificate, key, authorities))
 *     .open();
 * }</pre>
 *
 * <p>Immutable: each method returns a changed copy. Different options can be set in any order, and
 * a second value of an option replaces the first. A value that is out of range, or contradicts
 * another, is an {@link IllegalArgumentException}.
 */
@CheckReturnValue
public final class EmbeddedSetup {

  /** Sockets take a multiple of the election timeout, as an int of milliseconds. */
  private static final int ELECTION_DAYS_MAX = 7;

  private final OpenOptions options;

  EmbeddedSetup(OpenOptions options) {
    boolean named = options.peerAddress != null;
    if (options.cluster != null && (named || !(options.bootstrap instanceof Bootstrap.Found))) {
      throw new IllegalArgumentException(
          "an AutoCluster chooses its members, but the options name "
              + (named ? options.name : options.bootstrap));
    }
    this.options = options;
    // Checks the address to listen on.
    var _ = options.cluster();
  }

  /**
   * Makes the store an instance of a cluster that looks after its own members, with the arguments
   * and defaults of {@link AutoCluster#of}.
   *
   * @see #inCluster(AutoCluster)
   */
  public EmbeddedSetup inCluster(String token, String... addresses) {
    return inCluster(AutoCluster.of(token, List.of(addresses)));
  }

  /**
   * Makes the store an instance of a cluster that looks after its own members. {@link #open} then
   * returns when the instance has caught up, and another one may stop. Closing the store first
   * hands over its leadership, and its vote if there is a successor. Excludes {@link #asMember} and
   * {@link #withBootstrap}.
   */
  public EmbeddedSetup inCluster(AutoCluster settings) {
    return edit(copy -> copy.cluster = requireNonNull(settings, "settings"));
  }

  /**
   * Makes the store a member of a cluster whose members the program chooses. {@link #open} refuses
   * other founders for a store that has always been alone; they must be {@linkplain #joining
   * joining} it.
   *
   * @param founders peer URL of each founder by its name, this member included
   * @param token text that all members of the cluster have, and no others
   */
  public EmbeddedSetup asMember(String name, Map<String, URI> founders, String token) {
    URI own = founders.get(name);
    if (own == null) {
      throw new IllegalArgumentException(
          name + " is not in the initial cluster " + founders.keySet());
    }
    Map<String, List<URI>> urls = new HashMap<>();
    founders.forEach((founder, url) -> urls.put(founder, List.of(url)));
    return asMember(name, own, urls, token);
  }

  /** Names a member that founds a cluster alone, or is {@linkplain #joining joining} one. */
  public EmbeddedSetup asMember(String name, URI peerUrl, String token) {
    return asMember(name, Map.of(name, peerUrl), token);
  }

  /** Like {@link #asMember(String, Map, String)}, for founders that have several peer URLs. */
  public EmbeddedSetup asMember(
      String name, URI peerUrl, Map<String, List<URI>> founders, String token) {
    HostPort address = HostPort.of(peerUrl);
    return edit(
        copy -> {
          copy.name = requireNonNull(name, "name");
          copy.peerUrl = peerUrl;
          copy.peerAddress = new InetSocketAddress(address.host(), address.port());
          copy.founders = Map.copyOf(founders);
          copy.token = requireNonNull(token, "token");
        });
  }

  /**
   * Lets the member of {@link #asMember} join a running cluster. It gets its vote when it has
   * caught up.
   *
   * @param members peer URLs of one or more members
   */
  public EmbeddedSetup joining(URI... members) {
    return withBootstrap(new Bootstrap.Join(membersWith(members), true, false));
  }

  /**
   * Makes the member of {@link #asMember} a {@linkplain Bootstrap.Join#asReplica replica}: a local
   * copy of a running cluster that never votes.
   *
   * @param voters peer URLs of one or more voters
   */
  public EmbeddedSetup asReplicaOf(URI... voters) {
    return withBootstrap(Bootstrap.Join.asReplica(membersWith(voters)));
  }

  private List<URI> membersWith(URI... more) {
    List<URI> named = options.bootstrap instanceof Bootstrap.Join join ? join.members() : List.of();
    return Stream.concat(named.stream(), Stream.of(more)).distinct().toList();
  }

  /** Sets how the member of {@link #asMember} gets into its cluster. By default it is a founder. */
  public EmbeddedSetup withBootstrap(Bootstrap way) {
    return edit(
        copy -> {
          copy.bootstrap = requireNonNull(way, "bootstrap");
          copy.needsPeers = true;
        });
  }

  /** Sets where the store listens for other members. The default is the address of its peer URL. */
  public EmbeddedSetup withPeerListen(InetSocketAddress address) {
    return edit(
        copy -> {
          copy.peerListen = requireNonNull(address, "peerListen");
          copy.needsPeers = true;
        });
  }

  /**
   * Sets the transport between the members, which all of them must share.
   *
   * @param name {@code builtin}, the default, or {@code grpc}, which needs {@code
   *     metastore-transport-grpc}
   */
  public EmbeddedSetup withPeerTransport(String name) {
    return edit(copy -> copy.peerTransport = requireNonNull(name, "peerTransport"));
  }

  /**
   * Sets how soon a lost leader is replaced.
   *
   * @param heartbeat time between two heartbeats of the leader; 100 ms by default
   * @param timeout time without a leader until an election, at least five heartbeats; 1 s by
   *     default
   */
  public EmbeddedSetup withElections(Duration heartbeat, Duration timeout) {
    return edit(
        copy -> {
          copy.heartbeatInterval = electionTime(heartbeat, "heartbeatInterval");
          copy.electionTimeout = electionTime(timeout, "electionTimeout");
        });
  }

  /**
   * Turns on TLS for all ports. Other members and clients then need a certificate of a trusted CA,
   * and peer URLs begin with {@code https}.
   *
   * @param source has both a key and CAs
   */
  public EmbeddedSetup withTls(TlsSource source) {
    if (source instanceof TlsSource.Pem files && files.authorities().isEmpty()) {
      throw new IllegalArgumentException("a member needs a file of trusted CAs: " + source);
    }
    if (source instanceof TlsSource.Pem files && !files.hasKey()) {
      throw new IllegalArgumentException(
          "a member needs a certificate and its key: use TlsSource.ofPem");
    }
    return edit(copy -> copy.tls = requireNonNull(source, "tls"));
  }

  /** Opens a port for etcd's clients; port 0 chooses a free one. By default there is none. */
  public EmbeddedSetup servingClients(InetSocketAddress address) {
    return edit(copy -> copy.clients = requireNonNull(address, "clients"));
  }

  /** Sets the directory of the log and the data. The storage engine stays the same. */
  public EmbeddedSetup withDirectory(Path directory) {
    return edit(copy -> copy.directory = requireNonNull(directory, "directory"));
  }

  /** Chooses the storage engine by its name, such as {@code rocksdb} or {@code memory}. */
  public EmbeddedSetup withStorage(String name) {
    return withStorage(name, Map.of());
  }

  /** Chooses the storage engine and its settings. A second call for that engine adds settings. */
  public EmbeddedSetup withStorage(String name, Map<String, String> settings) {
    boolean same = requireNonNull(name, "storage").equals(options.storage);
    Map<String, String> all = new HashMap<>(same ? options.storageSettings : Map.of());
    all.putAll(settings);
    return edit(
        copy -> {
          copy.storage = name;
          copy.storageSettings = Map.copyOf(all);
        });
  }

  /** Sets the time that a call may take. The default is 7 seconds. */
  public EmbeddedSetup withRequestTimeout(Duration timeout) {
    return edit(copy -> copy.requestTimeout = Arguments.limited(timeout, "requestTimeout"));
  }

  /**
   * Sets the memory that the store's queues, watches, replies and caches share. The data of the
   * memory engine are not counted.
   *
   * @param bytes from 16 MiB to the size of the heap, which is the default
   */
  public EmbeddedSetup withMemory(long bytes) {
    return edit(copy -> copy.memoryBytes = new MemoryBudget(bytes).bytes());
  }

  /** Sets the length of the longest key that a put may have. The default, 0, is no limit. */
  public EmbeddedSetup withKeyLimit(int bytes) {
    if (bytes < 0) {
      throw new IllegalArgumentException("keyBytesMax cannot be negative: " + bytes);
    }
    return edit(copy -> copy.keyBytesMax = bytes);
  }

  /**
   * Sets the size of the largest write, as a server's {@code --max-request-bytes} does.
   *
   * @param bytes from 1 KiB to 256 MiB; 1.5 MiB by default
   */
  public EmbeddedSetup withRequestLimit(int bytes) {
    return edit(copy -> copy.requestBytesMax = within("requestLimit", bytes, 1 << 10, 256 << 20));
  }

  /**
   * Sets how many conditions a transaction may have, and how many operations in each branch, as a
   * server's {@code --max-txn-ops} does.
   *
   * @param operations from 1 to a million; 128 by default
   */
  public EmbeddedSetup withTxnLimit(int operations) {
    return edit(copy -> copy.txnOpsMax = within("txnLimit", operations, 1, 1_000_000));
  }

  /**
   * Limits the history by its age; zero keeps all. Older revisions can no longer be read or
   * watched, but every key keeps its present value. In a cluster, the leader's limit applies.
   */
  public EmbeddedSetup keepingHistory(Duration time) {
    return keeping(requireNonNull(time, "history"), 0);
  }

  /** Limits the history by the number of revisions instead of their age; 0 keeps all. */
  public EmbeddedSetup keepingRevisions(long count) {
    return keeping(Duration.ZERO, count);
  }

  /** Removes the limit of the history, which then grows until {@link Metastore#compact}. */
  public EmbeddedSetup keepingAllHistory() {
    return keepingRevisions(0);
  }

  /**
   * Sets the size above which the store refuses writes, until its alarm is disarmed.
   *
   * @param bytes 0 for 2 GiB; negative for no limit, which is the default
   */
  public EmbeddedSetup withQuota(long bytes) {
    return edit(copy -> copy.quotaBytes = bytes);
  }

  /** Sets whether the store disarms its alarm below 90 % of the quota. The default is false. */
  public EmbeddedSetup withQuotaAutoDisarm(boolean automatic) {
    return edit(copy -> copy.quotaAutoDisarm = automatic);
  }

  /** Saves an {@linkplain BackupPlan#archive archive} with its defaults to a target. */
  public EmbeddedSetup backingUpTo(URI target) {
    return backingUp(BackupPlan.archive(target));
  }

  /**
   * Adds a plan of backups. No cluster begins empty while the target has earlier backups or cannot
   * be read, except for a single store without a directory.
   *
   * @throws IllegalArgumentException for a second archive, or a second plan of snapshots
   */
  public EmbeddedSetup backingUp(BackupPlan plan) {
    boolean archive = requireNonNull(plan, "plan").isArchive();
    if (options.backups.stream().anyMatch(other -> other.isArchive() == archive)) {
      throw new IllegalArgumentException(
          "backups: a store can have only one " + (archive ? "archive" : "plan of snapshots"));
    }
    return edit(
        copy -> copy.backups = Stream.concat(options.backups.stream(), Stream.of(plan)).toList());
  }

  /**
   * Finalizes an upgrade when all members have run the new release for a positive time. After that,
   * the former release cannot be used again. By default the store never finalizes by itself.
   */
  public EmbeddedSetup finalizingUpgradesAfter(Duration time) {
    return edit(copy -> copy.finalizeAfter = Arguments.limited(time, "finalizeUpgradesAfter"));
  }

  /**
   * Opens the store. Needs the module {@code metastore-embedded}, or {@code metastore-raft}, and a
   * storage engine.
   *
   * @return the store. After {@link #asMember}, calls may wait until a majority has started
   * @throws RefusedException if the store cannot be opened; the message gives the remedy
   * @throws UnknownOutcomeException if the calling thread is interrupted; nothing is left running
   */
  @CanIgnoreReturnValue
  public Metastore open() {
    requireComplete();
    return provided(provider -> provider.open(this));
  }

  /**
   * Fills the empty directory from a snapshot, so that {@link #open} begins with its data. Call it
   * for each founder of a new cluster, with the same arguments. After {@link #inCluster}, one
   * instance is enough if it starts first. The revision jumps over all earlier ones, so fencing
   * tokens keep growing, and clients that have seen lost writes read their keys again.
   *
   * @param file a snapshot, or the directory of an {@linkplain #backingUpTo archive}, whose newest
   *     data are restored
   * @throws IllegalArgumentException if the store has no directory, or is no founder
   * @throws RefusedException if the file is missing or damaged, or the directory has data; nothing
   *     is changed then
   */
  public void restoreSnapshot(Path file) {
    restore(file, EmbeddedProvider.JUMP);
  }

  /**
   * Restores a snapshot at a revision of your choice, for a copy or a move. Two such restores of
   * one snapshot give out the same revisions.
   *
   * @param revisionBump added to the revision, which compacts the history; 0 keeps the revision and
   *     the history
   */
  public void restoreSnapshot(Path file, long revisionBump) {
    if (revisionBump < 0 || revisionBump > Long.MAX_VALUE / 2) {
      throw new IllegalArgumentException("revisionBump must be from 0 to 2^62: " + revisionBump);
    }
    restore(file, revisionBump);
  }

  /**
   * Returns the values, for MetaStore's own modules.
   *
   * @hidden
   */
  @SuppressWarnings("InvalidBlockTag") // Error Prone does not know this standard tag.
  public OpenOptions options() {
    return options;
  }

  private void restore(Path file, long revisionBump) {
    requireNonNull(file, "file");
    requireComplete();
    // An instance begins with the directory of a single store, which gets a cluster id of its own.
    EmbeddedSetup founder = edit(copy -> copy.cluster = null);
    var _ =
        provided(
            provider -> {
              provider.restore(file, founder, revisionBump);
              return file;
            });
  }

  private <R> R provided(Function<EmbeddedProvider<EmbeddedSetup, Metastore>, R> call) {
    return Providers.embedded(options.peerTransport.equals(OpenOptions.BUILT_IN), call);
  }

  private void requireComplete() {
    if (options.cluster != null) {
      return;
    }
    if (options.needsPeers && options.peerAddress == null) {
      throw new IllegalArgumentException(
          "joining, asReplicaOf, withBootstrap and withPeerListen need a member: call asMember");
    }
    if (options.backups.stream().anyMatch(BackupPlan::restoresLostCluster)) {
      throw new IllegalArgumentException(
          "an archive restores a lost cluster only with automatic membership");
    }
  }

  private EmbeddedSetup keeping(Duration time, long revisions) {
    if (time.isNegative() || revisions < 0) {
      throw new IllegalArgumentException(
          "history cannot be negative: " + time + ", " + revisions + " revisions");
    }
    return edit(
        copy -> {
          copy.history = time;
          copy.revisions = revisions;
          copy.defaultHistory = false;
        });
  }

  private static Duration electionTime(Duration time, String name) {
    if (Arguments.limited(time, name).compareTo(Duration.ofDays(ELECTION_DAYS_MAX)) > 0) {
      throw new IllegalArgumentException(
          name + " must be at most " + ELECTION_DAYS_MAX + " days: " + time);
    }
    return time;
  }

  private static int within(String name, int value, int min, int max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          name + " must be from " + min + " to " + max + ": " + value);
    }
    return value;
  }

  private EmbeddedSetup edit(Consumer<OpenOptions> change) {
    return new EmbeddedSetup(options.edit(change));
  }
}

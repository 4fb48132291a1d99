package io.metastore.api;

import static java.util.Objects.requireNonNull;

import io.metastore.api.OpenOptions.Maintenance;
import io.metastore.api.OpenOptions.Member;
import io.metastore.api.backup.BackupPlan;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.api.host.Arguments;
import io.metastore.api.host.CanIgnoreReturnValue;
import io.metastore.api.host.CheckReturnValue;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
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
  /** Age up to which a store of {@link Metastore#embedded} keeps its history. */
  static final Duration HISTORY = Duration.ofHours(1);

  private final SetupDraft values;

  private EmbeddedSetup(SetupDraft values) {
    this.values = values;
  }

  /** Returns a setup that begins with a record, which by default keeps all history. */
  public static EmbeddedSetup of(OpenOptions options) {
    return new EmbeddedSetup(new SetupDraft(requireNonNull(options, "options")));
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
    Member listed = Member.of(name, founders, token);
    return asMember(name, listed.peerUrl(), listed.initialCluster(), token);
  }

  /** Names a member that founds a cluster alone, or is {@linkplain #joining joining} one. */
  public EmbeddedSetup asMember(String name, URI peerUrl, String token) {
    return asMember(name, Map.of(name, peerUrl), token);
  }

  /** Like {@link #asMember(String, Map, String)}, for founders that have several peer URLs. */
  public EmbeddedSetup asMember(
      String name, URI peerUrl, Map<String, List<URI>> founders, String token) {
    return with(
        MemberDraft.edit(member(), draft -> draft.identity(name, peerUrl, founders, token)));
  }

  /**
   * Lets the member of {@link #asMember} join a running cluster. It gets its vote when it has
   * caught up.
   *
   * @param members peer URLs of one or more members
   */
  public EmbeddedSetup joining(URI... members) {
    return withBootstrap(new Bootstrap.Join(List.of(members), true));
  }

  /**
   * Makes the member of {@link #asMember} a {@linkplain Bootstrap.Join#asReplica replica}: a local
   * copy of a running cluster that never votes.
   *
   * @param voters peer URLs of one or more voters
   */
  public EmbeddedSetup asReplicaOf(URI... voters) {
    return withBootstrap(Bootstrap.Join.asReplica(List.of(voters)));
  }

  /** Sets how the member of {@link #asMember} gets into its cluster. By default it is a founder. */
  public EmbeddedSetup withBootstrap(Bootstrap way) {
    return with(member().withBootstrap(way)).edit(copy -> copy.needsPeers = true);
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
    return with(member().withPeerTransport(name));
  }

  /**
   * Sets how soon a lost leader is replaced.
   *
   * @param heartbeat time between two heartbeats of the leader; 100 ms by default
   * @param timeout time without a leader until an election, at least five heartbeats; 1 s by
   *     default
   */
  public EmbeddedSetup withElections(Duration heartbeat, Duration timeout) {
    return with(member().withElections(heartbeat, timeout));
  }

  /**
   * Turns on TLS for all ports. Other members and clients then need a certificate of a trusted CA,
   * and peer URLs begin with {@code https}.
   *
   * @param source has both a key and CAs
   */
  public EmbeddedSetup withTls(TlsSource source) {
    OpenChecks.requireAuthorities(requireNonNull(source, "tls"));
    if (source instanceof TlsSource.Pem pem && pem.password().isEmpty()) {
      Path authorities = pem.authorities().orElseThrow();
      return with(member().withTls(new OpenOptions.Tls(pem.certificate(), pem.key(), authorities)));
    }
    return with(member().withTls(source));
  }

  /** Opens a port for etcd's clients; port 0 chooses a free one. By default there is none. */
  public EmbeddedSetup servingClients(InetSocketAddress address) {
    return with(options().servingClients(address));
  }

  /** Sets the directory of the log and the data. The storage engine stays the same. */
  public EmbeddedSetup withDirectory(Path directory) {
    return with(options().withDirectory(directory));
  }

  /** Chooses the storage engine by its name, such as {@code rocksdb} or {@code memory}. */
  public EmbeddedSetup withStorage(String name) {
    return withStorage(name, Map.of());
  }

  /** Chooses the storage engine and its settings. */
  public EmbeddedSetup withStorage(String name, Map<String, String> settings) {
    return with(options().withStorage(name, settings));
  }

  /** Sets the time that a call may take. The default is 7 seconds. */
  public EmbeddedSetup withRequestTimeout(Duration timeout) {
    return with(options().withRequestTimeout(timeout));
  }

  /**
   * Sets the memory that the store's queues, watches, replies and caches share. The data of the
   * memory engine are not counted.
   *
   * @param bytes from 16 MiB to the size of the heap, which is the default
   */
  public EmbeddedSetup withMemory(long bytes) {
    return with(options().withMemory(bytes));
  }

  /** Sets the length of the longest key that a put may have. The default, 0, is no limit. */
  public EmbeddedSetup withKeyLimit(int bytes) {
    return with(options().withKeyLimit(bytes));
  }

  /**
   * Sets the size of the largest write, as a server's {@code --max-request-bytes} does.
   *
   * @param bytes from 1 KiB to 256 MiB; 1.5 MiB by default
   */
  public EmbeddedSetup withRequestLimit(int bytes) {
    return edit(
        copy -> copy.requestBytesMax = SetupDraft.limit("requestLimit", bytes, 1 << 10, 256 << 20));
  }

  /**
   * Sets how many conditions a transaction may have, and how many operations in each branch, as a
   * server's {@code --max-txn-ops} does.
   *
   * @param operations from 1 to a million; 128 by default
   */
  public EmbeddedSetup withTxnLimit(int operations) {
    return edit(copy -> copy.txnOpsMax = SetupDraft.limit("txnLimit", operations, 1, 1_000_000));
  }

  /**
   * Limits the history by its age; zero keeps all. Older revisions can no longer be read or
   * watched, but every key keeps its present value. In a cluster, the leader's limit applies.
   */
  public EmbeddedSetup keepingHistory(Duration time) {
    return with(options().keepingHistory(time)).edit(copy -> copy.defaultHistory = false);
  }

  EmbeddedSetup keepingByDefault(Duration time) {
    return keepingHistory(time).edit(copy -> copy.defaultHistory = true);
  }

  /** Limits the history by the number of revisions instead of their age; 0 keeps all. */
  public EmbeddedSetup keepingRevisions(long count) {
    return with(options().keepingRevisions(count)).edit(copy -> copy.defaultHistory = false);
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
    return with(options().withQuota(bytes));
  }

  /** Sets whether the store disarms its alarm below 90 % of the quota. The default is false. */
  public EmbeddedSetup withQuotaAutoDisarm(boolean automatic) {
    Maintenance old = options().maintenance();
    var changed = new Maintenance(old.history(), old.revisions(), old.quotaBytes(), automatic);
    return with(options().withMaintenance(changed));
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
    if (backups().stream().anyMatch(other -> other.isArchive() == archive)) {
      throw new IllegalArgumentException(
          "backups: a store can have only one " + (archive ? "archive" : "plan of snapshots"));
    }
    return edit(copy -> copy.backups = Stream.concat(backups().stream(), Stream.of(plan)).toList());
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
    values.requireComplete();
    return Providers.open(this);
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
    Administration.restoreSnapshot(file, founder());
  }

  /** Restores a snapshot for a copy or a move. A bump of 0 keeps the revision and the history. */
  public void restoreSnapshot(Path file, long revisionBump) {
    Administration.restoreSnapshot(file, founder(), revisionBump);
  }

  private OpenOptions founder() {
    values.requireComplete();
    // An instance begins with the directory of a single store, which gets a cluster id of its own.
    Member alone = Member.alone().withPeerTransport(member().peerTransport());
    return options().asMember(values.cluster == null ? member() : alone);
  }

  /** Returns those options that the record has. */
  public OpenOptions options() {
    return values.options;
  }

  /** Returns the settings of {@link #inCluster}; empty if there are none. */
  public Optional<AutoCluster> cluster() {
    return Optional.ofNullable(values.cluster);
  }

  /** Returns the plans of {@link #backingUp}: at most one archive and one plan of snapshots. */
  public List<BackupPlan> backups() {
    return values.backups;
  }

  /** Returns the time of {@link #finalizingUpgradesAfter}; empty by default. */
  public Optional<Duration> finalizeUpgradesAfter() {
    return Optional.ofNullable(values.finalizeAfter);
  }

  /**
   * Returns true if the history has a limit that the program has not chosen. That limit deletes
   * nothing during its first period in a used directory.
   */
  public boolean hasDefaultHistory() {
    return values.defaultHistory;
  }

  /** Returns the size of {@link #withRequestLimit}; empty by default. */
  public OptionalInt requestLimit() {
    return values.requestBytesMax == 0
        ? OptionalInt.empty()
        : OptionalInt.of(values.requestBytesMax);
  }

  /** Returns the number of {@link #withTxnLimit}; empty by default. */
  public OptionalInt txnLimit() {
    return values.txnOpsMax == 0 ? OptionalInt.empty() : OptionalInt.of(values.txnOpsMax);
  }

  private Member member() {
    return options().member();
  }

  private EmbeddedSetup with(Member member) {
    return with(options().asMember(member));
  }

  private EmbeddedSetup with(OpenOptions options) {
    return edit(copy -> copy.options = options);
  }

  private EmbeddedSetup edit(Consumer<SetupDraft> change) {
    return new EmbeddedSetup(values.edit(change));
  }
}

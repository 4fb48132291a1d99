package io.metastore.api;

import static io.metastore.api.OptionsDraft.heap;
import static java.util.Objects.requireNonNull;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.host.Arguments;
import io.metastore.api.host.CheckReturnValue;
import io.metastore.api.memory.MemoryBudget;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Options for a store in this JVM. Immutable.
 *
 * @param directory directory of the store's log and data; empty for a temporary one that is deleted
 *     when the store closes
 * @param storage name of the storage engine, for example {@code rocksdb} or {@code memory}
 * @param storageSettings settings of the storage engine by name
 * @param member identity of this member and of its cluster
 * @param clients address of a port for etcd's clients (gRPC and HTTP), which needs {@code
 *     metastore-app}; port 0 chooses a free one; empty for no port
 * @param requestTimeout time that a call may take, positive; 7 seconds by default
 * @param maintenance limits of the store's size
 * @param memoryBytes memory budget of the store; see {@link #withMemory}
 * @param keyBytesMax length of the longest key that a put may have; 0 for no limit
 */
@CheckReturnValue
public record OpenOptions(
    Optional<Path> directory,
    String storage,
    Map<String, String> storageSettings,
    Member member,
    Optional<InetSocketAddress> clients,
    Duration requestTimeout,
    Maintenance maintenance,
    long memoryBytes,
    int keyBytesMax) {
  /** Copies the settings. A number or time out of range is an IllegalArgumentException. */
  public OpenOptions {
    requireNonNull(directory, "directory");
    requireNonNull(storage, "storage");
    storageSettings = Map.copyOf(requireNonNull(storageSettings, "storageSettings"));
    requireNonNull(member, "member");
    requireNonNull(clients, "clients");
    requestTimeout = Arguments.limited(requestTimeout, "requestTimeout");
    requireNonNull(maintenance, "maintenance");
    MemoryBudget unused = new MemoryBudget(memoryBytes); // checks it
    OpenChecks.requireNotNegative(keyBytesMax, "keyBytesMax");
  }

  /** Creates options without a limit for keys. */
  public OpenOptions(
      Optional<Path> directory,
      String storage,
      Map<String, String> settings,
      Member member,
      Optional<InetSocketAddress> clients,
      Duration timeout,
      Maintenance maintenance,
      long memoryBytes) {
    this(directory, storage, settings, member, clients, timeout, maintenance, memoryBytes, 0);
  }

  /** Creates options whose memory budget is the whole heap. */
  public OpenOptions(
      Optional<Path> directory,
      String storage,
      Map<String, String> storageSettings,
      Member member,
      Optional<InetSocketAddress> clients,
      Duration requestTimeout,
      Maintenance maintenance) {
    this(directory, storage, storageSettings, member, clients, requestTimeout, maintenance, heap());
  }

  /**
   * Limits of a store's size: how much history it keeps, and its quota. Discarded history can no
   * longer be read or watched, as after {@link Metastore#compact}. In a cluster the leader discards
   * history, by its own options.
   *
   * @param history age up to which history is kept, like {@code --auto-compaction-retention} in
   *     mode periodic; zero to keep all of it
   * @param revisions number of revisions that are kept, like the same flag in mode revision; 0 to
   *     keep all of them. At most one of {@code history} and {@code revisions} may be set
   * @param quotaBytes size of the store in bytes above which writes are refused with {@link
   *     ErrorCode#NO_SPACE}, like {@code --quota-backend-bytes}; 0 for 2 GiB, negative for no limit
   * @param autoDisarm true to accept writes again as soon as the store is below 90 % of the quota,
   *     like {@code --quota-auto-disarm}
   */
  public record Maintenance(Duration history, long revisions, long quotaBytes, boolean autoDisarm) {
    /** Checks that the history is not negative, and not limited both by age and by number. */
    public Maintenance {
      OpenChecks.requireOneLimit(history, revisions);
    }

    /** Returns options without limits: the store keeps all history and may fill the disk. */
    public static Maintenance none() {
      return new Maintenance(Duration.ZERO, 0, -1, false);
    }
  }

  /**
   * Identity of a member and of its cluster.
   *
   * @param name name of the member
   * @param peerUrl URL at which the other members reach this one
   * @param peerListen address on which this member listens for the others. With port 0 it does not
   *     listen; it must then be the only member
   * @param initialCluster peer URLs of all members of a new cluster by their names, this member
   *     included
   * @param clusterToken text that distinguishes clusters with equal members
   * @param elections times that decide how soon a lost leader is replaced
   * @param tls certificate of this member, for the other members and for clients; empty for
   *     connections in the clear. With TLS, the peer URLs begin with {@code https}
   * @param peerTransport name of the transport between the members
   * @param bootstrap way in which the member gets into its cluster while its directory is empty
   */
  public record Member(
      String name,
      URI peerUrl,
      InetSocketAddress peerListen,
      Map<String, List<URI>> initialCluster,
      String clusterToken,
      Elections elections,
      Optional<Tls> tls,
      String peerTransport,
      Bootstrap bootstrap) {
    /** Copies the map. */
    public Member {
      requireNonNull(name, "name");
      requireNonNull(peerUrl, "peerUrl");
      requireNonNull(peerListen, "peerListen");
      initialCluster = Map.copyOf(requireNonNull(initialCluster, "initialCluster"));
      requireNonNull(clusterToken, "clusterToken");
      requireNonNull(elections, "elections");
      requireNonNull(tls, "tls");
      requireNonNull(peerTransport, "peerTransport");
      requireNonNull(bootstrap, "bootstrap");
    }

    /** Creates a founder. */
    public Member(
        String name,
        URI url,
        InetSocketAddress listen,
        Map<String, List<URI>> cluster,
        String token,
        Elections elections,
        Optional<Tls> tls,
        String transport) {
      this(name, url, listen, cluster, token, elections, tls, transport, new Bootstrap.Found());
    }

    /** Creates a founder with the built-in transport. */
    public Member(
        String name,
        URI peerUrl,
        InetSocketAddress peerListen,
        Map<String, List<URI>> initialCluster,
        String clusterToken,
        Elections elections,
        Optional<Tls> tls) {
      this(name, peerUrl, peerListen, initialCluster, clusterToken, elections, tls, "builtin");
    }

    /**
     * Returns a member of a new cluster, with etcd's default times.
     *
     * @param initialCluster peer URL of each member by its name, this member included
     * @throws IllegalArgumentException if {@code name} is not in {@code initialCluster}
     */
    public static Member of(String name, Map<String, URI> initialCluster, String clusterToken) {
      return MemberDraft.listed(name, initialCluster, clusterToken);
    }

    /**
     * Returns a member that joins a running cluster by the peer URL of any of its members. It is
     * added as a learner, and gets its vote when it has caught up.
     */
    public static Member joining(String name, URI peerUrl, String clusterToken, URI... members) {
      return of(name, Map.of(name, peerUrl), clusterToken)
          .withBootstrap(new Bootstrap.Join(List.of(members), true));
    }

    /** Returns the only member of a cluster that never gets another one. It opens no peer port. */
    public static Member alone() {
      return new MemberDraft().member();
    }

    /** Returns this member with another way into its cluster. */
    public Member withBootstrap(Bootstrap other) {
      return MemberDraft.edit(this, draft -> draft.bootstrap = other);
    }

    /** Returns this member with other times for elections. */
    public Member withElections(Duration heartbeat, Duration timeout) {
      return MemberDraft.edit(this, draft -> draft.elections = new Elections(heartbeat, timeout));
    }

    /** Returns this member with TLS from a key store, an SSLContext or an encrypted key. */
    public Member withTls(TlsSource source) {
      return withTls(new Tls(Path.of(""), Path.of(""), Path.of(""), Optional.of(source)));
    }

    /** Returns this member with TLS from PEM files. */
    public Member withTls(Tls certificates) {
      return MemberDraft.edit(this, draft -> draft.tls = requireNonNull(certificates, "tls"));
    }

    /**
     * Returns this member with another transport to the other members, like {@code
     * --peer-transport}. All members of a cluster need the same one.
     *
     * @param transport {@code builtin}, the default, or {@code grpc}, which needs {@code
     *     metastore-transport-grpc}. {@link Metastore#open} refuses one that is not installed
     */
    public Member withPeerTransport(String transport) {
      return MemberDraft.edit(this, draft -> draft.peerTransport = transport);
    }
  }

  /**
   * Times that decide how soon a lost leader is replaced.
   *
   * @param heartbeatInterval time between two heartbeats of the leader
   * @param electionTimeout time without a leader after which a member stands for election; at least
   *     five heartbeats
   */
  public record Elections(Duration heartbeatInterval, Duration electionTimeout) {
    /** The default, as in etcd: a heartbeat every 100 ms, and an election after 1 s. */
    public static final Elections DEFAULT =
        new Elections(Duration.ofMillis(100), Duration.ofSeconds(1));

    /** Checks that the times are positive, and at most 7 days. */
    public Elections {
      OpenChecks.requireElectionTime(heartbeatInterval, "heartbeatInterval");
      OpenChecks.requireElectionTime(electionTimeout, "electionTimeout");
    }
  }

  /**
   * TLS in both directions: other members and clients need a certificate of a trusted authority.
   * All files are PEM files. When they change, new connections use them.
   *
   * @param certificate certificate of this member, for its host name or address
   * @param key key of the certificate, without a password
   * @param authorities certificates of the trusted authorities
   * @param source key and authorities in another form; the three paths are then not used
   */
  public record Tls(Path certificate, Path key, Path authorities, Optional<TlsSource> source) {
    /** Checks that no component is null. */
    public Tls {
      requireNonNull(certificate, "certificate");
      requireNonNull(key, "key");
      requireNonNull(authorities, "authorities");
      source.ifPresent(OpenChecks::requireAuthorities);
    }

    /** Creates settings with files. */
    public Tls(Path certificate, Path key, Path authorities) {
      this(certificate, key, authorities, Optional.empty());
    }
  }

  /** Returns options for a store that leaves nothing behind when it is closed, for tests. */
  public static OpenOptions inMemory() {
    return new OptionsDraft().options();
  }

  /**
   * Returns options for a store in a directory, with the rocksdb engine. The directory is created
   * if it is missing. {@link Metastore#open} refuses a path with characters beyond ASCII unless the
   * JVM was started in a UTF-8 locale.
   */
  public static OpenOptions at(Path directory) {
    return inMemory().withStorage("rocksdb").withDirectory(directory);
  }

  /** Returns these options with a directory that keeps the log and the data, as {@link #at}. */
  public OpenOptions withDirectory(Path path) {
    return OptionsDraft.edit(this, draft -> draft.directory = requireNonNull(path, "directory"));
  }

  /** Returns these options with another storage engine, by its name. */
  public OpenOptions withStorage(String name) {
    return withStorage(name, Map.of());
  }

  /** Returns these options with another storage engine and its settings. */
  public OpenOptions withStorage(String name, Map<String, String> settings) {
    return OptionsDraft.edit(this, draft -> draft.storage(name, settings));
  }

  /** Returns these options with another identity: that of a member of a cluster. */
  public OpenOptions asMember(Member other) {
    return OptionsDraft.edit(this, draft -> draft.member = other);
  }

  /** Returns these options with a port for etcd's clients; port 0 chooses a free one. */
  public OpenOptions servingClients(InetSocketAddress address) {
    return OptionsDraft.edit(this, draft -> draft.clients = requireNonNull(address, "clients"));
  }

  /** Returns these options with another timeout for calls. */
  public OpenOptions withRequestTimeout(Duration timeout) {
    return OptionsDraft.edit(this, draft -> draft.requestTimeout = timeout);
  }

  /**
   * Returns these options with another memory budget. The limits of the store's queues, watches,
   * replies and caches are shares of it. The default is the whole heap, so a program that needs its
   * heap for other things, or has several stores, should set less. The data of the memory engine
   * are not counted.
   *
   * @throws IllegalArgumentException if it is below 16 MiB, or above the size of the heap
   */
  public OpenOptions withMemory(long bytes) {
    return OptionsDraft.edit(this, draft -> draft.memoryBytes = bytes);
  }

  /** Returns these options with a limit for the keys of puts, like {@code --max-key-bytes}. */
  public OpenOptions withKeyLimit(int bytes) {
    return OptionsDraft.edit(this, draft -> draft.keyBytesMax = bytes);
  }

  /** Returns these options with a limited age of history: older history is discarded. */
  public OpenOptions keepingHistory(Duration time) {
    return OptionsDraft.edit(this, draft -> draft.history(time, 0));
  }

  /** Returns these options with a limited number of revisions: older ones are discarded. */
  public OpenOptions keepingRevisions(long count) {
    return OptionsDraft.edit(this, draft -> draft.history(Duration.ZERO, count));
  }

  /**
   * Returns these options with a quota in bytes. A store that is larger refuses writes until its
   * alarm is disarmed, as {@code etcdctl alarm disarm} does. With {@link Maintenance#autoDisarm()}
   * it disarms the alarm itself.
   */
  public OpenOptions withQuota(long bytes) {
    return OptionsDraft.edit(this, draft -> draft.quota(bytes));
  }

  /** Returns these options with other limits of the store's size. */
  public OpenOptions withMaintenance(Maintenance other) {
    return OptionsDraft.edit(this, draft -> draft.maintenance = other);
  }
}

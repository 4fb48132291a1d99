package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.backup.BackupPlan;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.core.message.MemberUpdateRequest;
import io.metastore.raft.options.ClusterEntry;
import io.metastore.raft.options.ClusterOptions;
import io.metastore.raft.options.DivergenceOptions;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.MaintenanceOptions;
import io.metastore.raft.options.MemberOptions;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.testing.TestHooks;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Cluster of several members in this JVM, with loopback sockets and short election timeouts.
 * Belongs to the test's thread.
 */
public final class TestCluster implements AutoCloseable {
  static final Duration HEARTBEAT = Duration.ofMillis(40);
  static final Duration ELECTION = Duration.ofMillis(300);

  /** Election timeout that outlasts the usual pauses of a busy machine. */
  static final Duration LONG_ELECTION = Duration.ofSeconds(3);

  /** Short, so that every test also shows that its members do not differ. */
  private static final Duration COMPARISON = Duration.ofMillis(100);

  private static final String TOKEN = "test";

  private final Path directory;
  private final String engine;
  private final Map<String, Integer> ports = new TreeMap<>();
  private final Map<String, Integer> proxiedPorts = new TreeMap<>();
  private final Map<String, Node> nodes = new LinkedHashMap<>();
  private final Map<String, Figures> figures = new TreeMap<>();
  private final Duration heartbeat;
  private final Duration election;
  private List<BackupPlan> backups = List.of();
  private MaintenanceOptions maintenance = OptionVariants.NO_MAINTENANCE;
  private DivergenceOptions divergence = DivergenceOptions.DEFAULT;
  private ClusterEntry entry = ClusterEntry.FOUND_BY_MAJORITY;

  TestCluster(Path directory, String engine) {
    this(directory, engine, HEARTBEAT, ELECTION);
  }

  private TestCluster(Path directory, String engine, Duration heartbeat, Duration election) {
    this.directory = directory;
    this.engine = engine;
    this.heartbeat = heartbeat;
    this.election = election;
  }

  /** Starts a new cluster and waits until each member is ready. */
  public static TestCluster start(Path directory, String engine, int members) throws Exception {
    return start(new TestCluster(directory, engine), members);
  }

  /** Starts a new cluster with a long election timeout, for a test that an election would spoil. */
  static TestCluster startWithLastingLeader(Path directory, String engine, int members)
      throws Exception {
    return start(new TestCluster(directory, engine, HEARTBEAT, LONG_ELECTION), members);
  }

  /** Starts a new cluster whose members let replicas add themselves. */
  public static TestCluster startForReplicas(Path directory, int members) throws Exception {
    TestCluster cluster = new TestCluster(directory, "memory");
    cluster.entry = ClusterEntry.FOUND_OR_FAIL;
    start(cluster, members).awaitPublished();
    return cluster;
  }

  /** Starts a new cluster with a long interval between heartbeats. */
  static TestCluster startWithRareHeartbeats(
      Path directory, String engine, int members, Duration heartbeat) throws Exception {
    return start(new TestCluster(directory, engine, heartbeat, heartbeat.multipliedBy(5)), members);
  }

  /** Plans a cluster whose members need proxies at their peer URLs, and starts none. */
  static TestCluster behindProxies(Path directory, List<String> names, Duration heartbeat) {
    return behindProxies(directory, names, heartbeat, heartbeat.multipliedBy(5));
  }

  static TestCluster behindProxies(
      Path directory, List<String> names, Duration heartbeat, Duration election) {
    TestCluster cluster = new TestCluster(directory, "memory", heartbeat, election);
    names.forEach(name -> cluster.ports.put(name, FreePorts.next()));
    names.forEach(name -> cluster.proxiedPorts.put(name, FreePorts.next()));
    return cluster;
  }

  private static TestCluster start(TestCluster cluster, int members) throws Exception {
    for (int i = 1; i <= members; i++) {
      cluster.ports.put("n" + i, FreePorts.next());
    }
    for (String name : List.copyOf(cluster.ports.keySet())) {
      cluster.start(name);
    }
    cluster.awaitReady();
    return cluster;
  }

  /**
   * Starts another cluster, one of whose members has by mistake the address of a stopped one of
   * this cluster.
   */
  TestCluster startAnother(Path other, String stopped) throws Exception {
    TestCluster cluster = new TestCluster(other, engine);
    for (String name : ports.keySet()) {
      cluster.ports.put(name, name.equals(stopped) ? ports.get(name) : FreePorts.next());
    }
    for (String name : ports.keySet()) {
      cluster.start(name);
    }
    cluster.awaitReady();
    return cluster;
  }

  /** Makes all members that start from now on write to an archive. */
  void archiveTo(BackupPlan archive) {
    backups = List.of(archive);
  }

  /** Makes all members that start from now on write no archive. */
  void archiveNowhere() {
    backups = List.of();
  }

  /** Chooses the peer URL of a new member. */
  URI reserve(String name) throws IOException {
    ports.put(name, FreePorts.next());
    return peerUrl(name);
  }

  URI peerUrl(String name) {
    return URI.create("http://127.0.0.1:" + ports.get(name));
  }

  int listenPort(String name) {
    return proxiedPorts.getOrDefault(name, peerUrl(name).getPort());
  }

  Path data(String name) {
    return directory.resolve(name);
  }

  /** Starts a member of the initial cluster with its present data. */
  Node start(String name) throws Exception {
    return start(name, Nodes.provider(engine));
  }

  /** Starts a member with another engine. */
  Node start(String name, StorageEngineProvider provider) throws Exception {
    return start(options(name, provider, founding()));
  }

  /** Starts a member with another limit for the requests of its clients. */
  Node startWithRequestsUpTo(String name, int bytes) throws Exception {
    return start(Nodes.withRequestsUpTo(options(name, Nodes.provider(engine), founding()), bytes));
  }

  /** Starts a founder with the options that it had when the cluster had only some members. */
  Node startAsFounderOf(String name, Set<String> founders) throws Exception {
    return start(
        options(
            name,
            Nodes.provider(engine),
            ClusterOptions.ofNew(urls(founders), TOKEN).withEntry(entry)));
  }

  /** Starts a second process of a member, with another directory and another peer port. */
  Node startCopy(String name, Path copy) throws Exception {
    NodeOptions own = options(name, Nodes.provider(engine), founding());
    InetSocketAddress port =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
    MemberOptions member = MemberOptions.of(name, copy, port, List.of(peerUrl(name)), List.of());
    return Node.startWith(Nodes.with(own, member, maintenance), null, backups);
  }

  /** Starts a member as the only one of a new cluster. */
  Node startForced(String name) throws Exception {
    return startForced(name, /* keepsRevision= */ false);
  }

  Node startForced(String name, boolean keepsRevision) throws Exception {
    return start(
        options(
            name, Nodes.provider(engine), OptionVariants.forcingNew(founding(), keepsRevision)));
  }

  /** Returns the options of a new cluster with all members that have a peer URL. */
  ClusterOptions founding() {
    return ClusterOptions.ofNew(urls(ports.keySet()), TOKEN).withEntry(entry);
  }

  private Node start(NodeOptions options) throws Exception {
    return adopt(options.member().name(), Node.startWith(options, null, backups));
  }

  /** Makes a member that the test has started a part of this cluster. */
  Node adopt(String name, Node node) {
    nodes.put(name, node);
    return node;
  }

  /** Returns the options of a replica, which gets a peer URL if it has none. */
  NodeOptions replica(String name) {
    return replica(name, Nodes.provider(engine));
  }

  /** Returns the options of a replica with another engine. */
  NodeOptions replica(String name, StorageEngineProvider provider) {
    ports.computeIfAbsent(name, _ -> FreePorts.next());
    ClusterOptions joins = founding().withEntry(ClusterEntry.REPLICA);
    // With the default timeout, a pause of the machine would make the replica refuse calls.
    return Nodes.withRequestTimeout(options(name, provider, joins), Nodes.TIMEOUT.multipliedBy(2));
  }

  /** Starts a replica with its present data, and waits until it is ready. */
  public Node startReplica(String name) throws Exception {
    Node node = start(replica(name));
    Nodes.get(node.ready());
    return node;
  }

  /** Gives the peer URL of a stopped member to another name. */
  void rename(String from, String to) {
    ports.put(to, peerUrl(from).getPort());
    ports.remove(from);
  }

  /** Keeps the members that start from now on from rebuilding their stores. */
  void stopOnCorruption() {
    divergence = new DivergenceOptions(COMPARISON, false, Duration.ZERO, false, false);
  }

  /** Sets the maintenance of all members that start from now on. */
  void maintain(MaintenanceOptions other) {
    maintenance = other;
  }

  /** Starts a member that was added to the running cluster. */
  Node join(String name) throws Exception {
    return join(name, Nodes.provider(engine));
  }

  /** Starts a member that was added, with another engine. */
  Node join(String name, StorageEngineProvider provider) throws Exception {
    return start(joining(name, ports.keySet(), provider));
  }

  /** Returns the options of an added member that knows some of the others. */
  NodeOptions joining(String name, Set<String> others) {
    return joining(name, others, Nodes.provider(engine));
  }

  private NodeOptions joining(String name, Set<String> others, StorageEngineProvider provider) {
    Set<String> known = new TreeSet<>(others);
    known.add(name);
    return options(
        name, provider, ClusterOptions.ofNew(urls(known), TOKEN).withEntry(ClusterEntry.ADDED));
  }

  /** Gives a running member another peer URL, and restarts it there. */
  void move(String name) throws Exception {
    Node moving = node(name);
    URI after = reserve(name);
    var _ =
        Nodes.get(
            moving
                .cluster()
                .memberUpdate(
                    MemberUpdateRequest.newBuilder()
                        .setID(moving.consensus().memberId())
                        .addPeerURLs(after.toString())
                        .build(),
                    Nodes.TIMEOUT));
    stop(name);
    start(name);
  }

  private Map<String, List<URI>> urls(Set<String> members) {
    Map<String, List<URI>> urls = new TreeMap<>();
    members.forEach(member -> urls.put(member, List.of(peerUrl(member))));
    return urls;
  }

  private NodeOptions options(String name, StorageEngineProvider provider, ClusterOptions cluster) {
    return new NodeOptions(
        MemberOptions.of(
            name,
            data(name),
            new InetSocketAddress(InetAddress.getLoopbackAddress(), listenPort(name)),
            List.of(peerUrl(name)),
            List.of(URI.create("http://client-of-" + name + ":2379"))),
        new EngineOptions(provider, Map.of()),
        cluster,
        OptionVariants.elections(heartbeat, election),
        OptionVariants.comparing(maintenance, divergence, COMPARISON),
        "3.6.0",
        figures(name));
  }

  /** Returns the metrics of a member since its first start. */
  Figures figures(String name) {
    return figures.computeIfAbsent(name, _ -> new Figures());
  }

  public Node node(String name) {
    return Optional.ofNullable(nodes.get(name)).orElseThrow();
  }

  List<Node> nodes() {
    return new ArrayList<>(nodes.values());
  }

  /** Removes a member from this cluster without stopping it. */
  void forget(String name) {
    nodes.remove(name);
    ports.remove(name);
  }

  void stop(String name) {
    Optional.ofNullable(nodes.remove(name)).ifPresent(Node::close);
  }

  void awaitReady() throws Exception {
    for (Node node : nodes.values()) {
      assertTrue(node.awaitReady(Nodes.TIMEOUT), "not ready");
    }
  }

  /** Waits until all running members agree on a leader. Returns its name. */
  public String leader() throws Exception {
    // Kept, because there may be none a moment later.
    AtomicReference<Optional<String>> leader = new AtomicReference<>(Optional.empty());
    until(
        "one leader",
        () -> {
          leader.set(agreedLeader());
          return leader.get().isPresent();
        });
    return leader.get().orElseThrow();
  }

  private Optional<String> agreedLeader() {
    List<Long> ids = nodes.values().stream().map(n -> n.consensus().leaderId()).distinct().toList();
    return ids.size() == 1
        ? nodes.entrySet().stream()
            .filter(node -> node.getValue().consensus().memberId() == ids.getFirst())
            .map(Map.Entry::getKey)
            .findFirst()
        : Optional.empty();
  }

  /** Returns the name of a running member that does not lead. */
  public String follower() throws Exception {
    return other(leader());
  }

  /**
   * Returns the name of a running member that is none of these. A test that has asked for the
   * leader calls this for another member: {@link #follower} would look for the leader again, which
   * may have changed.
   */
  String other(String... names) {
    return nodes.keySet().stream()
        .filter(name -> !List.of(names).contains(name))
        .findFirst()
        .orElseThrow();
  }

  /** Drops all messages between a member and the others, until {@link #heal}. */
  void isolate(Node one) {
    Set<Long> others = idsWithout(one);
    Set<Long> alone = Set.of(one.consensus().memberId());
    nodes.values().forEach(node -> ((TestHooks) node).ignore(node.equals(one) ? others : alone));
  }

  /** Lets all messages pass again. */
  void heal() {
    nodes.values().forEach(node -> ((TestHooks) node).ignore(Set.of()));
  }

  /** Returns the ids of all running members but one. */
  Set<Long> idsWithout(Node one) {
    return nodes.values().stream()
        .filter(node -> !node.equals(one))
        .map(node -> node.consensus().memberId())
        .collect(Collectors.toSet());
  }

  /** Waits until the member list has the client URLs of all members. */
  void awaitPublished() throws Exception {
    Nodes.awaitPublished(nodes.values().iterator().next());
  }

  /** Waits for a condition. */
  static void until(String what, BooleanSupplier condition) throws InterruptedException {
    long deadline = System.nanoTime() + Nodes.TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() < deadline, () -> "not within " + Nodes.TIMEOUT + ": " + what);
      TimeUnit.MILLISECONDS.sleep(5);
    }
  }

  @Override
  public void close() {
    // In parallel, because the last ones have no quorum and wait for their running calls.
    nodes().stream()
        .map(node -> Thread.ofPlatform().start(() -> closeQuietly(node)))
        .toList()
        .forEach(TestCluster::join);
  }

  private static void join(Thread thread) {
    try {
      var _ = thread.join(Nodes.TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void closeQuietly(Node node) {
    try {
      node.close();
    } catch (IllegalStateException e) {
      // A test that checks the close calls it directly.
    }
  }
}

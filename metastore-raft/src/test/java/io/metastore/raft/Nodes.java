package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.keyindex.KeyIndexPass;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.raft.options.ClusterOptions;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.MaintenanceOptions;
import io.metastore.raft.options.MemberOptions;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.TuningOptions;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Factory and client for nodes in tests that are the only member of their cluster. */
public final class Nodes {
  public static final Duration TIMEOUT = Duration.ofMinutes(1);
  public static final URI PEER = URI.create("http://127.0.0.1:2380");

  /** Refusals of reads that end when there is a leader again. */
  private static final Set<ErrorCode> PASSING =
      EnumSet.of(ErrorCode.LEADER_CHANGED, ErrorCode.TIMEOUT);

  static {
    // The module gets its engine from its caller. Only tests look one up.
    Nodes.class.getModule().addUses(StorageEngineProvider.class);
  }

  private Nodes() {}

  public static StorageEngineProvider provider(String name) {
    return ServiceLoader.load(StorageEngineProvider.class).stream()
        .map(ServiceLoader.Provider::get)
        .filter(provider -> provider.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  public static NodeOptions options(Path directory, String engine) throws IOException {
    return options(directory, provider(engine), FreePorts.next());
  }

  public static NodeOptions options(Path directory, StorageEngineProvider provider, int port) {
    return new NodeOptions(
        MemberOptions.of(
            "n1",
            directory,
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
            List.of(PEER),
            List.of(URI.create("http://127.0.0.1:2379"))),
        new EngineOptions(provider, Map.of()),
        ClusterOptions.ofNew(Map.of("n1", List.of(PEER)), "test"),
        TuningOptions.DEFAULTS,
        OptionVariants.NO_MAINTENANCE,
        "3.6.0",
        NodeMetrics.NONE);
  }

  /** Returns the same options without a port for other members. */
  public static NodeOptions withoutPeers(NodeOptions options) {
    return with(options, options.member().withoutPeers(), options.maintenance());
  }

  /** Returns the same options with other metrics. */
  static NodeOptions withMetrics(NodeOptions options, NodeMetrics metrics) {
    return new NodeOptions(
        options.member(),
        options.engine(),
        options.cluster(),
        options.tuning(),
        options.maintenance(),
        options.serverVersion(),
        metrics);
  }

  /** Returns the same options with other maintenance. */
  static NodeOptions withMaintenance(NodeOptions options, MaintenanceOptions maintenance) {
    return with(options, options.member(), maintenance);
  }

  /** Returns the same options with another limit for the size of requests. */
  static NodeOptions withRequestsUpTo(NodeOptions options, int bytes) {
    TuningOptions tuning = options.tuning();
    TuningOptions.Limits limits = tuning.limits();
    return new NodeOptions(
        options.member(),
        options.engine(),
        options.cluster(),
        new TuningOptions(
            tuning.heartbeatInterval(),
            tuning.electionTimeout(),
            tuning.watchProgressInterval(),
            tuning.leaseCheckpoints(),
            tuning.tokenTtl(),
            new TuningOptions.Limits(
                limits.proposalQueueMax(), bytes, limits.txnOpsMax(), 0, Duration.ZERO),
            tuning.memoryBytes()),
        options.maintenance(),
        options.serverVersion(),
        options.metrics());
  }

  /** Returns the same options with another request timeout. */
  static NodeOptions withRequestTimeout(NodeOptions options, Duration timeout) {
    return new NodeOptions(
        options.member(),
        options.engine(),
        options.cluster(),
        OptionVariants.requestTimeout(options.tuning(), timeout),
        options.maintenance(),
        options.serverVersion(),
        options.metrics());
  }

  static NodeOptions with(
      NodeOptions options, MemberOptions member, MaintenanceOptions maintenance) {
    return new NodeOptions(
        member,
        options.engine(),
        options.cluster(),
        options.tuning(),
        maintenance,
        options.serverVersion(),
        options.metrics());
  }

  /**
   * Starts a member, and waits for all work of its start. A new member has a leader before it has
   * set the cluster version, raised the format of its files and published its URLs.
   */
  public static Node startReady(NodeOptions options) throws Exception {
    Node node = Node.start(options);
    assertTrue(node.awaitReady(TIMEOUT), "not ready within " + TIMEOUT);
    get(node.ready());
    return node;
  }

  static CompletableFuture<PutResponse> putAsync(Node node, String key, String value) {
    return node.store()
        .put(
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .build(),
            TIMEOUT);
  }

  /** Puts a value and returns the revision. */
  static long put(Node node, String key, String value) throws Exception {
    return get(putAsync(node, key, value)).getHeader().getRevision();
  }

  static void delete(Node node, String key) throws Exception {
    assertEquals(
        1,
        get(node.store()
                .deleteRange(
                    DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build(),
                    TIMEOUT))
            .getDeleted());
  }

  static RangeResponse all(Node node) throws Exception {
    ByteString everything = ByteString.copyFrom(new byte[] {0});
    RangeRequest request =
        RangeRequest.newBuilder().setKey(everything).setRangeEnd(everything).build();
    return read(() -> node.store().range(request, TIMEOUT));
  }

  /**
   * Returns the answer to a linearizable read. Repeats it if the leader has changed meanwhile,
   * because members on a busy machine elect another one without being asked.
   */
  static <T> T read(Supplier<CompletableFuture<T>> read) throws Exception {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      try {
        return get(read.get());
      } catch (ExecutionException e) {
        boolean passing =
            e.getCause() instanceof MetastoreException refused
                && PASSING.contains(refused.code())
                && System.nanoTime() < deadline;
        if (!passing) {
          throw e;
        }
      }
    }
  }

  static List<Member> members(Node node) throws Exception {
    MemberListRequest request = MemberListRequest.newBuilder().setLinearizable(true).build();
    return read(() -> node.cluster().memberList(request, TIMEOUT)).getMembersList();
  }

  /**
   * Waits until the log has the client URLs of all members. Each writes its own soon after its
   * start, and then nothing more by itself.
   */
  static void awaitPublished(Node node) throws Exception {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (members(node).stream().anyMatch(member -> member.getClientURLsCount() == 0)) {
      assertTrue(System.nanoTime() < deadline, "not all members are published");
      TimeUnit.MILLISECONDS.sleep(5);
    }
  }

  /** Asks another member a question. Returns true if it has answered. */
  static boolean answers(RaftNode asker, long member) {
    PeerRequest.Builder question = PeerRequest.newBuilder().setJoin(asker.consensus().memberId());
    return asker
        .replication
        .peers()
        .ask(member, question, TIMEOUT)
        .handle((answer, failure) -> failure == null)
        .join();
  }

  /** Returns the number of voters in a member's log. */
  static int voters(Node node) {
    return ((RaftNode) node).replication.ratis().configuration().getCurrentPeers().size();
  }

  /** Flushes a member's engine, and purges its log up to the flushed entry. */
  public static void flushAndPurge(Node node) {
    RaftNode member = (RaftNode) node;
    member.upkeep.flusher().flush();
    member.replication.log().purge(member.upkeep.flusher().flushed().appliedIndex());
  }

  /** Leaves all keys in a file that is not cached, and that no task is going to read or merge. */
  static void settle(Node node, long revision) throws Exception {
    RaftNode member = (RaftNode) node;
    TestCluster.until(
        "the keys are applied and indexed",
        () -> {
          try (PublishedView view = member.views.acquire()) {
            view.wantKeyIndex();
            return view.state().revision() >= revision
                && KeyIndexPass.next(view, 1, 0, KeyIndexPass.Limits.DEFAULT).isEmpty();
          }
        });
    flushAndPurge(node);
    get(member.engine.reclaimSpace());
    TestCluster.until(
        "the end of all merges",
        () ->
            Stream.of("pending_compactions", "running_compactions")
                .allMatch(figure -> node.storageStatistics().getOrDefault(figure, 1L) == 0));
  }

  /** Returns the index of the last entry in a node's store. */
  public static long storedIndex(Node node) {
    return ((RaftNode) node).views.state().appliedIndex();
  }

  public static PublishedViews views(Node node) {
    return ((RaftNode) node).views;
  }

  static List<String> keys(Node node) throws Exception {
    return all(node).getKvsList().stream().map(kv -> kv.getKey().toStringUtf8()).toList();
  }

  public static <T> T get(CompletableFuture<T> future) throws Exception {
    return future.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  /**
   * Returns false while a node has lost its data, and may lack entries that it has confirmed. Also
   * returns false once a stopping node has closed its log.
   */
  public static boolean isIntact(Node node) {
    RaftNode member = (RaftNode) node;
    try {
      return member.replication.ratis().isIntact();
    } catch (IllegalStateException e) {
      if (member.lifecycle.isClosing()) {
        return false;
      }
      throw e;
    }
  }

  /** Returns true if a node has learned from its store that a member is a replica. */
  public static boolean knowsReplica(Node node, long member) {
    return ((RaftNode) node).replication.ratis().isReplica(member);
  }
}

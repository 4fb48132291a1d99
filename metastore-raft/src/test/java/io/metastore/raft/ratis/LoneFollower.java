package io.metastore.raft.ratis;

import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.task.TaskScope;
import io.metastore.core.version.ClusterVersion;
import io.metastore.raft.Nodes;
import io.metastore.raft.TestTimer;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.disk.MemberDisks;
import io.metastore.raft.disk.WatchedDisk;
import io.metastore.raft.incarnation.Incarnation;
import io.metastore.raft.incarnation.PeerVersions;
import io.metastore.raft.incarnation.Removals;
import io.metastore.raft.log.Wakeup;
import io.metastore.raft.ratis.peer.LocalMember;
import io.metastore.raft.ratis.peer.PeerSettings;
import io.metastore.raft.ratis.peer.RatisIds;
import io.metastore.raft.ratis.replication.UnappliedEntries;
import io.metastore.raft.ratis.rpc.PeerRpc;
import io.metastore.raft.ratis.rpc.PeerServer;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.RequestKind;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.impl.PrivateAccess;
import org.apache.ratis.server.impl.StateMachineUpdater;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;

/** Member 1 of three with Ratis and our adapter. A test plays the others, and holds its threads. */
public final class LoneFollower implements AutoCloseable {
  public static final long SELF = 1;
  private static final long CLUSTER = 1;
  private static final RaftGroupId GROUP = RatisIds.group(CLUSTER);
  private static final TimeDuration NEVER = TimeDuration.valueOf(2, TimeUnit.HOURS);

  /** Each write to the log ends with this future. */
  public volatile CompletableFuture<Void> flushed = CompletableFuture.completedFuture(null);

  /** Each truncation of the log ends with this future. */
  public volatile CompletableFuture<Void> truncated = CompletableFuture.completedFuture(null);

  /** Each wait for applied entries ends with this future. */
  public volatile CompletableFuture<Void> applied = CompletableFuture.completedFuture(null);

  /** The application of each command ends with this future. */
  public volatile CompletableFuture<Void> executed = CompletableFuture.completedFuture(null);

  /** Completed when the state machine gets its first command. */
  public final CompletableFuture<Void> executing = new CompletableFuture<>();

  /** Completed when the state machine has changed over to a snapshot. */
  public final CompletableFuture<Void> reloaded = new CompletableFuture<>();

  /** Runs when a snapshot has stored its configuration, and before the store changes over. */
  public volatile Runnable pausing = () -> {};

  /** Index of the last applied entry that is no command. */
  public volatile long lastOwnEntry = -1;

  /** Runs when this member asks for a vote, or has answered a candidate. */
  public volatile Runnable election = () -> {};

  public volatile boolean electable = true;

  /** Nothing looks at these disks, unless a test does. */
  public final MemberDisks disks;

  public volatile ClusterVersion version = ClusterVersion.OLDEST;
  public final CompletableFuture<String> outdated = new CompletableFuture<>();
  public final CompletableFuture<Long> awaited = new CompletableFuture<>();

  /** Completed in the middle of the first request of a leader, on its thread. */
  public final CompletableFuture<Void> appending = new CompletableFuture<>();

  /** Completed when the thread of an election runs; it goes on when the second one is. */
  public final CompletableFuture<Void> campaigns = new CompletableFuture<>();

  public final CompletableFuture<Void> electionGoesOn = new CompletableFuture<>();

  /** Number of rounds of pre-votes and votes that have begun with an empty log. */
  public final AtomicInteger rounds = new AtomicInteger();

  /** The fetch of a snapshot ends with this future. */
  public final CompletableFuture<TermIndex> fetched = new CompletableFuture<>();

  /** The contexts that Ratis has asked for. Each holds its entry. */
  public final List<WeakReference<TransactionContext>> contexts = new CopyOnWriteArrayList<>();

  public final List<Long> failures = new CopyOnWriteArrayList<>();
  public final Set<Long> removed = ConcurrentHashMap.newKeySet();

  private final int othersPort = FreePorts.next();
  private final String nobody = "127.0.0.1:" + othersPort;
  private final List<SocketAddress> listen;
  private final RaftServer server;
  private final TaskScope stage = TaskScope.open("follower");

  /** State machine whose flush is part of each write to the log. */
  private final class Hooks extends BaseStateMachine implements StateMachine.DataApi {
    private volatile @Nullable SnapshotInfo installed;

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
      executing.complete(null);
      return executed.thenApply(done -> Message.EMPTY);
    }

    @Override
    public TransactionContext startTransaction(LogEntryProto entry, RaftPeerRole role) {
      TransactionContext context = super.startTransaction(entry, role);
      contexts.add(new WeakReference<>(context));
      return context;
    }

    @Override
    public DataApi data() {
      return this;
    }

    @Override
    public CompletableFuture<Void> flush(long index) {
      return flushed;
    }

    @Override
    public CompletableFuture<Void> truncate(long index) {
      return truncated;
    }

    @Override
    public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
        RoleInfoProto role, TermIndex first) {
      return fetched;
    }

    @Override
    public void reinitialize() {
      installed = new FileListSnapshotInfo(List.of(), fetched.join());
      reloaded.complete(null);
    }

    @Override
    public void pause() {
      pausing.run();
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
      lastOwnEntry = index;
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
      appending.complete(null);
    }

    /** An election asks for it while the log is empty. */
    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
      if (Thread.currentThread().getName().matches(".*LeaderElection\\d+")) {
        rounds.incrementAndGet();
        campaigns.complete(null);
        electionGoesOn.join();
      }
      return installed;
    }

    /** Says that nothing is applied. */
    @Override
    public TermIndex getLastAppliedTermIndex() {
      return TermIndex.INITIAL_VALUE;
    }
  }

  /**
   * Starts the member.
   *
   * @param impatient true to become a candidate at once; otherwise it never does
   * @param admitted false for a member that waits for the others
   */
  public LoneFollower(Path folder, boolean impatient, boolean admitted) throws Exception {
    this(folder, impatient, admitted, List.of());
  }

  /** Starts the member with a peer port. */
  public LoneFollower(Path folder, boolean impatient, boolean admitted, List<SocketAddress> listen)
      throws Exception {
    this(folder, impatient, admitted, listen, TimeDuration.valueOf(1, TimeUnit.HOURS), NEVER);
  }

  /** Starts a member that votes after a short silence of its leader, and does not stand. */
  public LoneFollower(Path folder, TimeDuration electionTimeout) throws Exception {
    this(folder, false, true, List.of(), electionTimeout, NEVER);
    electable = false;
  }

  /** Starts a member whose election timeouts, and rounds of votes, are within a range. */
  public LoneFollower(Path folder, TimeDuration timeoutMin, TimeDuration timeoutMax)
      throws Exception {
    this(folder, false, true, List.of(), timeoutMin, timeoutMax);
  }

  private LoneFollower(
      Path folder,
      boolean impatient,
      boolean admitted,
      List<SocketAddress> listen,
      TimeDuration electionTimeout,
      TimeDuration timeoutMax)
      throws Exception {
    this.listen = listen;
    disks = new MemberDisks(new WatchedDisk("log", folder), new WatchedDisk("store", folder));
    RatisThreads.disableProcessHandlers();
    RaftProperties properties =
        RatisSettings.of(Nodes.options(folder, Nodes.provider("memory"), 1), folder, impatient);
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, electionTimeout);
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, timeoutMax);
    server =
        RaftServer.newBuilder()
            .setServerId(RatisIds.peer(SELF))
            .setGroup(RaftGroup.valueOf(GROUP, peers(1, 2, 3)))
            .setProperties(properties)
            .setParameters(
                PeerRpc.parameters(
                    settings(Incarnation.open(folder, admitted, disks.log(), Runnable::run)),
                    receivers()))
            .setOption(RaftStorage.StartupOption.FORMAT)
            .setStateMachineRegistry(group -> new Hooks())
            .build();
    server.start();
    StateMachineUpdater updater =
        Objects.requireNonNull(PrivateAccess.updater(server.getDivision(GROUP)));
    Wakeup wakeup = new Wakeup(updater::isDue);
    updater.attach(wakeup::check);
    stage.fork("commit", () -> commitLoop(updater, wakeup));
  }

  private void commitLoop(StateMachineUpdater updater, Wakeup wakeup) throws Exception {
    try {
      while (true) {
        wakeup.await();
        updater.step(1, 1);
        if (executing.isDone()) {
          executed.get();
        }
      }
    } finally {
      updater.detach();
    }
  }

  private PeerSettings settings(Incarnation incarnation) {
    Removals removals =
        new Removals() {
          @Override
          public boolean isRemoved(long member) {
            return removed.contains(member);
          }

          @Override
          public void removed() {
            removed.add(SELF);
          }
        };
    Map<Long, String> founders = Map.of(1L, nobody, 2L, nobody, 3L, nobody);
    return new PeerSettings(
        LocalPeer.unsecured(greeting(SELF)),
        new LocalMember(
            new DataDirectory.Identity(CLUSTER, SELF, "n1", "memory", founders, false),
            incarnation,
            new LocalMember.EarlierRuns(false, false),
            new LocalMember.Addresses(listen, nobody, Set.of(), false),
            removals,
            new PeerVersions(() -> version.record(), outdated::complete),
            failure -> {}),
        disks,
        () -> electable,
        new NodeMetrics() {
          @Override
          public void peerReceiveFailed(long member) {
            failures.add(member);
          }
        },
        TestTimer.SHARED,
        new PeerSettings.Intervals(Duration.ofSeconds(1), Nodes.TIMEOUT));
  }

  private PeerServer.Receivers receivers() {
    return new PeerServer.Receivers(
        entry -> CompletableFuture.completedFuture(null),
        new UnappliedEntries(0, this::applied),
        CompletableFuture::completedFuture,
        () -> election.run());
  }

  private CompletableFuture<Void> applied(long index) {
    awaited.complete(index);
    return applied;
  }

  private List<RaftPeer> peers(long... members) {
    return Arrays.stream(members).mapToObj(id -> RatisIds.raftPeer(id, nobody, false)).toList();
  }

  /** Returns the address of all other members, where nothing listens by itself. */
  public InetSocketAddress others() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), othersPort);
  }

  public static Greeting greeting(long member) {
    return new Greeting(CLUSTER, member);
  }

  public RaftServer.Division division() throws IOException {
    return server.getDivision(GROUP);
  }

  /** Returns the ids of the voters in the member's configuration. */
  public List<Long> voters() throws IOException {
    return division().getRaftConf().getCurrentPeers().stream()
        .map(peer -> RatisIds.member(peer.getId()))
        .sorted()
        .toList();
  }

  public static RaftRpcRequestProto.Builder header(long from) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(RatisIds.peer(from).toByteString())
        .setReplyId(RatisIds.peer(SELF).toByteString())
        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(GROUP));
  }

  public static LogEntryProto entry(long term, long index) {
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setMetadataEntry(MetadataProto.getDefaultInstance())
        .build();
  }

  public static LogEntryProto command(long term, long index, String data) {
    return entry(term, index).toBuilder()
        .setStateMachineLogEntry(
            StateMachineLogEntryProto.newBuilder()
                .setClientId(ClientId.randomId().toByteString())
                .setLogData(ByteString.copyFromUtf8(data)))
        .build();
  }

  public LogEntryProto configuration(long term, long index, long... voters) {
    RaftConfigurationProto.Builder configuration = RaftConfigurationProto.newBuilder();
    peers(voters).forEach(peer -> configuration.addPeers(peer.getRaftPeerProto()));
    return entry(term, index).toBuilder().setConfigurationEntry(configuration).build();
  }

  /** Returns entries of a leader, which commit nothing and have no previous entry. */
  public static AppendEntriesRequestProto.Builder entries(
      long leader, long term, LogEntryProto... all) {
    return AppendEntriesRequestProto.newBuilder()
        .setServerRequest(header(leader))
        .setLeaderTerm(term)
        .setLeaderCommit(-1)
        .addAllEntries(List.of(all));
  }

  public static RequestVoteRequestProto.Builder candidacy(long candidate, long term) {
    return RequestVoteRequestProto.newBuilder()
        .setServerRequest(header(candidate))
        .setCandidateTerm(term);
  }

  public CompletableFuture<byte[]> handle(Greeting from, RequestKind kind, byte[] body)
      throws IOException {
    return ((PeerServer) server.getServerRpc()).requests().handle(from, kind, body);
  }

  public CompletableFuture<byte[]> handle(long from, RequestKind kind, MessageLite.Builder request)
      throws IOException {
    return handle(greeting(from), kind, request.build().toByteArray());
  }

  public CompletableFuture<AppendEntriesReplyProto> append(
      AppendEntriesRequestProto.Builder request) throws IOException {
    return handle(sender(request.getServerRequest()), RequestKind.APPEND, request)
        .thenCompose(
            answer -> {
              try {
                return CompletableFuture.completedFuture(AppendEntriesReplyProto.parseFrom(answer));
              } catch (InvalidProtocolBufferException e) {
                return CompletableFuture.failedFuture(e);
              }
            });
  }

  public RequestVoteReplyProto vote(RequestVoteRequestProto.Builder request) throws Exception {
    return RequestVoteReplyProto.parseFrom(
        Nodes.get(handle(sender(request.getServerRequest()), RequestKind.VOTE, request)));
  }

  private static long sender(RaftRpcRequestProto header) {
    return RatisIds.member(RaftPeerId.valueOf(header.getRequestorId()));
  }

  @Override
  public void close() throws IOException {
    flushed.complete(null);
    truncated.complete(null);
    executed.complete(null);
    electionGoesOn.complete(null);
    ((PeerServer) server.getServerRpc()).endTasks();
    PrivateAccess.logWorkers(division().getRaftLog()).endEviction();
    try {
      server.close();
    } finally {
      stage.close();
    }
  }
}

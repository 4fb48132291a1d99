package io.metastore.raft.ratis.rpc;

import io.metastore.core.task.TaskScope;
import io.metastore.raft.address.PeerLocator;
import io.metastore.raft.incarnation.AdmissionRounds;
import io.metastore.raft.incarnation.Leaderships;
import io.metastore.raft.ratis.election.ConnectivityMonitor;
import io.metastore.raft.ratis.election.ElectionRequests;
import io.metastore.raft.ratis.election.ElectionTurns;
import io.metastore.raft.ratis.election.Failover;
import io.metastore.raft.ratis.election.LeaderFailureDetector;
import io.metastore.raft.ratis.election.TermLock;
import io.metastore.raft.ratis.election.Votes;
import io.metastore.raft.ratis.peer.LocalMember;
import io.metastore.raft.ratis.peer.PeerSettings;
import io.metastore.raft.ratis.peer.Peers;
import io.metastore.raft.ratis.peer.RatisIds;
import io.metastore.raft.ratis.read.LeaderReads;
import io.metastore.raft.ratis.replication.EntrySender;
import io.metastore.raft.ratis.replication.EntrySenders;
import io.metastore.raft.ratis.replication.UnappliedEntries;
import io.metastore.raft.transport.IncomingConnections;
import io.metastore.raft.transport.Lane;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerAddress;
import io.metastore.raft.transport.PeerLink;
import io.metastore.raft.transport.PeerListener;
import io.metastore.raft.transport.RequestKind;
import io.metastore.raft.transport.SerialConnection;
import io.metastore.raft.transport.SharedConnection;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.impl.Candidacy;
import org.jspecify.annotations.Nullable;

/**
 * Ratis' transport over our connections: it listens on the peer port, and sends the votes of this
 * member. {@link EntrySender} sends the log.
 *
 * <p>A member that is the only one of its cluster for good has no peer port.
 *
 * <p>Thread-safe.
 */
public final class PeerServer implements RaftServerRpc, Peers, Candidacy.Policy {
  /**
   * Parts of this member that requests of other members go to.
   *
   * @param proposals appends an entry that another member has sent to this one as the leader
   * @param unapplied entries of other members as the leader that are not applied
   * @param questions answers questions outside the log
   * @param election called when this member asks for a vote or has answered, and so may have lost
   *     its leader
   */
  public record Receivers(
      Function<byte[], CompletableFuture<Void>> proposals,
      UnappliedEntries unapplied,
      Function<byte[], CompletableFuture<byte[]>> questions,
      Runnable election) {}

  private final RpcType type;
  private final RaftServer server;
  private final PeerSettings settings;
  private final Receivers receivers;
  private final EntrySenders senders = new EntrySenders();
  private final LeaderReads reads;
  private final TermLock lock;
  private final RatisLocalLog localLog;
  private final AdmissionRounds admission;
  private final OtherMembers others = new OtherMembers(this);
  private final PeerLocator locator;
  private final LocalPeer introduced;
  private final ElectionRequests elections;
  private final LeaderFailureDetector detector;
  private final Failover failover;
  private final ConnectivityMonitor connectivity;
  private final PeerRequests requests;
  private final PeerLink link;
  private final StandingConnections connections;
  private final TaskScope heartbeats;
  private final TaskScope tasks;
  private final Map<RaftPeerId, String> addresses = new ConcurrentHashMap<>();
  // Null before the start, and without a peer port.
  private volatile @Nullable PeerListener listener;

  PeerServer(RpcType type, RaftServer server, PeerSettings settings, Receivers receivers) {
    this.type = type;
    this.server = server;
    this.settings = settings;
    this.receivers = receivers;
    this.reads = new LeaderReads(senders, this::latestTerm);
    LocalMember member = settings.member();
    this.lock = new TermLock(settings.silenceMax(), settings.disks());
    this.localLog = new RatisLocalLog(this, lock);
    this.admission =
        new AdmissionRounds(
            member.identity(),
            member.incarnation(),
            localLog,
            member.removals(),
            member.versions(),
            new AdmissionRounds.Network(
                settings.own(),
                member.addresses().seeds(),
                settings.silenceMax(),
                member.addresses().unanimous()));
    this.locator = new PeerLocator(settings.own(), others.known(), settings.silenceMax());
    this.introduced = settings.own().handshake(locator.announcing(admission.handshake()));
    this.detector = new LeaderFailureDetector(this);
    Votes votes = new Votes(settings, lock, detector);
    this.connectivity = new ConnectivityMonitor(this);
    this.requests = new PeerRequests(this, admission, lock, votes, connectivity);
    String name = RatisIds.peer(settings.own().greeting().member()).toString();
    this.link = new PeerLink(name + "/raft", introduced, settings.timer(), settings.silenceMax());
    this.connections = new StandingConnections(link, member.incarnation());
    this.elections = new ElectionRequests(this, link, votes, requests::isRetired);
    this.failover = new Failover(this, detector, elections);
    this.heartbeats = TaskScope.openIndependent(name + "/heartbeats");
    this.tasks = TaskScope.open(name + "/peers", member.failed());
  }

  @Override
  public RaftServer.Division division() throws IOException {
    return server.getDivision(server.getGroupIds().iterator().next());
  }

  /** Returns the connections to the other members. */
  public PeerLink link() {
    return link;
  }

  public PeerLocator locator() {
    return locator;
  }

  public PeerRequests requests() {
    return requests;
  }

  @Override
  public PeerSettings settings() {
    return settings;
  }

  @Override
  public Leaderships leaderships() {
    return admission.handshake().leaderships();
  }

  public Receivers receivers() {
    return receivers;
  }

  public EntrySenders senders() {
    return senders;
  }

  public ConnectivityMonitor connectivity() {
    return connectivity;
  }

  /** Returns the read indexes that this member confirms while it leads. */
  public LeaderReads reads() {
    return reads;
  }

  @Override
  public TaskScope heartbeats() {
    return heartbeats;
  }

  @Override
  public Optional<String> address(RaftPeerId id) {
    return Optional.ofNullable(addresses.get(id));
  }

  /** Sets the address of a member, which the log's configuration may have otherwise. */
  public void setAddress(RaftPeer peer) {
    addresses.put(peer.getId(), peer.getAddress());
  }

  /** See {@link IncomingConnections#setUnheard}. */
  public void setUnheard(Set<Long> members) {
    PeerListener port = listener;
    if (port != null) {
      port.callers().setUnheard(members);
    }
  }

  @Override
  public Map<Long, Long> connectedSince() {
    PeerListener port = listener;
    return port == null ? Map.of() : port.callers().connectedSince();
  }

  @Override
  public SharedConnection connection(RaftPeerId id, Lane lane) throws IOException {
    return connections.to(target(id), lane);
  }

  @Override
  public boolean isConnected(RaftPeerId id) {
    return findTarget(id).filter(link::isConnected).isPresent();
  }

  @Override
  public SerialConnection probe(RaftPeerId id) throws IOException {
    return new SerialConnection(
        target(id), introduced, settings.silenceMax(), settings.silenceMax());
  }

  /** Asks a member for the latest term that it knows. */
  private CompletableFuture<Long> latestTerm(RaftPeerId id) {
    try {
      return link.ask(target(id), RequestKind.TERM, new byte[0], settings.silenceMax())
          .thenApply(term -> ByteBuffer.wrap(term).getLong());
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public PeerAddress target(RaftPeerId id) throws IOException {
    return findTarget(id).orElseThrow(() -> new IOException("member " + id + " has no address"));
  }

  Optional<PeerAddress> findTarget(RaftPeerId id) {
    return address(id).map(address -> new PeerAddress(RatisIds.member(id), address));
  }

  @Override
  public void addRaftPeers(Collection<RaftPeer> peers) {
    // The configuration has the addresses that members had when they were added.
    peers.forEach(peer -> addresses.putIfAbsent(peer.getId(), peer.getAddress()));
  }

  @Override
  public RpcType getRpcType() {
    return type;
  }

  @Override
  public void start() throws IOException {
    LocalMember member = settings.member();
    if (!others.targets().isEmpty()) {
      DuplicateMemberCheck.run(settings, locator);
    }
    member
        .incarnation()
        .begin(
            localLog.standing().getBlank(),
            member.earlierRuns().unrecordedFounder()
                ? List.of(member.identity().memberId())
                : List.of());
    if (!settings.listen().isEmpty()) {
      PeerListener port =
          PeerListener.open(
              server.getId() + "/peers", settings.listen(), settings.own(), requests::handle);
      listener = port;
      // A platform thread, because it waits for the monitor of Ratis' server.
      tasks.forkPlatformRetrying("failover", () -> failover.run(port));
      tasks.forkRetrying("connections", () -> connectLoop(port));
      tasks.forkRetrying("search", () -> locator.run(others::isAnyMissed, lookInterval()));
      tasks.fork("history", admission::checkHistory);
      Duration electionTimeout = Duration.ofMillis(division().properties().minRpcTimeoutMs());
      tasks.forkEvery("leader-contact", electionTimeout, () -> connectivity.check(division()));
    }
    // A platform thread, because it waits for the monitor of Ratis' server.
    tasks.forkPlatform("admission", admission::run);
  }

  private Duration lookInterval() {
    return settings.heartbeatInterval().multipliedBy(10);
  }

  private void connectLoop(PeerListener port) throws InterruptedException, IOException {
    admission.forks().listen(port.callers()::hasConnections, settings.silenceMax());
    connections.keepOpen(others::targets, lookInterval());
  }

  /** Records a heartbeat of the leader, and begins to replace a leader whose disk stalls. */
  void heard(AppendEntriesRequestProto heartbeat) {
    PeerListener port = listener;
    if (detector.heard(heartbeat) && port != null) {
      port.callers().changed();
    }
  }

  /** Runs a step that may hold the monitor of Ratis' server while it waits for a disk. */
  public <T> T betweenRequests(TermLock.Step<T> step) throws IOException {
    return lock.runOwn(division(), TermLock.NO_TERM, step);
  }

  /** Makes this member introduce itself again to all others. */
  void reconnect() {
    link.disconnect();
  }

  @Override
  public boolean mayCampaign() {
    try {
      return lock.isFree()
          && !settings.disks().log().isBlocked()
          && !connectivity.abstains()
          && requests.isEligible(division())
          && !others.isAloneByMistake()
          && (settings.listen().isEmpty() || admission.forks().permitCandidacy());
    } catch (IOException stopping) {
      return false;
    }
  }

  @Override
  public double timeoutPlace(
      RaftPeerId leader, Collection<RaftPeerId> voters, long term, double random) {
    return ElectionTurns.place(server.getId(), leader, voters, term, random);
  }

  /** Ratis passes this address on, but the other members use the advertised one. */
  @Override
  public InetSocketAddress getInetSocketAddress() {
    return settings.listen().stream()
        .filter(InetSocketAddress.class::isInstance)
        .map(InetSocketAddress.class::cast)
        .findFirst()
        .orElseGet(() -> new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  @Override
  public void handleException(RaftPeerId id, Exception e, boolean reconnect) {
    // Connections notice failures by themselves.
  }

  @Override
  public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    receivers.election().run();
    return elections.vote(request);
  }

  @Override
  public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
      throws IOException {
    return elections.transfer(request);
  }

  @Override
  public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) {
    throw new UnsupportedOperationException("entries are sent by EntrySender");
  }

  @Override
  public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) {
    throw new UnsupportedOperationException("snapshots are announced by EntrySender");
  }

  /** Ends the admission and all requests to other members, because the log is closed next. */
  public void endTasks() {
    try (link) {
      tasks.close();
    }
  }

  @Override
  public void close() throws IOException {
    try {
      PeerListener port = listener;
      if (port != null) {
        port.close();
      }
    } finally {
      endTasks();
      heartbeats.close();
    }
  }
}

package io.metastore.raft.ratis;

import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.log.ReadLeases;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerLink;
import io.metastore.raft.transport.PeerListener;
import io.metastore.raft.transport.RequestKind;
import io.metastore.raft.transport.SerialConnection;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ratis' transport over our connections: it listens on the peer port, and sends the votes of this
 * member. {@link EntrySender} sends the log.
 *
 * <p>A member that is the only one of its cluster for good has no peer port.
 *
 * <p>Thread-safe.
 */
final class PeerServer implements RaftServerRpc {
  private static final Logger LOG = LoggerFactory.getLogger(PeerServer.class);

  /**
   * Settings of a transport.
   *
   * @param listen address of the peer port; empty for none
   * @param own this member's end of connections
   * @param heartbeatInterval between heartbeats to a follower
   * @param silenceMax after which a member that does not answer counts as lost
   */
  record Settings(
      Optional<InetSocketAddress> listen,
      LocalPeer own,
      Receivers receivers,
      ReadLeases leases,
      NodeMetrics metrics,
      Duration heartbeatInterval,
      Duration silenceMax) {}

  /**
   * Parts of this member that requests of other members go to.
   *
   * @param proposals appends an entry that another member has sent to this one as the leader
   * @param unapplied entries of other members as the leader that are not applied
   * @param questions answers questions outside the log
   * @param electable false while this member must not lead
   */
  record Receivers(
      Function<byte[], CompletableFuture<Void>> proposals,
      UnappliedEntries unapplied,
      Function<byte[], CompletableFuture<byte[]>> questions,
      BooleanSupplier electable) {}

  private final RpcType type;
  private final RaftServer server;
  private final Settings settings;
  private final LeaderReads reads;
  private final PeerRequests requests;
  private final PeerLink link;
  private final TaskScope heartbeats;
  private final Map<RaftPeerId, String> addresses = new ConcurrentHashMap<>();
  // Null before the start, and without a peer port.
  private volatile @Nullable PeerListener listener;

  PeerServer(RpcType type, RaftServer server, Settings settings) {
    this.type = type;
    this.server = server;
    this.settings = settings;
    this.reads = new LeaderReads(this::latestTerm, settings.leases());
    this.requests = new PeerRequests(server, settings, reads);
    String name = RatisIds.peer(settings.own().greeting().member()).toString();
    this.link = new PeerLink(name + "/raft", settings.own(), settings.silenceMax());
    this.heartbeats = TaskScope.open(name + "/heartbeats");
  }

  Settings settings() {
    return settings;
  }

  /** Returns the read indexes that this member confirms while it leads. */
  LeaderReads reads() {
    return reads;
  }

  /** Returns the scope of the heartbeats that this member sends. */
  TaskScope heartbeats() {
    return heartbeats;
  }

  /** Returns the address of a member; empty if it was never in a configuration. */
  Optional<String> address(RaftPeerId id) {
    return Optional.ofNullable(addresses.get(id));
  }

  /** Sets the address of a member, which the log's configuration may have otherwise. */
  void move(RaftPeer peer) {
    addresses.put(peer.getId(), peer.getAddress());
  }

  /** See {@link PeerListener#setUnheard}. */
  void setUnheard(Set<Long> members) {
    PeerListener port = listener;
    if (port != null) {
      port.setUnheard(members);
    }
  }

  /** Creates a connection to a member, for entries or heartbeats. */
  SerialConnection connection(RaftPeerId id, Duration answerTimeout) throws IOException {
    return new SerialConnection(
        reachable(id), settings.own(), settings.silenceMax(), answerTimeout);
  }

  /** Closes a connection, if there is one. */
  static void close(@Nullable SerialConnection connection) {
    if (connection != null) {
      try {
        connection.close();
      } catch (IOException e) {
        LOG.debug("connection not closed cleanly", e);
      }
    }
  }

  /** Asks a member for the latest term that it knows. */
  private CompletableFuture<Long> latestTerm(RaftPeerId id) {
    try {
      return link.ask(reachable(id), RequestKind.TERM, new byte[0], settings.silenceMax())
          .thenApply(term -> ByteBuffer.wrap(term).getLong());
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private String reachable(RaftPeerId id) throws IOException {
    return address(id).orElseThrow(() -> new IOException("member " + id + " has no address"));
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
    if (settings.listen().isPresent()) {
      listener =
          PeerListener.open(
              server.getId() + "/peers", settings.listen().get(), settings.own(), requests::handle);
    }
  }

  /** Ratis tells it others, which use the advertised one instead. */
  @Override
  public InetSocketAddress getInetSocketAddress() {
    return settings
        .listen()
        .orElseGet(() -> new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  @Override
  public void handleException(RaftPeerId id, Exception e, boolean reconnect) {
    // Connections notice failures by themselves.
  }

  @Override
  public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    return ask(
        RequestKind.VOTE, request.getServerRequest(), request, RequestVoteReplyProto.parser());
  }

  @Override
  public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
      throws IOException {
    return ask(
        RequestKind.ELECTION,
        request.getServerRequest(),
        request,
        StartLeaderElectionReplyProto.parser());
  }

  @Override
  public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) {
    throw new UnsupportedOperationException("entries are sent by EntrySender");
  }

  @Override
  public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) {
    throw new UnsupportedOperationException("snapshots are announced by EntrySender");
  }

  private static RaftPeerId target(RaftRpcRequestProto request) {
    return RaftPeerId.valueOf(request.getReplyId());
  }

  private <R extends MessageLite> R ask(
      RequestKind kind, RaftRpcRequestProto header, MessageLite request, Parser<R> replies)
      throws IOException {
    try {
      return replies.parseFrom(
          link.ask(reachable(target(header)), kind, request.toByteArray(), settings.silenceMax())
              .get());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(kind + " interrupted");
    } catch (ExecutionException e) {
      throw new IOException(String.valueOf(e.getCause()), e.getCause());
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
      link.close();
      heartbeats.close();
    }
  }
}

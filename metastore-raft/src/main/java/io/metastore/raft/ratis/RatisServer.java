package io.metastore.raft.ratis;

import io.metastore.core.consensus.Backlog;
import io.metastore.core.task.ScopeTimer;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.disk.MemberDisks;
import io.metastore.raft.incarnation.Incarnation;
import io.metastore.raft.incarnation.PeerVersions;
import io.metastore.raft.incarnation.Removals;
import io.metastore.raft.log.Followers;
import io.metastore.raft.log.LogListener;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.file.LogFiles;
import io.metastore.raft.ratis.peer.LastEntries;
import io.metastore.raft.ratis.peer.LocalMember;
import io.metastore.raft.ratis.peer.PeerSettings;
import io.metastore.raft.ratis.peer.RatisIds;
import io.metastore.raft.ratis.replication.UnappliedEntries;
import io.metastore.raft.ratis.rpc.PeerRpc;
import io.metastore.raft.ratis.rpc.PeerServer;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerAddress;
import io.metastore.raft.transport.PeerLink;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.ConfigurationChanges;
import org.apache.ratis.server.impl.PrivateAccess;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Ratis' server with this member's group. It is created before it is started, so that the parts
 * around the log can be created in between.
 *
 * <p>Thread-safe. Closing twice is harmless, and so is closing a server that was not started.
 */
public final class RatisServer implements AutoCloseable {
  private final NodeOptions options;
  private final DataDirectory.Identity identity;
  private final Path logDirectory;
  private final RaftPeerId peerId;
  private final RaftGroupId groupId;
  private final LocalPeer localPeer;
  private final MemberDisks disks;
  private final BooleanSupplier electable;
  private final boolean alone;
  private final LocalMember.EarlierRuns earlierRuns;
  // Null until the start.
  private volatile RaftServer.@Nullable Division running;

  /**
   * Creates a server without starting it.
   *
   * @param alone true for the only member of a cluster, which becomes the leader without a delay
   * @param localPeer this member's end of connections to others
   * @param electable false while this member must not lead
   */
  public RatisServer(
      NodeOptions options,
      DataDirectory directory,
      boolean alone,
      LocalPeer localPeer,
      MemberDisks disks,
      BooleanSupplier electable) {
    this.options = options;
    this.identity = directory.identity();
    this.logDirectory = directory.log();
    this.peerId = RatisIds.peer(identity.memberId());
    this.groupId = RatisIds.group(identity.clusterId());
    this.localPeer = localPeer;
    this.disks = disks;
    this.electable = electable;
    this.alone = alone;
    this.earlierRuns = LocalMember.EarlierRuns.of(directory);
  }

  /**
   * Starts the server. The founders are the configuration until the log has one. A member that
   * joined as a learner starts in a group of its own, because Ratis decides at the start whether a
   * member is a learner.
   *
   * @param address host and port of this member's peer port, for the other members
   * @param proposals appends an entry that another member has sent to this one as the leader
   * @param objection returns why this member founds no cluster with others for now
   * @throws IOException if the log cannot be read or written, or the member runs already
   * @throws StartException if the record of its incarnation is damaged
   */
  public void start(
      String address,
      RatisStateMachine stateMachine,
      Function<byte[], CompletableFuture<Void>> proposals,
      Supplier<Optional<String>> objection,
      ScopeTimer timer)
      throws IOException, StartException {
    LogListener listener = stateMachine.listener();
    LocalMember member = member(address, listener, timer);
    member.incarnation().objectToFounding(objection);
    RatisThreads.disableProcessHandlers();
    PrivateAccess.resolve();
    RatisMetrics.receive(groupName(), options.metrics(), disks.log());
    AtomicFileOutputStream.watch(
        logDirectory,
        new AtomicFileOutputStream.Watch(
            () -> disks.log().write()::close,
            (file, cause) -> listener.failed(new IOException("cannot write " + file, cause))));
    List<RaftPeer> founders = new ArrayList<>();
    if (identity.learner()) {
      founders.add(RatisIds.raftPeer(identity.memberId(), address, true));
    }
    identity.founders().forEach((id, at) -> founders.add(RatisIds.raftPeer(id, at, false)));
    RatisThreads threads = new RatisThreads(groupName(), listener::threadEnded);
    RaftServer server =
        RaftServer.newBuilder()
            .setServerId(peerId)
            .setGroup(RaftGroup.valueOf(groupId, founders))
            .setProperties(RatisSettings.of(options, logDirectory, alone))
            .setParameters(
                PeerRpc.parameters(
                    new PeerSettings(
                        localPeer,
                        member,
                        disks,
                        electable,
                        options.metrics(),
                        timer,
                        new PeerSettings.Intervals(
                            options.tuning().heartbeatInterval(), silenceMax())),
                    new PeerServer.Receivers(
                        proposals,
                        new UnappliedEntries(UnappliedEntries.BYTES_MAX, this::awaitRoom),
                        listener::answer,
                        stateMachine.observer().stateChanged())))
            .setOption(RaftStorage.StartupOption.RECOVER)
            .setStateMachineRegistry(group -> stateMachine)
            .setThreadGroup(threads)
            .build();
    try {
      RaftServer.Division built = server.getDivision(groupId);
      // This is set before the start, because the start calls the state machine.
      running = built;
      server.start();
      stateMachine.follow(PrivateAccess.updater(built));
      PrivateAccess.stopPauseMonitor(server);
      threads.watch(built.getRaftLog());
      ConfigurationChanges.resume(built);
    } catch (IOException | RuntimeException | Error e) {
      running = null;
      server.close();
      throw e;
    }
  }

  /** A rebuild that waits for the log applies nothing, so the log must not wait for the store. */
  private CompletableFuture<Void> awaitRoom(long index) {
    return PrivateAccess.installations(division()).awaitsEntries()
        ? CompletableFuture.completedFuture(null)
        : applied().await(index);
  }

  private LocalMember member(String address, LogListener listener, ScopeTimer timer)
      throws IOException, StartException {
    Removals removals =
        new Removals() {
          @Override
          public boolean isRemoved(long member) {
            // Each request asks, and nearly always about a member of the configuration.
            return peer(member) == null && listener.isRemoved(member);
          }

          @Override
          public void removed() {
            listener.logEnded(true);
          }
        };
    return new LocalMember(
        identity,
        Incarnation.open(
            LogFiles.folder(logDirectory, identity.clusterId()),
            alone && !hasPeerPort(),
            disks.log(),
            timer),
        earlierRuns,
        LocalMember.Addresses.of(options, address),
        removals,
        new PeerVersions(listener::version, why -> listener.failed(new IllegalStateException(why))),
        failure -> listener.threadEnded(Thread.currentThread(), failure));
  }

  private @Nullable RaftPeer peer(long member) {
    return configuration()
        .getPeer(RatisIds.peer(member), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER);
  }

  private String groupName() {
    return peerId + "@" + groupId;
  }

  /** Returns the group's part of the server. */
  public RaftServer.Division division() {
    RaftServer.Division built = running;
    if (built == null) {
      throw new IllegalStateException("the log is not started yet");
    }
    return built;
  }

  /**
   * Returns the time after which a member that does not answer is disconnected. A busy one may take
   * longer than an election.
   */
  public Duration silenceMax() {
    return options.tuning().electionTimeout().multipliedBy(3);
  }

  /** Returns this member's end of connections to others, without a handshake. */
  public LocalPeer localPeer() {
    return localPeer;
  }

  /** Returns the connections to the other members. The server must have been started. */
  public PeerLink link() {
    return peers().link();
  }

  /** Returns true while this member is the leader. */
  public boolean leads() {
    RaftServer.Division built = running;
    return built != null && built.getInfo().isLeader();
  }

  /** Returns true if the table of members marks a member as a replica. */
  public boolean isReplica(long member) {
    return peers().senders().isReplica(RatisIds.peer(member));
  }

  /** Returns the index up to which the store has the log. */
  AppliedIndex applied() {
    return ((RatisStateMachine) division().getStateMachine()).applied();
  }

  /** Returns the size of the entries that this member has received and not applied. */
  public Backlog backlog() {
    return peers().receivers().unapplied().backlog(division().getInfo().getLastAppliedIndex());
  }

  /** Returns false while this member is known to lack entries that it may have confirmed. */
  public boolean isIntact() {
    Incarnation own = incarnation();
    return own.isAdmitted() && !own.isBelowFloor(LastEntries.of(division()));
  }

  /** Returns true if this member is in a cluster, or has met the one that it must return to. */
  public boolean knowsItsCluster() {
    return incarnation().knowsItsCluster();
  }

  Incarnation incarnation() {
    return peers().settings().member().incarnation();
  }

  boolean hasPeerPort() {
    return !options.member().peerSockets().isEmpty();
  }

  /** Returns the transport to the other members. */
  public PeerServer peers() {
    return (PeerServer) division().getRaftServer().getServerRpc();
  }

  /** Keeps this member from being elected, because it stops. It still votes, and may still lead. */
  public void retire() {
    if (running != null) {
      peers().requests().retire();
    }
  }

  DataDirectory.Identity identity() {
    return identity;
  }

  RaftPeerId peerId() {
    return peerId;
  }

  RaftGroupId groupId() {
    return groupId;
  }

  /** Returns the newest configuration in this member's log, committed or not. */
  public RaftConfiguration configuration() {
    return division().getRaftConf();
  }

  /** Returns true if the newest configuration has one voter. */
  public boolean isSoleVoter() {
    return configuration().getAllPeers().size() == 1;
  }

  /** Returns the leader's knowledge of the other members; empty if this member does not lead. */
  public Followers followers() {
    DivisionInfo info = division().getInfo();
    List<ServerRpcProto> infos = info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
    long @Nullable [] matches = info.getFollowerMatchIndices();
    Map<Long, Long> silent = new HashMap<>();
    Map<Long, Long> match = new HashMap<>();
    for (int i = 0; i < infos.size(); i++) {
      long id = RatisIds.member(infos.get(i).getId());
      silent.put(id, infos.get(i).getLastRpcElapsedTimeMs());
      // Both lists are in the order of Ratis' log appenders. If a member came or went between the
      // two calls, their lengths differ.
      if (matches != null && matches.length == infos.size()) {
        match.put(id, matches[i]);
      }
    }
    return new Followers(silent, match);
  }

  /** Returns the address that a member has now; empty if it is not in the configuration. */
  public Optional<String> address(long member) {
    return Optional.ofNullable(peer(member)).flatMap(peer -> peers().address(peer.getId()));
  }

  /** Returns the target of a connection to a member; empty if it is not in the configuration. */
  public Optional<PeerAddress> target(long member) {
    return address(member).map(address -> new PeerAddress(member, address));
  }

  @Override
  public void close() throws IOException {
    RatisMetrics.forget(groupName());
    AtomicFileOutputStream.forget(logDirectory);
    RaftServer.Division built = running;
    if (built == null) {
      return;
    }
    peers().endTasks();
    PrivateAccess.logWorkers(built.getRaftLog()).endEviction();
    built.close();
    built.getRaftServer().close();
  }
}

package io.metastore.raft.ratis;

import io.metastore.core.message.Member;
import io.metastore.core.task.ScopeTimer;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.log.Followers;
import io.metastore.raft.membership.ClusterLog;
import io.metastore.raft.options.PeerUrls;
import io.metastore.raft.ratis.peer.RatisIds;
import io.metastore.raft.ratis.replication.EntrySender;
import io.metastore.raft.ratis.replication.Heartbeats;
import io.metastore.raft.ratis.rpc.PeerServer;
import io.metastore.raft.transport.PeerRoutes;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.impl.LeaderTransfer;
import org.apache.ratis.server.impl.PrivateAccess;
import org.apache.ratis.server.impl.StateMachineUpdater;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@link ClusterLog} by Ratis' configurations. Thread-safe. */
public final class RatisMembership implements ClusterLog {
  private static final Logger LOG = LoggerFactory.getLogger(RatisMembership.class);

  private static final Duration CHANGE_MAX = Duration.ofSeconds(60);

  private final RatisServer ratis;
  private final ClientId clientId;
  private final AtomicLong calls = new AtomicLong();

  /** Creates the membership of a member. It works when the server runs. */
  public RatisMembership(RatisServer ratis) {
    this.ratis = ratis;
    this.clientId = ClientId.randomId();
  }

  @Override
  public Configuration configuration() {
    RaftConfiguration now = ratis.configuration();
    return new Configuration(members(now), !now.getPreviousPeers().isEmpty(), isSettled(now));
  }

  @Override
  public List<Member> voters() {
    RaftConfiguration now = ratis.configuration();
    StateMachineUpdater updater = PrivateAccess.updater(ratis.division());
    // The next leader may lack a configuration that is not committed.
    Optional<RaftConfiguration> earlier =
        isSettled(now) || updater == null ? Optional.empty() : updater.storedConfiguration();
    return Stream.concat(Stream.of(now), earlier.stream())
        .flatMap(configuration -> configuration.getAllPeers(RaftPeerRole.FOLLOWER).stream())
        .distinct()
        .map(peer -> member(peer, false))
        .toList();
  }

  /** Returns the ids of the voters, and during a change also those of the former voters. */
  public List<Set<Long>> electorates() {
    RaftConfiguration now = ratis.configuration();
    return Stream.of(now.getCurrentPeers(), now.getPreviousPeers())
        .filter(voters -> !voters.isEmpty())
        .map(
            voters ->
                voters.stream()
                    .map(peer -> RatisIds.member(peer.getId()))
                    .collect(Collectors.toSet()))
        .toList();
  }

  private static List<Member> members(RaftConfiguration now) {
    return Stream.concat(
            now.getCurrentPeers().stream().map(peer -> member(peer, false)),
            now.getCurrentPeers(RaftPeerRole.LISTENER).stream().map(peer -> member(peer, true)))
        .toList();
  }

  private static Member member(RaftPeer peer, boolean learner) {
    return Member.newBuilder()
        .setID(RatisIds.member(peer.getId()))
        .addPeerURLs(PeerUrls.url(peer.getAddress()).toString())
        .setIsLearner(learner)
        .build();
  }

  private boolean isSettled(RaftConfiguration now) {
    return now.getPreviousPeers().isEmpty()
        && now.getPreviousPeers(RaftPeerRole.LISTENER).isEmpty()
        && now.getLogEntryIndex() <= ratis.division().getRaftLog().getLastCommittedIndex();
  }

  @Override
  public boolean isMember() {
    RaftConfiguration now = ratis.configuration();
    return now.getPeer(ratis.peerId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER) != null
        && !now.getCurrentPeers().isEmpty();
  }

  @Override
  public List<Member> indispensable() {
    RaftConfiguration now = ratis.configuration();
    return Stream.of(now.getCurrentPeers(), now.getPreviousPeers())
        .filter(voters -> ratis.isIntact() && voters.size() == 2 && contains(voters, List.of()))
        .flatMap(Collection::stream)
        .filter(voter -> !voter.getId().equals(ratis.peerId()))
        .map(voter -> member(voter, false))
        .toList();
  }

  @Override
  public boolean isBeingRemoved() {
    RaftConfiguration now = ratis.configuration();
    return contains(now.getPreviousPeers(), now.getPreviousPeers(RaftPeerRole.LISTENER))
        && !contains(now.getCurrentPeers(), now.getCurrentPeers(RaftPeerRole.LISTENER));
  }

  private boolean contains(Collection<RaftPeer> voters, Collection<RaftPeer> learners) {
    return Stream.concat(voters.stream(), learners.stream())
        .anyMatch(peer -> peer.getId().equals(ratis.peerId()));
  }

  @Override
  public boolean isLeaderReady() {
    DivisionInfo info = ratis.division().getInfo();
    return info.isLeaderReady()
        && ratis.configuration().getLogEntryIndex() <= info.getLastAppliedIndex();
  }

  @Override
  public CompletableFuture<Void> allApplied() {
    return ratis.applied().await(ratis.division().getRaftLog().getNextIndex() - 1);
  }

  @Override
  public boolean isNew() {
    return ratis.incarnation().beganBlank();
  }

  @Override
  public Set<Long> answeredSince(long nanos) {
    Set<Long> answered = new HashSet<>();
    for (Member member : members(ratis.configuration())) {
      if (ratis.isReplica(member.getID())) {
        continue;
      }
      Optional<Heartbeats> heartbeats = heartbeats(RatisIds.peer(member.getID()));
      if (heartbeats.filter(sent -> sent.isAcceptedSince(nanos)).isPresent()) {
        answered.add(member.getID());
      } else {
        heartbeats.ifPresent(Heartbeats::trigger);
      }
    }
    return answered;
  }

  @Override
  public boolean isUnreachable() {
    Collection<RaftPeer> voters = ratis.configuration().getCurrentPeers();
    long cutOff =
        voters.stream()
            .flatMap(voter -> heartbeats(voter.getId()).stream())
            .filter(Heartbeats::isOneWay)
            .count();
    return 2 * cutOff > voters.size();
  }

  private Optional<Heartbeats> heartbeats(RaftPeerId follower) {
    return ratis.peers().senders().to(follower).map(EntrySender::heartbeats);
  }

  @Override
  public boolean hasPeerPort() {
    return ratis.hasPeerPort();
  }

  @Override
  public Followers followers() {
    return ratis.followers();
  }

  @Override
  public void updateAddresses(List<Member> members) {
    PeerRoutes routes = ratis.peers().settings().own().routes();
    for (Member member : members) {
      routes.addUrls(PeerUrls.of(member));
      routes.addMember(member.getID(), PeerUrls.address(member));
      setRole(member);
      // The configuration has the addresses that the members had when they were added.
      ratis.peers().setAddress(peer(member));
    }
  }

  private void setRole(Member member) {
    ratis.peers().senders().setReplica(RatisIds.peer(member.getID()), member.getMetastoreReplica());
  }

  private static RaftPeer peer(Member member) {
    return RatisIds.raftPeer(member.getID(), PeerUrls.address(member), member.getIsLearner());
  }

  @Override
  public void change(Configuration from, List<Member> to) throws IOException, InterruptedException {
    RaftConfiguration now = ratis.configuration();
    if (!members(now).equals(from.members())) {
      return;
    }
    Map<Boolean, List<RaftPeer>> learners =
        to.stream()
            .collect(
                Collectors.partitioningBy(
                    Member::getIsLearner,
                    Collectors.mapping(RatisMembership::peer, Collectors.toList())));
    SetConfigurationRequest.Arguments arguments =
        SetConfigurationRequest.Arguments.newBuilder()
            .setServersInCurrentConf(List.copyOf(now.getAllPeers(RaftPeerRole.FOLLOWER)))
            .setListenersInCurrentConf(List.copyOf(now.getAllPeers(RaftPeerRole.LISTENER)))
            .setServersInNewConf(learners.get(false))
            .setListenersInNewConf(learners.get(true))
            .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
            .build();
    SetConfigurationRequest request =
        new SetConfigurationRequest(
            clientId, ratis.peerId(), ratis.groupId(), calls.incrementAndGet(), arguments);
    to.stream().filter(Member::getMetastoreReplica).forEach(this::setRole);
    try {
      RaftClientReply reply =
          ratis
              .division()
              .getRaftServer()
              .setConfigurationAsync(request)
              .get(CHANGE_MAX.toMillis(), TimeUnit.MILLISECONDS);
      if (!reply.isSuccess()) {
        throw new IOException(String.valueOf(reply.getException()));
      }
    } catch (ReconfigurationInProgressException e) {
      LOG.debug("another change is under way", e);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException(e.toString(), e);
    }
  }

  @Override
  public CompletableFuture<Boolean> transfer(long transferee, Duration timeout) {
    PeerServer peers = ratis.peers();
    // This member could not vote. Its followers elect a successor by themselves if they can.
    if (peers.settings().disks().log().isBlocked()) {
      return CompletableFuture.completedFuture(false);
    }
    TransferLeadershipRequest request =
        new TransferLeadershipRequest(
            clientId,
            ratis.peerId(),
            ratis.groupId(),
            calls.incrementAndGet(),
            RatisIds.peer(transferee),
            timeout.toMillis());
    ScopeTimer timer = peers.settings().timer();
    CompletableFuture<RaftClientReply> reply =
        LeaderTransfer.begin(
            ratis.division(),
            request,
            end -> timer.runAfter(timeout, /* cancellation= */ new CompletableFuture<>(), end));
    // Ratis completes it under the monitor that a further transfer waits for.
    return reply.handleAsync(
        (answer, failure) -> {
          boolean moved = failure == null && answer.isSuccess();
          if (!moved) {
            LogLine.debug(LOG)
                .addKeyValue("to", MemberIds.hex(transferee))
                .addKeyValue("because", failure != null ? failure : answer.getException())
                .log("leadership not transferred");
          }
          return moved;
        },
        timer);
  }
}

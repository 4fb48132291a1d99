package io.metastore.raft.ratis.rpc;

import io.metastore.core.message.ConfirmedEntries;
import io.metastore.core.message.LastEntry;
import io.metastore.core.message.LogStanding;
import io.metastore.core.message.MemberAddress;
import io.metastore.raft.incarnation.LocalLog;
import io.metastore.raft.options.PeerUrls;
import io.metastore.raft.ratis.election.TermLock;
import io.metastore.raft.ratis.peer.LastEntries;
import io.metastore.raft.ratis.peer.RatisIds;
import io.metastore.raft.ratis.replication.EntrySender;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Candidacy;

/**
 * Adapter that gives the admission of members their {@link LocalLog}: it reads term, last entry and
 * voters from Ratis' server. Thread-safe.
 */
final class RatisLocalLog implements LocalLog {
  private final PeerServer peers;
  private final TermLock lock;

  RatisLocalLog(PeerServer peers, TermLock lock) {
    this.peers = peers;
    this.lock = lock;
  }

  @Override
  public LogStanding standing() throws IOException {
    RaftServer.Division division = peers.division();
    if (!division.getRaftLog().isOpened()) {
      throw new IOException("this member stops");
    }
    long before = division.getInfo().getCurrentTerm();
    boolean leads = division.getInfo().isLeader();
    LastEntry last = LastEntries.of(division);
    RaftConfiguration now = division.getRaftConf();
    LastEntry committed = LastEntries.committed(division);
    long term = division.getInfo().getCurrentTerm();
    LogStanding.Builder standing =
        LogStanding.newBuilder()
            .setTerm(term)
            .setLast(last)
            .setCommitted(committed)
            .setLeads(leads && term == before)
            .setBlank(isBlank(division, term, last));
    now.getCurrentPeers().forEach(peer -> standing.addVoters(RatisIds.member(peer.getId())));
    now.getPreviousPeers().forEach(p -> standing.addPreviousVoters(RatisIds.member(p.getId())));
    for (RaftPeer peer : now.getAllPeers(RaftPeerRole.FOLLOWER)) {
      standing.addAddresses(
          MemberAddress.newBuilder()
              .setMember(RatisIds.member(peer.getId()))
              .setAddress(peers.address(peer.getId()).orElse(peer.getAddress())));
      // A member that waits for its admission must also find the voters that have moved.
      long id = RatisIds.member(peer.getId());
      List<URI> announced = peers.settings().own().routes().announced(id);
      if (!announced.isEmpty()) {
        standing.addAddresses(
            MemberAddress.newBuilder().setMember(id).setAddress(PeerUrls.address(announced)));
      }
    }
    return standing.build();
  }

  /**
   * Returns true for a new log, and for that of a restore, which has one entry; see FoundingLog.
   */
  private boolean isBlank(RaftServer.Division division, long term, LastEntry last) {
    return term == 0
        || (!peers.settings().member().earlierRuns().hasCommitted()
            && term == last.getTerm()
            && last.getIndex() > 0
            && last.getIndex() == division.getRaftLog().getStartIndex()
            && last.getIndex() > division.getRaftLog().getLastCommittedIndex()
            && !peers.settings().member().identity().founders().isEmpty());
  }

  @Override
  public OptionalLong settledConfiguration() throws IOException {
    RaftServer.Division division = peers.division();
    RaftConfiguration now = division.getRaftConf();
    return division.getInfo().isLeaderReady()
            && now.getPreviousPeers().isEmpty()
            && now.getLogEntryIndex() <= division.getInfo().getLastAppliedIndex()
        ? OptionalLong.of(now.getLogEntryIndex())
        : OptionalLong.empty();
  }

  @Override
  public Optional<LastEntry> entryBeforeLeadership(long term) throws IOException {
    RaftServer.Division division = peers.division();
    if (LastEntries.of(division).getTerm() != term) {
      return Optional.empty();
    }
    LastEntry previous = LastEntries.before(division, term);
    // The leader of a later term may have replaced entries meanwhile.
    return division.getInfo().getCurrentTerm() == term ? Optional.of(previous) : Optional.empty();
  }

  @Override
  public Optional<ConfirmedEntries> confirmedBy(long member) {
    return peers.senders().to(RatisIds.peer(member)).flatMap(EntrySender::confirmedEntries);
  }

  @Override
  public void follow(long term) throws IOException {
    RaftServer.Division division = peers.division();
    if (!division.getInfo().isAlive()) {
      return; // this member stops
    }
    var _ =
        lock.runOwn(
            division,
            term,
            () -> {
              Candidacy.follow(division, term);
              return term;
            });
    peers.reconnect();
  }
}

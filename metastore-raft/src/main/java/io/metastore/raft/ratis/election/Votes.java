package io.metastore.raft.ratis.election;

import com.google.protobuf.InvalidProtocolBufferException;
import io.metastore.core.message.LastEntry;
import io.metastore.raft.disk.WatchedDisk;
import io.metastore.raft.incarnation.Ballot;
import io.metastore.raft.incarnation.Incarnation;
import io.metastore.raft.incarnation.Removals;
import io.metastore.raft.ratis.peer.LastEntries;
import io.metastore.raft.ratis.peer.LocalMember;
import io.metastore.raft.ratis.peer.PeerSettings;
import io.metastore.raft.ratis.peer.RatisIds;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Candidacy;
import org.apache.ratis.server.impl.ConfigurationChanges;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Votes that this member gives and counts. Besides Raft's rules, they keep what an earlier
 * incarnation may have promised. Thread-safe.
 */
public final class Votes {
  private final Incarnation incarnation;
  private final Removals removals;
  private final TermLock lock;
  private final LeaderFailureDetector detector;
  private final Ballot ballot;
  private final WatchedDisk logDisk;

  public Votes(PeerSettings settings, TermLock lock, LeaderFailureDetector detector) {
    LocalMember member = settings.member();
    this.logDisk = settings.disks().log();
    this.incarnation = member.incarnation();
    this.removals = member.removals();
    this.lock = lock;
    this.detector = detector;
    this.ballot = new Ballot(member.identity().memberId(), incarnation);
  }

  /** Returns the encoded answer to a candidate. */
  public byte[] answer(
      RaftServer.Division division, long candidate, RequestVoteRequestProto request)
      throws IOException {
    // No answer at all, because Ratis' term may be one that the disk has never got.
    lock.requireNoStall();
    boolean removed = removals.isRemoved(candidate);
    RequestVoteReplyProto.Builder reply =
        (removed ? ConfigurationChanges.refuse(division, request) : decide(division, request))
            .toBuilder()
                // Ratis would also end a member whose addition a new leader has not got.
                .setShouldShutdown(removed);
    // A candidate of Ratis ignores a vote that names the end of an empty log, 0:-1. This member is
    // admitted, so its vote must count. It names the floor instead, which is 0:0 for a founder.
    LastEntry own = LastEntries.from(TermIndex.valueOf(reply.getLastEntry()));
    LastEntry named = incarnation.isBelowFloor(own) ? incarnation.floor() : own;
    reply.setLastEntry(
        TermIndexProto.newBuilder().setTerm(named.getTerm()).setIndex(named.getIndex()));
    byte[] vote = reply.build().toByteArray();
    byte[] witness = ballot.witness();
    return ByteBuffer.allocate(vote.length + witness.length).put(vote).put(witness).array();
  }

  private RequestVoteReplyProto decide(
      RaftServer.Division division, RequestVoteRequestProto request) throws IOException {
    long term = request.getCandidateTerm();
    LastEntry last = LastEntries.from(TermIndex.valueOf(request.getCandidateLastEntry()));
    if (request.getPreVote()) {
      // It changes nothing, and so needs no lock.
      return incarnation.isBelowFloor(last)
          ? ConfigurationChanges.refuse(division, request)
          : preVote(division, request);
    }
    // Two candidates of one term both go on, and do not vote for each other.
    return lock.runExclusive(
        division,
        term - 1,
        () ->
            Candidacy.isCandidate(division)
                    || !incarnation.isAdmitted()
                    || incarnation.mayHaveVotedIn(term)
                    || incarnation.isBelowFloor(last)
                ? ConfigurationChanges.refuse(division, request)
                : ConfigurationChanges.vote(division, request));
  }

  /** Ratis refuses while the leader's last message is recent, even if it is gone or stalls. */
  private RequestVoteReplyProto preVote(
      RaftServer.Division division, RequestVoteRequestProto request) throws IOException {
    RequestVoteReplyProto reply = ConfigurationChanges.vote(division, request);
    TermIndex own = TermIndex.valueOf(reply.getLastEntry());
    if (own.compareTo(TermIndex.valueOf(request.getCandidateLastEntry())) > 0) {
      return reply;
    }
    boolean leaderless = reply.getServerReply().getSuccess();
    boolean stalled = !leaderless && detector.isLeaderStalled();
    // A stalled leader still serves reads. It must not be deposed by an election that cannot end.
    boolean granted =
        (leaderless || stalled || detector.isLeaderGone())
            && (!(stalled || StallMark.isIn(request)) || detector.syncTime(logDisk).isPresent());
    return reply.toBuilder()
        .setServerReply(reply.getServerReply().toBuilder().setSuccess(granted))
        .build();
  }

  /**
   * Decodes the answer to a request of this member.
   *
   * @throws IOException if it must not count
   */
  RequestVoteReplyProto count(RequestVoteRequestProto request, byte[] answer) throws IOException {
    RequestVoteReplyProto reply = RequestVoteReplyProto.parseFrom(answer);
    if (!reply.getServerReply().getReplyId().equals(request.getServerRequest().getReplyId())) {
      throw new IOException("another member has answered");
    }
    if (reply.getShouldShutdown()) {
      // Ratis would close its log at once, while the other parts of the member still use it.
      removals.removed();
      throw new IOException("this member was removed");
    }
    if (reply.getServerReply().getSuccess() && !request.getPreVote() && !counts(request, answer)) {
      throw new IOException("a voter has lost its data during the election");
    }
    return reply;
  }

  private boolean counts(RequestVoteRequestProto request, byte[] answer)
      throws InvalidProtocolBufferException {
    long voter = RatisIds.member(RaftPeerId.valueOf(request.getServerRequest().getReplyId()));
    return incarnation.isAdmitted() && ballot.count(request.getCandidateTerm(), voter, answer);
  }
}

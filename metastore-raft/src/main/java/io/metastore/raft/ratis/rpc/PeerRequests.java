package io.metastore.raft.ratis.rpc;

import io.metastore.core.message.LeaderHistory;
import io.metastore.core.message.PeerRequest;
import io.metastore.raft.incarnation.AdmissionRounds;
import io.metastore.raft.incarnation.Incarnation;
import io.metastore.raft.log.ReadIndex;
import io.metastore.raft.ratis.election.ConnectivityMonitor;
import io.metastore.raft.ratis.election.TermLock;
import io.metastore.raft.ratis.election.Votes;
import io.metastore.raft.ratis.peer.LastEntries;
import io.metastore.raft.ratis.peer.PeerSettings;
import io.metastore.raft.ratis.peer.RatisIds;
import io.metastore.raft.ratis.read.Confirmation;
import io.metastore.raft.ratis.replication.EntrySender;
import io.metastore.raft.ratis.replication.FollowerAppends;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.RequestKind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Candidacy;
import org.apache.ratis.server.impl.FollowerLog;
import org.apache.ratis.server.impl.PrivateAccess;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Requests of other members to this one. Each passes the {@link PeerGate}, and those that can
 * change the log are executed under the {@link TermLock}. Thread-safe.
 */
public final class PeerRequests {
  private static final byte[] DONE = new byte[0];

  private final PeerServer peers;
  private final PeerSettings settings;
  private final Incarnation incarnation;
  private final AdmissionRounds admission;
  private final TermLock lock;
  private final Votes votes;
  private final ConnectivityMonitor connectivity;
  private final PeerGate gate;
  private final FollowerAppends appends = new FollowerAppends();
  private volatile boolean retired;
  // Only on a learner: arrival of the last request of a leader that is not known to be deposed.
  private volatile long leaderHeardNanos = System.nanoTime();
  private final AtomicReference<UnwrittenLeader> unwritten =
      new AtomicReference<>(UnwrittenLeader.NONE);

  PeerRequests(
      PeerServer peers,
      AdmissionRounds admission,
      TermLock lock,
      Votes votes,
      ConnectivityMonitor connectivity) {
    this.peers = peers;
    this.settings = peers.settings();
    this.incarnation = settings.member().incarnation();
    this.admission = admission;
    this.lock = lock;
    this.votes = votes;
    this.connectivity = connectivity;
    this.gate = new PeerGate(settings.own().greeting(), settings.member(), admission);
  }

  /** Handles a request; see {@link io.metastore.raft.transport.RequestHandler}. */
  public CompletableFuture<byte[]> handle(Greeting from, RequestKind kind, byte[] body)
      throws IOException {
    if (kind != RequestKind.QUESTION) {
      gate.check(from, kind);
    }
    return switch (kind) {
      case APPEND, HEARTBEAT -> append(from, kind, body).thenApply(reply -> counted(from, reply));
      case COMMIT -> append(from, kind, body).thenApply(unsent -> DONE);
      case VOTE -> {
        RequestVoteRequestProto request = RequestVoteRequestProto.parseFrom(body);
        gate.check(from, request.getServerRequest());
        var vote = votes.answer(peers.division(), from.member(), request);
        peers.receivers().election().run();
        yield done(vote);
      }
      case ELECTION -> done(acceptTransfer(from, StartLeaderElectionRequestProto.parseFrom(body)));
      case SNAPSHOT -> done(install(from, InstallSnapshotRequestProto.parseFrom(body)));
      case READ_INDEX -> {
        Confirmation asker = Confirmation.parse(body);
        gate.requireSender(from, asker.member());
        yield peers.reads().next(peers.division(), asker).thenApply(ReadIndex::encoded);
      }
      case KEY -> throw new IllegalStateException("the transport answers " + kind);
      case TERM -> done(number(peers.division().getInfo().getCurrentTerm()));
      case PROPOSAL -> peers.receivers().proposals().apply(body).thenApply(appended -> DONE);
      case QUESTION -> {
        PeerRequest question = PeerRequest.parseFrom(body);
        gate.check(from, question);
        if (question.hasAddresses()
            && question.getCallCase() == PeerRequest.CallCase.CALL_NOT_SET) {
          yield done(peers.locator().answer(from.member(), question));
        }
        yield question.hasIntroduction()
            ? introduce(from, question)
            : peers.receivers().questions().apply(body);
      }
    };
  }

  private CompletableFuture<byte[]> introduce(Greeting from, PeerRequest question)
      throws IOException {
    byte[] introduction = admission.handshake().answer(from.member(), question);
    byte[] answer = peers.locator().introduced(from.member(), question, introduction);
    peers
        .senders()
        .to(RatisIds.peer(from.member()))
        .filter(EntrySender::isReplica)
        .ifPresent(EntrySender::triggerHeartbeat);
    // A new incarnation will insist on the last entry in the answer, so a crash must not lose it.
    return question.getIntroduction().getState().getAdmitted()
        ? done(answer)
        : PrivateAccess.logWorkers(peers.division().getRaftLog())
            .drained()
            .thenApply(written -> answer);
  }

  /** Keeps this member from being elected, because it stops. */
  public void retire() {
    retired = true;
  }

  /** Returns true if no leader has called this learner or replica for too long. */
  public boolean isLeaderSilent() {
    return System.nanoTime() - leaderHeardNanos > settings.silenceMax().toNanos();
  }

  /** Returns the leader that calls this member now, if a stall keeps Ratis from following it. */
  public Optional<UnwrittenLeader> unwrittenLeader(long knownTerm, long knownLeader) {
    UnwrittenLeader heard = unwritten.get();
    return heard.supersedes(knownTerm, knownLeader)
            && System.nanoTime() - heard.heardNanos() <= settings.silenceMax().toNanos()
        ? Optional.of(heard)
        : Optional.empty();
  }

  boolean isRetired() {
    return retired;
  }

  /** Returns true if nothing but a request keeps this member from being a candidate. */
  boolean isEligible(RaftServer.Division division) {
    return !retired
        && incarnation.isAdmitted()
        && appends.isIdle()
        && !incarnation.isBelowFloor(LastEntries.of(division));
  }

  /** Makes this member a candidate, because its leader transfers the leadership. */
  private byte[] acceptTransfer(Greeting from, StartLeaderElectionRequestProto request)
      throws IOException {
    gate.check(from, request.getServerRequest());
    if (retired) {
      throw new ServerNotReadyException("this member stops");
    }
    if (!settings.electable().getAsBoolean()) {
      throw new ServerNotReadyException(
          "a disk of this member stalls, or its store is being replaced");
    }
    RaftServer.Division division = peers.division();
    return lock.runExclusive(
        division,
        TermLock.NO_TERM,
        () -> {
          if (!isEligible(division)) {
            throw new ServerNotReadyException("this member does not have its log on the disk yet");
          }
          // No transfer begins during a change, so this request is late.
          if (!division.getRaftConf().getPreviousPeers().isEmpty()) {
            throw new ServerNotReadyException("the members of the cluster are changing");
          }
          return Candidacy.takeOver(division, request).toByteArray();
        });
  }

  private byte[] install(Greeting from, InstallSnapshotRequestProto notice) throws IOException {
    gate.check(from, notice.getServerRequest());
    RaftServer.Division division = peers.division();
    return lock.runExclusive(
        division,
        notice.getLeaderTerm(),
        () -> {
          appends.snapshotNoticed(notice.getLeaderTerm());
          return division.getRaftServer().installSnapshot(notice).toByteArray();
        });
  }

  /** Appends entries, waits until there is room for more, and counts a failure. */
  private CompletableFuture<AppendEntriesReplyProto> append(
      Greeting from, RequestKind kind, byte[] body) throws IOException {
    AppendEntriesRequestProto request = AppendEntriesRequestProto.parseFrom(input(body));
    gate.check(from, request.getServerRequest());
    settings.metrics().peerReceived(from.member(), body.length);
    long term = request.getLeaderTerm();
    CompletableFuture<AppendEntriesReplyProto> reply;
    try {
      RaftServer.Division division = peers.division();
      checkLeader(division, from.member(), request);
      reply =
          lock.runAppend(division, term, () -> appends.append(division, request))
              .thenCompose(done -> awaitRoom(division, request, body.length, done))
              .thenApply(done -> FollowerAppends.inTerm(division, term, done));
      if (kind == RequestKind.HEARTBEAT && term == division.getInfo().getCurrentTerm()) {
        peers.heard(request);
      }
    } catch (TermLock.StalledException e) {
      unwritten.accumulateAndGet(
          new UnwrittenLeader(from.member(), term, System.nanoTime()), UnwrittenLeader::orLater);
      reply =
          FollowerLog.confirmWithoutDisk(peers.division(), request)
              .map(CompletableFuture::completedFuture)
              .orElseGet(() -> CompletableFuture.failedFuture(e));
    } catch (IOException e) {
      reply = CompletableFuture.failedFuture(e);
    }
    return reply.whenComplete(
        (done, failure) -> {
          if (failure != null) {
            settings.metrics().peerReceiveFailed(from.member());
          }
        });
  }

  /** Refuses a leader with another history, and records that any other was heard. */
  private void checkLeader(
      RaftServer.Division division, long leader, AppendEntriesRequestProto request)
      throws IOException {
    long term = request.getLeaderTerm();
    if (division.getInfo().isLeader()) {
      admission.forks().checkLeader(leader, term);
    }
    if (request.getUnknownFields().hasField(LeaderHistory.LEADERSHIPS_FIELD_NUMBER)) {
      peers.leaderships().checkLeader(leader, term, request.getUnknownFields().toByteArray());
    }
    if (term >= division.getInfo().getCurrentTerm()) {
      peers.leaderships().heard(leader);
      if (settings.member().identity().learner()) {
        leaderHeardNanos = System.nanoTime();
      }
    }
  }

  private CompletableFuture<AppendEntriesReplyProto> awaitRoom(
      RaftServer.Division division,
      AppendEntriesRequestProto request,
      int size,
      AppendEntriesReplyProto reply) {
    if (request.getEntriesCount() == 0 || reply.getResult() != AppendResult.SUCCESS) {
      return CompletableFuture.completedFuture(reply);
    }
    return peers
        .receivers()
        .unapplied()
        .add(
            request.getEntries(0).getIndex(),
            request.getEntriesCount(),
            size,
            division.getInfo().getLastAppliedIndex(),
            division.getRaftLog().getLastCommittedIndex())
        .thenApply(room -> reply);
  }

  private byte[] counted(Greeting to, AppendEntriesReplyProto reply) {
    byte[] answer = connectivity.marked(reply).toByteArray();
    settings.metrics().peerSent(to.member(), answer.length);
    return answer;
  }

  private static byte[] number(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }

  private static CompletableFuture<byte[]> done(byte[] answer) {
    return CompletableFuture.completedFuture(answer);
  }

  private static CodedInputStream input(byte[] body) {
    // The entries keep the body instead of copies of its parts.
    CodedInputStream input = UnsafeByteOperations.unsafeWrap(body).newCodedInput();
    input.enableAliasing(true);
    return input;
  }
}

package io.metastore.raft.ratis;

import io.metastore.raft.log.ReadIndex;
import io.metastore.raft.transport.RequestKind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.UnfinishedChange;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.raftlog.segmented.LogWorkers;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** Requests of other members to this one. Thread-safe. */
final class PeerRequests {
  private static final byte[] DONE = new byte[0];

  private final RaftServer server;
  private final PeerServer.Settings settings;
  private final LeaderReads reads;
  private final AtomicBoolean appending = new AtomicBoolean();

  PeerRequests(RaftServer server, PeerServer.Settings settings, LeaderReads reads) {
    this.server = server;
    this.settings = settings;
    this.reads = reads;
  }

  /** Handles a request; see {@link io.metastore.raft.transport.RequestHandler}. */
  CompletableFuture<byte[]> handle(RequestKind kind, byte[] body) throws IOException {
    return switch (kind) {
      case APPEND, HEARTBEAT, COMMIT -> {
        AppendEntriesRequestProto request = AppendEntriesRequestProto.parseFrom(input(body));
        long leader =
            RatisIds.member(RaftPeerId.valueOf(request.getServerRequest().getRequestorId()));
        settings.metrics().peerReceived(leader, body.length);
        CompletableFuture<AppendEntriesReplyProto> reply = take(leader, request, body.length);
        yield kind == RequestKind.COMMIT
            ? reply.thenApply(unsent -> DONE)
            : reply.thenApply(sent -> counted(leader, sent.toByteArray()));
      }
      case VOTE ->
          done(
              UnfinishedChange.vote(division(), RequestVoteRequestProto.parseFrom(body))
                  .toByteArray());
      case ELECTION -> {
        if (!settings.receivers().electable().getAsBoolean()) {
          throw new ServerNotReadyException(
              "a disk of this member stalls, or its store is being replaced");
        }
        yield done(
            server
                .startLeaderElection(StartLeaderElectionRequestProto.parseFrom(body))
                .toByteArray());
      }
      case SNAPSHOT ->
          done(server.installSnapshot(InstallSnapshotRequestProto.parseFrom(body)).toByteArray());
      case READ_INDEX ->
          reads.next(division(), Confirmation.parse(body)).thenApply(ReadIndex::encoded);
      case TERM -> done(number(division().getInfo().getCurrentTerm()));
      case PROPOSAL -> settings.receivers().proposals().apply(body).thenApply(appended -> DONE);
      case QUESTION -> settings.receivers().questions().apply(body);
    };
  }

  /** Appends entries, waits until there is room for more, and counts a failure. */
  private CompletableFuture<AppendEntriesReplyProto> take(
      long leader, AppendEntriesRequestProto request, int size) {
    if (request.getEntriesCount() > 0) {
      settings.leases().see(request.getLeaderTerm(), request.getEntriesList().getLast().getIndex());
    }
    CompletableFuture<AppendEntriesReplyProto> reply;
    try {
      RaftServer.Division division = division();
      reply =
          request.getEntriesCount() > 0
              ? appendAlone(division, request)
              : append(division, request);
      if (request.getEntriesCount() > 0) {
        reply =
            reply.thenCompose(
                done ->
                    done.getResult() == AppendResult.SUCCESS
                        ? settings
                            .receivers()
                            .unapplied()
                            .add(
                                request.getEntries(0).getIndex(),
                                request.getEntriesCount(),
                                size,
                                division.getInfo().getLastAppliedIndex(),
                                division.getRaftLog().getLastCommittedIndex())
                            .thenApply(room -> done)
                        : CompletableFuture.completedFuture(done));
      }
    } catch (IOException e) {
      reply = CompletableFuture.failedFuture(e);
    }
    return reply.whenComplete(
        (done, failure) -> {
          if (failure != null) {
            settings.metrics().peerReceiveFailed(leader);
          }
        });
  }

  /**
   * Appends entries, unless another thread does. A leader that gives up a slow connection sends
   * them again on a new one. Ratis would fail the second request but count it as running for ever,
   * and this member would not become a candidate.
   */
  private CompletableFuture<AppendEntriesReplyProto> appendAlone(
      RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
    if (!appending.compareAndSet(false, true)) {
      throw new ServerNotReadyException("earlier entries are still being appended");
    }
    try {
      return append(division, request);
    } finally {
      appending.set(false);
    }
  }

  private byte[] counted(long member, byte[] answer) {
    settings.metrics().peerSent(member, answer.length);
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

  /** Returns the one division of the server; it exists before the server listens. */
  private RaftServer.Division division() throws IOException {
    return server.getDivision(server.getGroupIds().iterator().next());
  }

  /**
   * Appends entries, and confirms them only once they are on this member's disk.
   *
   * <p>Ratis 3.3.0 confirms an entry that it is sent a second time at once, also while the first
   * copy still waits to be written, or after it could not be. The leader then counts a copy that a
   * crash loses. And as it never sends again what was confirmed, a member that comes back without
   * the entry gets no further ones from this leader.
   */
  static CompletableFuture<AppendEntriesReplyProto> append(
      RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
    if (division.getInfo().getLifeCycleState().isClosingOrClosed()) {
      // Ratis would refuse it as well, and log an error with the whole request.
      throw new ServerNotReadyException("this member stops");
    }
    return ((RaftServerAsynchronousProtocol) division)
        .appendEntriesAsync(request)
        .thenCompose(
            reply ->
                reply.getMatchIndex() <= division.getRaftLog().getFlushIndex()
                    ? CompletableFuture.completedFuture(reply)
                    : LogWorkers.drained(division.getId()).thenApply(written -> reply));
  }
}

package io.metastore.raft.ratis.election;

import io.metastore.raft.ratis.peer.Peers;
import io.metastore.raft.transport.PeerLink;
import io.metastore.raft.transport.RequestKind;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.impl.Candidacy;
import org.apache.ratis.server.impl.LeaderTransfer;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Requests of this member for votes, and for another member to stand. Thread-safe. */
public final class ElectionRequests {
  private static final Logger LOG = LoggerFactory.getLogger(ElectionRequests.class);

  /** Interval at which a request for a vote checks that this member is still a candidate. */
  private static final Duration CANDIDACY_INTERVAL = Duration.ofMillis(10);

  private record Asked(RequestVoteRequestProto request, CompletableFuture<byte[]> answer) {}

  private final Peers peers;
  private final PeerLink link;
  private final Votes votes;
  private final BooleanSupplier stopping;

  public ElectionRequests(Peers peers, PeerLink link, Votes votes, BooleanSupplier stopping) {
    this.peers = peers;
    this.link = link;
    this.votes = votes;
    this.stopping = stopping;
  }

  /**
   * Asks for a vote, and waits for the answer as long as this member is a candidate. One that stops
   * gives up a pre-vote, but no election: that term would have no leader.
   */
  public RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
    DivisionInfo info = peers.division().getInfo();
    // A request of a later term waits until the election has ended; see TermLock.
    return votes.count(
        request,
        await(
            send(RequestKind.VOTE, request.getServerRequest(), request),
            () -> info.isCandidate() && !(request.getPreVote() && stopping.getAsBoolean())));
  }

  /**
   * Asks the member to which the leadership is transferred to stand. If it fails to, the transfer
   * ends, and writes go on. An answer without success does not end it: Ratis may ask twice, and a
   * member that stands already answers so.
   */
  public StartLeaderElectionReplyProto transfer(StartLeaderElectionRequestProto request)
      throws IOException {
    try {
      return StartLeaderElectionReplyProto.parseFrom(
          await(send(RequestKind.ELECTION, request.getServerRequest(), request), () -> true));
    } catch (IOException e) {
      // After a silence, the transfer under way may be a later one.
      if (!(e.getCause() instanceof TimeoutException)) {
        LeaderTransfer.refused(
            peers.division(), RaftPeerId.valueOf(request.getServerRequest().getReplyId()), e);
      }
      throw e;
    }
  }

  /**
   * Asks several members at once. Returns the answers that arrive within a time.
   *
   * @param grace time for the other answers once a majority has answered
   */
  List<RequestVoteReplyProto> askAll(
      Collection<RequestVoteRequestProto> requests, Duration max, Duration grace)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + max.toNanos();
    BlockingQueue<Asked> ended = new LinkedBlockingQueue<>();
    for (RequestVoteRequestProto request : requests) {
      Asked asked = new Asked(request, send(RequestKind.VOTE, request.getServerRequest(), request));
      var _ = asked.answer().whenComplete((answer, failure) -> ended.add(asked));
    }
    List<RequestVoteReplyProto> replies = new ArrayList<>();
    List<RaftPeerId> answered = new ArrayList<>();
    for (int i = 0; i < requests.size(); i++) {
      Asked next = ended.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      if (next == null) {
        break;
      }
      try {
        replies.add(votes.count(next.request(), next.answer().get()));
        answered.add(RaftPeerId.valueOf(next.request().getServerRequest().getReplyId()));
        long graceEnd = System.nanoTime() + grace.toNanos();
        if (graceEnd - deadline < 0 && Candidacy.isMajority(peers.division(), answered)) {
          deadline = graceEnd;
        }
      } catch (IOException | ExecutionException e) {
        LOG.debug("no answer to a request for a vote", e);
      }
    }
    return replies;
  }

  private CompletableFuture<byte[]> send(
      RequestKind kind, RaftRpcRequestProto header, MessageLite request) throws IOException {
    return link.ask(
        peers.target(RaftPeerId.valueOf(header.getReplyId())),
        kind,
        request.toByteArray(),
        peers.settings().silenceMax());
  }

  private static byte[] await(CompletableFuture<byte[]> answer, BooleanSupplier wanted)
      throws IOException {
    try {
      while (wanted.getAsBoolean()) {
        try {
          return answer.get(CANDIDACY_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
          LOG.trace("no answer yet");
        }
      }
      throw new IOException("the answer is no longer needed");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the election was interrupted");
    } catch (ExecutionException e) {
      throw new IOException(String.valueOf(e.getCause()), e.getCause());
    }
  }
}

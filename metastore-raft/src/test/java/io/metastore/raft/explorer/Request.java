package io.metastore.raft.explorer;

import io.metastore.raft.transport.RequestKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;

/**
 * Request of a member, with those fields that invariants and traces need.
 *
 * @param term term of the leader or candidate; 0 for a pre-vote and for what is no message of Raft
 * @param last last entry in the request, or in the candidate's log
 * @param addressee Ratis' id of the member that it is meant for; empty if it names none
 */
record Request(Packet packet, long term, Position last, String addressee, String text) {

  /** Answer to a request: whether the member has accepted it, and its text for the trace. */
  record Answer(boolean accepted, String text) {}

  static Request of(Packet packet) throws IOException {
    return switch (packet.kind()) {
      case APPEND, HEARTBEAT, COMMIT -> append(packet);
      case VOTE -> vote(packet);
      case SNAPSHOT -> {
        var notice = InstallSnapshotRequestProto.parseFrom(packet.body());
        String text =
            "term %d, configuration %s"
                .formatted(
                    notice.getLeaderTerm(),
                    Position.of(notice.getLastRaftConfigurationLogEntryProto()));
        yield of(packet, notice.getLeaderTerm(), Position.NONE, notice.getServerRequest(), text);
      }
      case ELECTION -> {
        var order = StartLeaderElectionRequestProto.parseFrom(packet.body());
        Position last = position(order.getLeaderLastEntry());
        yield of(packet, 0, last, order.getServerRequest(), "last " + last);
      }
      default -> new Request(packet, 0, Position.NONE, "", packet.kind().toString());
    };
  }

  private static Request of(
      Packet packet, long term, Position last, RaftRpcRequestProto header, String text) {
    return new Request(
        packet, term, last, header.getReplyId().toStringUtf8(), packet.kind() + " " + text);
  }

  private static Request append(Packet packet) throws IOException {
    var append = AppendEntriesRequestProto.parseFrom(packet.body());
    List<LogEntryProto> entries = append.getEntriesList();
    Position last = entries.isEmpty() ? Position.NONE : Position.of(entries.getLast());
    String text =
        "term %d, %scommit %d"
            .formatted(
                append.getLeaderTerm(),
                entries.isEmpty() ? "" : Position.of(entries.getFirst()) + " to " + last + ", ",
                append.getLeaderCommit());
    return of(packet, append.getLeaderTerm(), last, append.getServerRequest(), text);
  }

  private static Request vote(Packet packet) throws IOException {
    var vote = RequestVoteRequestProto.parseFrom(packet.body());
    Position last = position(vote.getCandidateLastEntry());
    String text =
        "%sterm %d, last %s"
            .formatted(vote.getPreVote() ? "(pre-vote) " : "", vote.getCandidateTerm(), last);
    long term = vote.getPreVote() ? 0 : vote.getCandidateTerm();
    return of(packet, term, last, vote.getServerRequest(), text);
  }

  private static Position position(TermIndexProto entry) {
    return new Position(entry.getTerm(), entry.getIndex());
  }

  RequestKind kind() {
    return packet.kind();
  }

  /** Returns true if this is a candidate's request in a real election. */
  boolean isBallot() {
    return kind() == RequestKind.VOTE && term > 0;
  }

  boolean hasEntries() {
    return kind() == RequestKind.APPEND && !last.equals(Position.NONE);
  }

  /** Returns the term that the sender of a pre-vote wants to begin. */
  long nextTerm() throws IOException {
    return RequestVoteRequestProto.parseFrom(packet.body()).getCandidateTerm() + 1;
  }

  /** Returns true for the kinds that a trace leaves out unless they are disturbed. */
  boolean isRoutine() {
    return addressee.isEmpty() || kind() == RequestKind.HEARTBEAT || kind() == RequestKind.COMMIT;
  }

  Answer answer(Packet reply) throws IOException {
    if (!reply.isAnswer()) {
      return new Answer(false, "fails: " + new String(reply.body(), StandardCharsets.UTF_8));
    }
    return switch (kind()) {
      case APPEND, HEARTBEAT -> {
        AppendResult result = AppendEntriesReplyProto.parseFrom(reply.body()).getResult();
        yield new Answer(result == AppendResult.SUCCESS, result.toString());
      }
      case VOTE -> granted(RequestVoteReplyProto.parseFrom(reply.body()).getServerReply());
      case ELECTION ->
          granted(StartLeaderElectionReplyProto.parseFrom(reply.body()).getServerReply());
      case SNAPSHOT -> {
        var result = InstallSnapshotReplyProto.parseFrom(reply.body()).getResult();
        yield new Answer(result != InstallSnapshotResult.NOT_LEADER, result.toString());
      }
      default -> new Answer(true, "answered");
    };
  }

  /** Returns the term of a member that has accepted this request. */
  long termOf(Packet reply) throws IOException {
    return kind() == RequestKind.HEARTBEAT
        ? AppendEntriesReplyProto.parseFrom(reply.body()).getTerm()
        : term;
  }

  private static Answer granted(RaftRpcReplyProto reply) {
    return new Answer(reply.getSuccess(), reply.getSuccess() ? "granted" : "refused");
  }
}

package io.metastore.raft.ratis.rpc;

import io.metastore.core.message.PeerRequest;
import io.metastore.core.version.ClusterVersion;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.incarnation.AdmissionRounds;
import io.metastore.raft.incarnation.Incarnation;
import io.metastore.raft.incarnation.Removals;
import io.metastore.raft.ratis.peer.LocalMember;
import io.metastore.raft.ratis.peer.RatisIds;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.RequestKind;
import java.io.IOException;
import java.net.ProtocolException;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Checks that every request of another member passes, before it has any effect.
 *
 * <pre>
 *   sender                      may send
 *   in no cluster yet           the question for the members; an enrolment; an instance's state
 *   this member itself          an introduction
 *   a removed member            an introduction; what tells it that it was removed
 *   any other, also unknown     everything; only questions until this member is admitted
 * </pre>
 *
 * <p>A member that this one does not know may be the leader of a later configuration. A {@link
 * ProtocolException} is logged by the peer port. Thread-safe.
 */
final class PeerGate {
  private final Greeting self;
  private final Incarnation incarnation;
  private final AdmissionRounds admission;
  private final Removals removals;

  PeerGate(Greeting self, LocalMember member, AdmissionRounds admission) {
    this.self = self;
    this.incarnation = member.incarnation();
    this.admission = admission;
    this.removals = member.removals();
  }

  /** Checks a request of Raft. */
  void check(Greeting from, RequestKind kind) throws IOException {
    requireOtherMember(from);
    if (kind != RequestKind.VOTE) {
      requireNotRemoved(from);
    }
    if (!incarnation.isAdmitted()) {
      admission.contacted(kind != RequestKind.VOTE);
      throw new ServerNotReadyException("this member has a new directory, and is not admitted yet");
    }
  }

  /** Checks a question outside the log. */
  void check(Greeting from, PeerRequest question) throws IOException {
    if (question.hasMembers() || question.hasEnrol()) {
      ClusterVersion.requireRecent("the member that joins", question.getSupport());
    }
    if (question.hasMembers()
        || question.hasEnrol()
        || (question.hasInstance()
            && !question.hasAddresses()
            && question.getCallCase() == PeerRequest.CallCase.CALL_NOT_SET)
        || (question.hasIntroduction() && from.equals(self))) {
      return;
    }
    requireOtherMember(from);
    // A search for addresses has no introduction before it, so it may come from a replica.
    if (question.hasIntroduction()
        ? admission.handshake().mayBeVoter(from.member(), question.getIntroduction())
        : !question.hasAddresses()) {
      admission.contacted(false);
    }
    if (question.hasJoin()) {
      requireSender(from, question.getJoin());
    } else if (!question.hasIntroduction()) {
      requireNotRemoved(from);
    }
  }

  /** Checks that a message of Ratis is from the member that has greeted, and for this one. */
  void check(Greeting from, RaftRpcRequestProto header) throws ProtocolException {
    requireSender(from, member(header.getRequestorId()));
    long addressee = member(header.getReplyId());
    if (addressee != self.member()) {
      throw new ProtocolException(
          "member "
              + MemberIds.hex(from.member())
              + " tried to reach member "
              + MemberIds.hex(addressee)
              + ", but the address belongs to this member, "
              + MemberIds.hex(self.member()));
    }
  }

  private static long member(ByteString peer) throws ProtocolException {
    try {
      return RatisIds.member(peer);
    } catch (NumberFormatException e) {
      throw new ProtocolException("a request names no member");
    }
  }

  /** Checks that a request names the member that has greeted as its sender. */
  void requireSender(Greeting from, long named) throws ProtocolException {
    if (named != from.member()) {
      throw new ProtocolException(
          "member " + MemberIds.hex(from.member()) + " sent a request of " + MemberIds.hex(named));
    }
  }

  private void requireOtherMember(Greeting from) throws ProtocolException {
    if (from.cluster() != self.cluster() || from.member() == 0) {
      throw new ProtocolException("the other side is no member of this cluster");
    }
    if (from.member() == self.member()) {
      throw new ProtocolException("the other side has the id of this member");
    }
  }

  private void requireNotRemoved(Greeting from) throws ProtocolException {
    if (removals.isRemoved(from.member())) {
      throw new ProtocolException("member " + MemberIds.hex(from.member()) + " was removed");
    }
  }
}

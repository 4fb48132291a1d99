package io.metastore.raft.ratis.rpc;

import static io.metastore.raft.ratis.LoneFollower.greeting;
import static io.metastore.raft.ratis.LoneFollower.header;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.core.message.Enrolment;
import io.metastore.core.message.PeerNothing;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.version.ClusterVersion;
import io.metastore.raft.Nodes;
import io.metastore.raft.ratis.LoneFollower;
import io.metastore.raft.ratis.peer.RatisIds;
import io.metastore.raft.ratis.read.Confirmation;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.RequestKind;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each kind of request from senders that must not have an effect. */
class PeerGateTest {
  // The transport answers requests of the kind KEY itself.
  private static final Set<RequestKind> ALL = EnumSet.complementOf(EnumSet.of(RequestKind.KEY));
  private static final Set<RequestKind> OF_RATIS =
      EnumSet.range(RequestKind.APPEND, RequestKind.SNAPSHOT);

  @TempDir private Path temp;

  private static byte[] request(RequestKind kind, RaftRpcRequestProto.Builder header) {
    return switch (kind) {
      case APPEND, HEARTBEAT, COMMIT ->
          LoneFollower.entries(2, 5).setServerRequest(header).build().toByteArray();
      case VOTE -> LoneFollower.candidacy(2, 5).setServerRequest(header).build().toByteArray();
      case ELECTION ->
          StartLeaderElectionRequestProto.newBuilder()
              .setServerRequest(header)
              .build()
              .toByteArray();
      case SNAPSHOT ->
          InstallSnapshotRequestProto.newBuilder()
              .setServerRequest(header)
              .setLeaderTerm(5)
              .build()
              .toByteArray();
      case READ_INDEX -> new Confirmation(2, 5).encoded();
      case PROPOSAL, TERM, KEY -> new byte[0];
      case QUESTION -> PeerRequest.newBuilder().setLeaseRenew(1).build().toByteArray();
    };
  }

  private static void assertRefused(
      LoneFollower member,
      Class<? extends IOException> refusal,
      Greeting from,
      Set<RequestKind> kinds,
      RaftRpcRequestProto.Builder header)
      throws IOException {
    for (RequestKind kind : kinds) {
      assertThrows(refusal, () -> member.handle(from, kind, request(kind, header)), kind.name());
    }
    assertEquals(0, member.division().getInfo().getCurrentTerm());
  }

  private static void assertAnswered(
      LoneFollower member, Greeting from, PeerRequest.Builder question) throws Exception {
    byte[] body = question.build().toByteArray();
    assertArrayEquals(body, Nodes.get(member.handle(from, RequestKind.QUESTION, body)));
  }

  @Test
  void aRequestForAnotherMemberIsRefused() throws Exception {
    try (LoneFollower member = new LoneFollower(temp, false, true)) {
      RaftRpcRequestProto.Builder toThree = header(2).setReplyId(RatisIds.peer(3).toByteString());
      assertRefused(member, ProtocolException.class, greeting(2), OF_RATIS, toThree);
    }
  }

  @Test
  void aRequestInTheNameOfAnotherMemberIsRefused() throws Exception {
    try (LoneFollower member = new LoneFollower(temp, false, true)) {
      Set<RequestKind> named = EnumSet.range(RequestKind.APPEND, RequestKind.READ_INDEX);
      assertRefused(member, ProtocolException.class, greeting(3), named, header(2));
    }
  }

  @Test
  void aRequestWithTheOwnIdIsRefused() throws Exception {
    try (LoneFollower member = new LoneFollower(temp, false, true)) {
      assertRefused(member, ProtocolException.class, greeting(1), ALL, header(1));
    }
  }

  @Test
  void aStrangerMayOnlyAskForTheMembers() throws Exception {
    try (LoneFollower member = new LoneFollower(temp, false, true)) {
      assertRefused(member, ProtocolException.class, Greeting.STRANGER, ALL, header(2));
      assertAnswered(
          member,
          Greeting.STRANGER,
          PeerRequest.newBuilder()
              .setMembers(PeerNothing.getDefaultInstance())
              .setSupport(ClusterVersion.support(ClusterVersion.V2.record())));
    }
  }

  @Test
  void aReleaseBeforeThePreviousOneCannotJoin() throws Exception {
    try (LoneFollower member = new LoneFollower(temp, false, true)) {
      for (PeerRequest.Builder question :
          List.of(
              PeerRequest.newBuilder().setMembers(PeerNothing.getDefaultInstance()),
              PeerRequest.newBuilder().setEnrol(Enrolment.getDefaultInstance()))) {
        question.getSupportBuilder().setMax(ClusterVersion.V6.number());
        byte[] old = question.build().toByteArray();
        assertThrows(
            ProtocolException.class,
            () -> member.handle(Greeting.STRANGER, RequestKind.QUESTION, old));
        question.getSupportBuilder().setMax(ClusterVersion.PREVIOUS.number());
        assertAnswered(member, Greeting.STRANGER, question);
      }
    }
  }

  @Test
  void aRemovedMemberMayOnlyAskWhetherItIsRemoved() throws Exception {
    try (LoneFollower member = new LoneFollower(temp, false, true)) {
      member.removed.add(2L);
      Set<RequestKind> kinds = EnumSet.complementOf(EnumSet.of(RequestKind.VOTE));
      assertRefused(member, ProtocolException.class, greeting(2), kinds, header(2));
      assertAnswered(member, greeting(2), PeerRequest.newBuilder().setJoin(2));
    }
  }

  @Test
  void aMemberThatIsNotAdmittedNeitherVotesNorConfirms() throws Exception {
    try (LoneFollower member = new LoneFollower(temp, false, false)) {
      Set<RequestKind> kinds = EnumSet.complementOf(EnumSet.of(RequestKind.QUESTION));
      assertRefused(member, ServerNotReadyException.class, greeting(2), kinds, header(2));
    }
  }
}

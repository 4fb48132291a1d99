package io.metastore.transport.grpc;

import static io.metastore.transport.grpc.Ends.CLIENT;
import static io.metastore.transport.grpc.Ends.LONG;
import static io.metastore.transport.grpc.Ends.SERVER;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.core.message.MemberIncarnation;
import io.metastore.core.message.VoteWitness;
import io.metastore.core.task.ScopeTimer;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.options.DescriptorShares;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.Lane;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerAddress;
import io.metastore.raft.transport.PeerLink;
import io.metastore.raft.transport.PeerListener;
import io.metastore.raft.transport.RequestFailedException;
import io.metastore.raft.transport.RequestHandler;
import io.metastore.raft.transport.RequestKind;
import io.metastore.raft.transport.SerialConnection;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.Link;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.TimeoutExecutor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Requests over real sockets, to a peer port whose answers the test decides about. */
@Timeout(60)
final class GrpcTransportTest {
  private static final long CALL = 42;

  private record Served(Greeting from, RequestKind kind, ByteString body) {}

  private final Ends ends = new Ends();
  private final List<Served> served = new CopyOnWriteArrayList<>();
  private volatile RequestHandler handler = GrpcTransportTest::answer;
  private PeerListener listener;

  @BeforeEach
  void listen() throws IOException {
    listener =
        ends.listen(
            ends.grpc(SERVER),
            (from, kind, body) -> {
              served.add(new Served(from, kind, ByteString.copyFrom(body)));
              return handler.handle(from, kind, body);
            });
  }

  @AfterEach
  void close() throws Exception {
    ends.close();
  }

  private static byte[] request(RequestKind kind, long call, int bytes) {
    RaftRpcRequestProto header = RaftRpcRequestProto.newBuilder().setCallId(call).build();
    var append = AppendEntriesRequestProto.newBuilder().setServerRequest(header);
    var data =
        StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(new byte[bytes]));
    return switch (kind) {
      case APPEND ->
          append
              .addEntries(LogEntryProto.newBuilder().setStateMachineLogEntry(data))
              .build()
              .toByteArray();
      case HEARTBEAT, COMMIT -> append.build().toByteArray();
      case VOTE ->
          RequestVoteRequestProto.newBuilder().setServerRequest(header).build().toByteArray();
      case ELECTION ->
          StartLeaderElectionRequestProto.newBuilder()
              .setServerRequest(header)
              .build()
              .toByteArray();
      case SNAPSHOT ->
          InstallSnapshotRequestProto.newBuilder().setServerRequest(header).build().toByteArray();
      case READ_INDEX, TERM, PROPOSAL, QUESTION, KEY -> new byte[bytes];
    };
  }

  private static byte[] request(RequestKind kind) {
    return request(kind, CALL, 3);
  }

  private static CompletableFuture<byte[]> answer(Greeting from, RequestKind kind, byte[] body)
      throws IOException {
    var header = RaftRpcReplyProto.newBuilder().setReplyId(ByteString.copyFromUtf8("to " + from));
    return CompletableFuture.completedFuture(
        switch (kind) {
          case APPEND, HEARTBEAT, COMMIT -> {
            long call = AppendEntriesRequestProto.parseFrom(body).getServerRequest().getCallId();
            yield AppendEntriesReplyProto.newBuilder()
                .setServerReply(header.setCallId(call))
                .build()
                .toByteArray();
          }
          case VOTE ->
              RequestVoteReplyProto.newBuilder().setServerReply(header).build().toByteArray();
          case ELECTION ->
              StartLeaderElectionReplyProto.newBuilder()
                  .setServerReply(header)
                  .build()
                  .toByteArray();
          case SNAPSHOT ->
              InstallSnapshotReplyProto.newBuilder().setServerReply(header).build().toByteArray();
          case READ_INDEX, TERM, PROPOSAL, QUESTION, KEY -> body;
        });
  }

  private static void assertAnswered(SerialConnection connection, RequestKind kind, byte[] request)
      throws IOException {
    assertArrayEquals(answer(CLIENT, kind, request).join(), connection.ask(kind, request));
  }

  @ParameterizedTest
  @EnumSource(
      names = {"COMMIT", "KEY"},
      mode = EnumSource.Mode.EXCLUDE)
  void eachRequestReachesTheHandlerWithItsSender(RequestKind kind) throws IOException {
    assertAnswered(ends.connect(ends.grpc(CLIENT)), kind, request(kind));
    assertEquals(List.of(new Served(CLIENT, kind, ByteString.copyFrom(request(kind)))), served);
  }

  @ParameterizedTest
  @EnumSource(
      names = {"COMMIT", "KEY"},
      mode = EnumSource.Mode.EXCLUDE)
  void aRefusalIsToldAndTheConnectionStays(RequestKind kind) throws IOException {
    SerialConnection connection = ends.connect(ends.grpc(CLIENT));
    // Later, which Ratis by itself would not tell for a heartbeat.
    handler =
        (from, refused, body) ->
            CompletableFuture.supplyAsync(
                () -> {
                  throw new IllegalStateException("no " + refused);
                });
    IOException refusal =
        assertThrows(RequestFailedException.class, () -> connection.ask(kind, request(kind)));
    assertEquals("java.lang.IllegalStateException: no " + kind, refusal.getMessage());
    handler = GrpcTransportTest::answer;
    assertAnswered(connection, kind, request(kind));
  }

  @Test
  void thePortKnowsWhichMembersAreConnected() throws Exception {
    try (SerialConnection connection = ends.connect(ends.grpc(CLIENT))) {
      var _ = connection.peer();
      listener.callers().awaitChange();
      assertEquals(Set.of(CLIENT.member()), listener.callers().connectedSince().keySet());
    }
    listener.callers().awaitChange();
    assertEquals(Set.of(), listener.callers().connectedSince().keySet());
  }

  @Test
  void theReplyToACommitIsNotTakenForThatToEntries() throws Exception {
    ScopeTimer timer = ScopeTimer.start(ends.keep(TaskScope.open("test")));
    PeerLink link = ends.keep(new PeerLink("test", ends.grpc(CLIENT), timer, LONG));
    var connection = link.connection(ends.address(), Lane.ENTRIES);
    connection.tell(RequestKind.COMMIT, request(RequestKind.COMMIT, CALL - 1, 0));
    byte[] entries = request(RequestKind.APPEND);
    assertArrayEquals(
        answer(CLIENT, RequestKind.APPEND, entries).join(),
        connection.ask(RequestKind.APPEND, entries, LONG).get());
    assertEquals(2, served.size());
  }

  @Test
  void aVoteKeepsTheIncarnationsThatItNames() throws IOException {
    VoteWitness witness =
        VoteWitness.newBuilder()
            .addIncarnations(MemberIncarnation.newBuilder().setMember(3).setIncarnation(9))
            .build();
    ByteString vote = RequestVoteReplyProto.newBuilder().setTerm(5).build().toByteString();
    byte[] both = vote.concat(ByteString.copyFrom(witness.toByteArray())).toByteArray();
    handler = (from, kind, body) -> CompletableFuture.completedFuture(both);
    byte[] answer =
        ends.connect(ends.grpc(CLIENT)).ask(RequestKind.VOTE, request(RequestKind.VOTE));
    assertEquals(
        witness.getIncarnationsList(), VoteWitness.parseFrom(answer).getIncarnationsList());
  }

  @ParameterizedTest
  @EnumSource(names = {"APPEND", "QUESTION"})
  void messagesBeyondTheWindowArriveWhole(RequestKind kind) throws IOException {
    SerialConnection connection = ends.connect(ends.grpc(CLIENT));
    byte[] large = request(kind, CALL, 2 * GrpcTransport.WINDOW_BYTES + 1);
    assertAnswered(connection, kind, large);
    assertAnswered(connection, kind, large);
    assertEquals(ByteString.copyFrom(large), served.getLast().body());
  }

  @Test
  void openLanesCarryEveryRequestWhileNoNewConnectionOpens() throws Exception {
    ScopeTimer timer = ScopeTimer.start(ends.keep(TaskScope.open("test")));
    var anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    Link proxy = ends.keep(Link.open(anyPort, listener.address()));
    PeerAddress to = new PeerAddress(SERVER.member(), "127.0.0.1:" + proxy.address().getPort());
    PeerLink link = ends.keep(new PeerLink("test", ends.grpc(CLIENT), timer, LONG));
    Await.until(
        "all lanes are open",
        () -> {
          link.connect(to);
          return link.isConnected(to);
        });
    proxy.holdNewConnections(true);
    for (RequestKind kind : EnumSet.complementOf(EnumSet.of(RequestKind.COMMIT, RequestKind.KEY))) {
      assertArrayEquals(
          answer(CLIENT, kind, request(kind)).get(), link.ask(to, kind, request(kind), LONG).get());
    }
  }

  @Test
  void aWaitingVoteHoldsUpNoOtherRequest() throws Exception {
    CompletableFuture<byte[]> later = new CompletableFuture<>();
    handler = (from, kind, body) -> kind == RequestKind.VOTE ? later : answer(from, kind, body);
    ScopeTimer timer = ScopeTimer.start(ends.keep(TaskScope.open("test")));
    PeerLink link = ends.keep(new PeerLink("test", ends.grpc(CLIENT), timer, LONG));
    var vote = link.ask(ends.address(), RequestKind.VOTE, request(RequestKind.VOTE), LONG);
    Await.until("the vote has arrived", () -> !served.isEmpty());
    assertEquals(1, link.ask(ends.address(), RequestKind.TERM, new byte[1], LONG).get().length);
    assertFalse(vote.isDone());
    later.complete(new byte[0]);
    assertArrayEquals(new byte[0], vote.get());
  }

  @ParameterizedTest
  @EnumSource(names = {"APPEND", "VOTE", "SNAPSHOT", "TERM"})
  void aConnectionDoesNotReachTheNextProcessAtItsAddress(RequestKind kind) throws IOException {
    SerialConnection connection = ends.connect(ends.grpc(CLIENT));
    assertAnswered(connection, kind, request(kind));
    listener.close();
    served.clear();
    listen();
    for (int attempt = 0; attempt < 3; attempt++) {
      assertThrows(IOException.class, () -> connection.ask(kind, request(kind)));
    }
    assertEquals(List.of(), served);
    assertAnswered(ends.connect(ends.grpc(CLIENT)), kind, request(kind));
  }

  @Test
  void anUnheardMemberGetsNoAnswer() throws IOException {
    listener.callers().setUnheard(Set.of(CLIENT.member()));
    SerialConnection connection =
        ends.keep(
            new SerialConnection(ends.address(), ends.grpc(CLIENT), LONG, Duration.ofMillis(50)));
    assertEquals(SERVER, connection.peer());
    assertThrows(
        SocketTimeoutException.class,
        () -> connection.ask(RequestKind.VOTE, request(RequestKind.VOTE)));
    assertEquals(List.of(), served);
  }

  private static String refusal(SerialConnection connection) {
    return String.valueOf(
        assertThrows(IOException.class, () -> connection.ask(RequestKind.TERM, new byte[0]))
            .getMessage());
  }

  @Test
  void anotherClusterAndAnotherMemberGetNoRequest() {
    assertEquals(
        "the other side is a member of another cluster",
        refusal(ends.connect(ends.grpc(new Greeting(8, 2)))));
    PeerAddress moved = new PeerAddress(3, ends.address().address());
    assertEquals(
        "member 1 answers at the address of member 3",
        refusal(ends.keep(new SerialConnection(moved, ends.grpc(CLIENT), LONG, LONG))));
    assertEquals(List.of(), served);
  }

  @Test
  void aUnixSocketIsRefusedWithTheFlag() {
    PeerAddress file = PeerAddress.anyMemberAt("unix:///nowhere/peer.sock");
    String reason = refusal(ends.keep(new SerialConnection(file, ends.grpc(CLIENT), LONG, LONG)));
    assertTrue(reason.startsWith("--peer-transport=grpc cannot connect to the Unix"), reason);
  }

  @Test
  void connectionsThatStaySilentDoNotKeepMembersOut() throws Exception {
    Socket oldest = ends.keep(new Socket(InetAddress.getLoopbackAddress(), ends.port()));
    for (int i = 0; i < 2 * DescriptorShares.PEERS; i++) {
      ends.keep(new Socket(InetAddress.getLoopbackAddress(), ends.port()));
    }
    assertAnswered(ends.connect(ends.grpc(CLIENT)), RequestKind.TERM, new byte[1]);
    assertEquals(-1, oldest.getInputStream().read());
  }

  @Test
  void aPortInUseIsRefused() {
    LocalPeer second = ends.grpc(SERVER);
    assertThrows(IOException.class, () -> ends.listen(second, handler));
  }

  @Test
  void noThreadAndNoTimerOutlivesTheTransport() throws Exception {
    int timers = TimeoutExecutor.getInstance().getTaskCount();
    SerialConnection connection = ends.connect(ends.grpc(CLIENT));
    for (RequestKind kind : EnumSet.complementOf(EnumSet.of(RequestKind.COMMIT, RequestKind.KEY))) {
      assertAnswered(connection, kind, request(kind));
    }
    assertTrue(hasThreads());
    ends.close();
    assertEquals(timers, TimeoutExecutor.getInstance().getTaskCount());
    Await.until("the threads have ended", () -> !hasThreads());
  }

  private static boolean hasThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(thread -> thread.getName().matches("(ends|grpc-default-executor).*"));
  }
}

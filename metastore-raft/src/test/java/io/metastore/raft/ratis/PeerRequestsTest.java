package io.metastore.raft.ratis;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.core.consensus.NodeMetrics;
import io.metastore.raft.Nodes;
import io.metastore.raft.log.ReadLeases;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.RequestKind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogWorkers;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Acknowledgements of a follower with a slow disk, to a leader that repeats an entry. */
class PeerRequestsTest {
  private static final RaftPeerId FOLLOWER = RatisIds.peer(1);
  private static final RaftPeerId LEADER = RatisIds.peer(2);
  private static final RaftGroupId GROUP = RatisIds.group(1);
  private static final ReadLeases NO_LEASES = new ReadLeases(false, () -> 0, () -> 0);
  private static final LeaderReads NO_READS =
      new LeaderReads(member -> new CompletableFuture<>(), NO_LEASES);

  @TempDir private Path temp;

  private final CompletableFuture<Void> flushed = new CompletableFuture<>();
  private final List<Long> failures = new CopyOnWriteArrayList<>();
  private final AtomicBoolean electable = new AtomicBoolean(true);
  private final PeerServer.Settings settings =
      new PeerServer.Settings(
          Optional.empty(),
          LocalPeer.unsecured(new Greeting(1, 1)),
          new PeerServer.Receivers(
              entry -> CompletableFuture.failedFuture(new IOException()),
              new UnappliedEntries(0, this::applied),
              question -> CompletableFuture.failedFuture(new IOException()),
              electable::get),
          NO_LEASES,
          new NodeMetrics() {
            @Override
            public void peerReceiveFailed(long member) {
              failures.add(member);
            }
          },
          Duration.ofSeconds(1),
          Duration.ofSeconds(1));
  private final CompletableFuture<Long> awaited = new CompletableFuture<>();
  private CompletableFuture<Void> applied = CompletableFuture.completedFuture(null);
  private RaftServer server;

  // Completed in the middle of the first request, on its thread.
  private final CompletableFuture<Void> appending = new CompletableFuture<>();

  private CompletableFuture<Void> applied(long index) {
    awaited.complete(index);
    return applied;
  }

  /** State machine whose flush is part of each write to the log, and ends when the test says so. */
  private final class SlowDisk extends BaseStateMachine implements StateMachine.DataApi {
    @Override
    public DataApi data() {
      return this;
    }

    @Override
    public CompletableFuture<Void> flush(long index) {
      return flushed;
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
      appending.complete(null);
    }

    /** Says that nothing is applied. */
    @Override
    public TermIndex getLastAppliedTermIndex() {
      return TermIndex.INITIAL_VALUE;
    }
  }

  @BeforeEach
  void startFollower() throws Exception {
    RatisThreads.leaveProcessAlone();
    LogWorkers.watch();
    server =
        RaftServer.newBuilder()
            .setServerId(FOLLOWER)
            .setGroup(RaftGroup.valueOf(GROUP, peer(FOLLOWER), peer(LEADER)))
            .setProperties(
                RatisSettings.of(
                    Nodes.options(temp, Nodes.provider("memory"), 1), temp, false, 1 << 20))
            .setParameters(PeerRpc.parameters(settings))
            .setOption(RaftStorage.StartupOption.FORMAT)
            .setStateMachineRegistry(group -> new SlowDisk())
            .build();
    server.start();
  }

  private static RaftPeer peer(RaftPeerId id) {
    return RaftPeer.newBuilder().setId(id).setAddress("127.0.0.1:1").build();
  }

  @AfterEach
  void stopFollower() throws IOException {
    flushed.complete(null);
    server.close();
  }

  private CompletableFuture<AppendEntriesReplyProto> send(int call) throws IOException {
    return PeerRequests.append(server.getDivision(GROUP), request(call));
  }

  private static AppendEntriesRequestProto request(int call) {
    return AppendEntriesRequestProto.newBuilder()
        .setServerRequest(
            RaftRpcRequestProto.newBuilder()
                .setRequestorId(LEADER.toByteString())
                .setReplyId(FOLLOWER.toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(GROUP))
                .setCallId(call))
        .setLeaderTerm(1)
        .addEntries(
            LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(0)
                .setMetadataEntry(MetadataProto.getDefaultInstance()))
        .build();
  }

  @Test
  void aRepeatedEntryIsAcknowledgedWhenItIsOnDisk() throws Exception {
    List<CompletableFuture<AppendEntriesReplyProto>> replies = List.of(send(1), send(2));
    flushed.complete(null);
    for (CompletableFuture<AppendEntriesReplyProto> reply : replies) {
      assertEquals(AppendResult.SUCCESS, Nodes.get(reply).getResult());
      assertEquals(0, Nodes.get(reply).getMatchIndex());
    }
  }

  @Test
  void aRepeatedEntryIsNotAcknowledgedIfItCouldNotBeWritten() throws Exception {
    CompletableFuture<AppendEntriesReplyProto> first = send(1);
    CompletableFuture<AppendEntriesReplyProto> second = send(2);
    flushed.completeExceptionally(new IOException("the disk fails"));
    assertThrows(ExecutionException.class, () -> Nodes.get(first));
    assertThrows(ExecutionException.class, () -> Nodes.get(second));
    assertThrows(ExecutionException.class, () -> Nodes.get(send(3)));
  }

  @Test
  void entriesAreRefusedWhileEarlierOnesAreBeingAppended() throws Exception {
    flushed.complete(null);
    PeerRequests requests = new PeerRequests(server, settings, NO_READS);
    byte[] entries = request(1).toByteArray();
    CompletableFuture<byte[]> second =
        appending.thenCompose(
            now -> assertDoesNotThrow(() -> requests.handle(RequestKind.APPEND, entries)));
    Nodes.get(requests.handle(RequestKind.APPEND, entries));
    assertInstanceOf(
        ServerNotReadyException.class,
        assertThrows(ExecutionException.class, () -> Nodes.get(second)).getCause());
    Nodes.get(requests.handle(RequestKind.APPEND, entries));
  }

  @Test
  void aMemberWhoseDiskStallsRefusesTheLeadership() {
    electable.set(false);
    PeerRequests requests = new PeerRequests(server, settings, NO_READS);
    assertThrows(
        ServerNotReadyException.class, () -> requests.handle(RequestKind.ELECTION, new byte[0]));
  }

  @Test
  void aStoppingMemberRefusesEntriesBeforeRatisDoes() throws Exception {
    RaftServer.Division division = server.getDivision(GROUP);
    flushed.complete(null);
    server.close();
    // Ratis' own refusal names the state, and is logged as an error.
    IOException refusal =
        assertThrows(IOException.class, () -> PeerRequests.append(division, request(1)));
    assertEquals("this member stops", refusal.getMessage());
  }

  @Test
  void theLeaderHasNoAnswerWhileTooMuchIsNotApplied() throws Exception {
    flushed.complete(null);
    applied = new CompletableFuture<>();
    PeerRequests requests = new PeerRequests(server, settings, NO_READS);
    CompletableFuture<byte[]> answer =
        requests.handle(RequestKind.APPEND, request(1).toByteArray());
    assertEquals(0, Nodes.get(awaited));
    assertFalse(answer.isDone());
    applied.complete(null);
    assertEquals(
        AppendResult.SUCCESS, AppendEntriesReplyProto.parseFrom(Nodes.get(answer)).getResult());
  }

  @Test
  void entriesThatCannotBeTakenAreCounted() throws Exception {
    PeerRequests requests = new PeerRequests(server, settings, NO_READS);
    CompletableFuture<byte[]> answer =
        requests.handle(RequestKind.APPEND, request(1).toByteArray());
    assertEquals(List.of(), failures);
    flushed.completeExceptionally(new IOException("the disk fails"));
    assertThrows(ExecutionException.class, () -> Nodes.get(answer));
    assertEquals(List.of(2L), failures);
  }
}

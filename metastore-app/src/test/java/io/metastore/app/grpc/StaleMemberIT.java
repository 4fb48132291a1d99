package io.metastore.app.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.differential.OurNode;
import io.metastore.app.grpc.stub.ClusterGrpc;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.app.grpc.stub.WatchGrpc;
import io.metastore.app.server.Server;
import io.metastore.core.MetadataStore;
import io.metastore.core.auth.AuthState;
import io.metastore.core.auth.AuthStore;
import io.metastore.core.auth.Identity;
import io.metastore.core.member.ClusterStore;
import io.metastore.core.message.AuthCommand;
import io.metastore.core.message.AuthEnableRequest;
import io.metastore.core.message.AuthUserAddRequest;
import io.metastore.core.message.AuthUserGrantRoleRequest;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.MoveLeaderRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.SnapshotRequest;
import io.metastore.core.message.StatusRequest;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.raft.Node;
import io.metastore.testkit.network.FreePorts;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Anonymous clients of a member that does not know yet that authentication is on. */
final class StaleMemberIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final ByteString KEY = ByteString.copyFromUtf8("k");

  @TempDir Path directory;
  private final List<OurNode> servers = new ArrayList<>();
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final String firstPeerUrl = url(FreePorts.next());
  private final CompletableFuture<Node> first = new CompletableFuture<>();
  private final AtomicBoolean lagging = new AtomicBoolean(true);
  private final AtomicBoolean cutOff = new AtomicBoolean();

  StaleMemberIT() throws Exception {}

  @AfterEach
  void stop() {
    channels.forEach(ManagedChannel::shutdownNow);
    servers.reversed().forEach(OurNode::close);
  }

  private static String url(int port) {
    return "http://127.0.0.1:" + port;
  }

  private ManagedChannel start(String name, Map<String, String> flags, Server.NodeStarter nodes)
      throws Exception {
    Map<String, String> settings = new HashMap<>(flags);
    settings.put("name", name);
    OurNode server = OurNode.start(directory.resolve(name), "memory", settings, nodes);
    servers.add(server);
    channels.add(NettyChannelBuilder.forAddress(server.address()).usePlaintext().build());
    return channels.getLast();
  }

  /** Starts a cluster of one member with authentication. Its front end sees none while it lags. */
  private ManagedChannel startFirst() throws Exception {
    ManagedChannel channel = startFirstOpen();
    enableAuthentication();
    return channel;
  }

  private ManagedChannel startFirstOpen() throws Exception {
    return start(
        "n1",
        Map.of(
            "listen-peer-urls", firstPeerUrl,
            "initial-advertise-peer-urls", firstPeerUrl,
            "request-timeout", "60000"),
        options -> {
          first.complete(Node.start(options));
          return lagging(first.join());
        });
  }

  private void enableAuthentication() throws Exception {
    for (AuthCommand.Builder command :
        List.of(
            AuthCommand.newBuilder().setUserAdd(AuthUserAddRequest.newBuilder().setName("root")),
            AuthCommand.newBuilder()
                .setUserGrantRole(
                    AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root")),
            AuthCommand.newBuilder().setEnable(AuthEnableRequest.getDefaultInstance()))) {
      var _ =
          first
              .get()
              .auth()
              .change(Identity.TRUSTED, command.build(), Message.class, TIMEOUT)
              .get();
    }
  }

  /** Returns a node whose newest users are those of an empty store, until a snapshot is opened. */
  private Node lagging(Node node) {
    AuthStore auth =
        altered(
            AuthStore.class, node.auth(), "state", real -> lagging.get() ? AuthState.none() : real);
    MetadataStore store =
        altered(
            MetadataStore.class,
            node.store(),
            "snapshot",
            opened -> {
              lagging.set(false);
              return opened;
            });
    Object late = CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.TIMEOUT));
    ClusterStore cluster =
        altered(
            ClusterStore.class, node.cluster(), "memberList", real -> cutOff.get() ? late : real);
    Node listing = altered(Node.class, node, "cluster", real -> cluster);
    return altered(
        Node.class, altered(Node.class, listing, "auth", real -> auth), "store", real -> store);
  }

  /** Returns an object that is like another one, except for the result of one method. */
  private static <T> T altered(Class<T> type, T real, String name, UnaryOperator<Object> change) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              Object result = method.invoke(real, arguments);
              return method.getName().equals(name) ? change.apply(result) : result;
            }));
  }

  private static Status refusal(Executable call) {
    return assertThrows(StatusRuntimeException.class, call).getStatus();
  }

  @Test
  void aNewMemberThatHasNoEntriesServesOnlyItsStatus() throws Exception {
    var _ = startFirstOpen();
    // The new member listens on another port, so the leader's entries never arrive.
    String advertised = url(FreePorts.next());
    MemberAddRequest add = MemberAddRequest.newBuilder().addPeerURLs(advertised).build();
    assertEquals(2, first.get().cluster().memberAdd(add, TIMEOUT).get().getMembersCount());
    ManagedChannel channel =
        start(
            "n2",
            Map.of(
                "listen-peer-urls",
                url(FreePorts.next()),
                "initial-advertise-peer-urls",
                advertised,
                "initial-cluster",
                "n1=" + firstPeerUrl + ",n2=" + advertised,
                "initial-cluster-state",
                "existing",
                "request-timeout",
                "300"),
            Node::start);
    // Any earlier, the new member would wait for the peer key, and open no port for clients.
    enableAuthentication();
    MaintenanceGrpc.MaintenanceBlockingStub maintenance = MaintenanceGrpc.newBlockingStub(channel);
    assertTrue(maintenance.status(StatusRequest.getDefaultInstance()).hasHeader());
    RangeRequest range = RangeRequest.newBuilder().setKey(KEY).setSerializable(true).build();
    for (Executable call :
        List.<Executable>of(
            () -> KVGrpc.newBlockingStub(channel).range(range),
            () -> maintenance.snapshot(SnapshotRequest.getDefaultInstance()).next(),
            () ->
                ClusterGrpc.newBlockingStub(channel)
                    .memberList(MemberListRequest.getDefaultInstance()))) {
      assertEquals(Status.Code.UNAVAILABLE, refusal(call).getCode());
    }
    try (WatchClient client = WatchClient.open(WatchGrpc.newStub(channel))) {
      client.send(
          WatchRequest.newBuilder()
              .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
              .build());
      assertEquals(Status.Code.UNAVAILABLE, client.awaitStatus().getCode());
    }
  }

  @Test
  void aMemberThatLagsAddsNoMember() throws Exception {
    ClusterGrpc.ClusterBlockingStub cluster = ClusterGrpc.newBlockingStub(startFirst());
    MemberAddRequest add =
        MemberAddRequest.newBuilder().addPeerURLs(url(FreePorts.next())).setIsLearner(true).build();
    assertEquals(
        ErrorCode.USER_EMPTY.text(), refusal(() -> cluster.memberAdd(add)).getDescription());
  }

  @Test
  void aMemberThatLagsMovesNoLeader() throws Exception {
    MaintenanceGrpc.MaintenanceBlockingStub maintenance =
        MaintenanceGrpc.newBlockingStub(startFirst());
    MoveLeaderRequest move =
        MoveLeaderRequest.newBuilder().setTargetID(first.get().consensus().memberId()).build();
    assertEquals(
        ErrorCode.USER_EMPTY.text(), refusal(() -> maintenance.moveLeader(move)).getDescription());
  }

  @Test
  void aMemberThatCatchesUpAfterTheFirstCheckSendsNoSnapshot() throws Exception {
    MaintenanceGrpc.MaintenanceBlockingStub maintenance =
        MaintenanceGrpc.newBlockingStub(startFirst());
    assertEquals(
        ErrorCode.USER_EMPTY.text(),
        refusal(() -> maintenance.snapshot(SnapshotRequest.getDefaultInstance()).next())
            .getDescription());
  }

  @Test
  void onlyAMemberWithAQuorumRefusesTheProbeOfAClientWithoutAToken() throws Exception {
    ClusterGrpc.ClusterBlockingStub cluster = ClusterGrpc.newBlockingStub(startFirst());
    lagging.set(false);
    Executable probe =
        () -> cluster.memberList(MemberListRequest.newBuilder().setLinearizable(true).build());
    assertEquals(ErrorCode.USER_EMPTY.text(), refusal(probe).getDescription());
    cutOff.set(true);
    assertEquals(ErrorCode.TIMEOUT.text(), refusal(probe).getDescription());
  }
}

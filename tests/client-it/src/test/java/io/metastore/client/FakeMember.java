package io.metastore.client;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.grpc.stub.AuthGrpc;
import io.metastore.app.grpc.stub.ClusterGrpc;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.LeaseGrpc;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.core.message.AuthStatusResponse;
import io.metastore.core.message.AuthenticateResponse;
import io.metastore.core.message.LeaseKeepAliveResponse;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberListResponse;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.message.StatusResponse;
import io.metastore.core.message.TxnResponse;
import io.metastore.core.message.WatchResponse;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Server that gives empty responses, or behaves like a member in trouble. Thread-safe. */
final class FakeMember implements AutoCloseable {
  enum State {
    SERVING,
    FROZEN,
    TOO_SLOW_FOR_PROBES,
    WITHOUT_LEADER,
    LEARNER
  }

  /** Requests that were not refused, and so may have been executed. */
  final Queue<Object> accepted = new ConcurrentLinkedQueue<>();

  volatile State state = State.SERVING;

  /** Revision in the responses to watches. Reads always have revision 10. */
  volatile long appliedRevision = 10;

  /** Token that a login returns. Other requests need it, unless it is empty. */
  volatile String token = "";

  /** Method that refuses every token; empty for none. */
  volatile String refusingMethod = "";

  volatile boolean loginsFrozen;

  volatile long clusterId;

  /** Client URLs in the list of members. */
  volatile List<String> advertised = List.of();

  /** Further entries in the list of members. */
  volatile List<Member> replicas = List.of();

  /** Methods of the requests that were refused for their token. */
  final Queue<String> denied = new ConcurrentLinkedQueue<>();

  /** States of single connections, as if this were a load balancer in front of several members. */
  private final Map<SocketAddress, State> connections = new ConcurrentHashMap<>();

  private final AtomicReference<SocketAddress> lastReader = new AtomicReference<>();
  private final Map<String, ServerServiceDefinition.Builder> services = new HashMap<>();
  private final Server server;

  FakeMember(long id) throws IOException {
    ResponseHeader header = ResponseHeader.newBuilder().setMemberId(id).setRevision(10).build();
    add(
        ClusterGrpc.getMemberListMethod(),
        () ->
            MemberListResponse.newBuilder()
                .setHeader(header.toBuilder().setClusterId(clusterId))
                .addMembers(Member.newBuilder().addAllClientURLs(advertised))
                .addAllMembers(replicas)
                .build());
    add(
        AuthGrpc.getAuthStatusMethod(),
        () ->
            AuthStatusResponse.newBuilder()
                .setHeader(header.toBuilder().setClusterId(clusterId))
                .build());
    add(
        AuthGrpc.getAuthenticateMethod(),
        () -> AuthenticateResponse.newBuilder().setToken(token).build());
    add(KVGrpc.getPutMethod(), PutResponse::getDefaultInstance);
    add(KVGrpc.getTxnMethod(), TxnResponse::getDefaultInstance);
    add(KVGrpc.getRangeMethod(), () -> RangeResponse.newBuilder().setHeader(header).build());
    add(
        MaintenanceGrpc.getStatusMethod(),
        () -> StatusResponse.newBuilder().setHeader(header).build());
    add(
        LeaseGrpc.getLeaseKeepAliveMethod(),
        () -> LeaseKeepAliveResponse.newBuilder().setTTL(9).build());
    add(
        EtcdMethods.WATCH,
        () ->
            WatchResponse.newBuilder()
                .setCreated(true)
                .setHeader(header.toBuilder().setRevision(appliedRevision))
                .build());
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    services.values().forEach(service -> builder.addService(service.build()));
    server = builder.build().start();
  }

  private <Q, R> void add(MethodDescriptor<Q, R> method, Supplier<R> response) {
    services
        .computeIfAbsent(method.getServiceName(), ServerServiceDefinition::builder)
        .addMethod(
            method,
            (call, headers) -> {
              call.request(1);
              return new ServerCall.Listener<>() {
                @Override
                public void onMessage(Q request) {
                  answer(call, headers, request, response.get());
                }
              };
            });
  }

  private <R> void answer(ServerCall<?, R> call, Metadata headers, Object request, R response) {
    SocketAddress client =
        Objects.requireNonNull(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
    State now = connections.getOrDefault(client, state);
    if (now == State.SERVING && response instanceof RangeResponse) {
      lastReader.set(client);
    }
    if (now == State.TOO_SLOW_FOR_PROBES) {
      now = response instanceof MemberListResponse ? State.FROZEN : State.SERVING;
    }
    if (now != State.FROZEN && response instanceof StatusResponse) {
      now = State.SERVING;
    }
    if (response instanceof AuthenticateResponse && loginsFrozen) {
      now = State.FROZEN;
    }
    String method = String.valueOf(call.getMethodDescriptor().getBareMethodName());
    boolean hasToken = token.equals(Objects.toString(headers.get(CallHeaders.TOKEN), ""));
    if (method.equals(refusingMethod) || !(hasToken || method.startsWith("Auth"))) {
      denied.add(method);
      refuse(call, ErrorCode.INVALID_AUTH_TOKEN);
      return;
    }
    if (now == State.LEARNER) {
      refuse(call, ErrorCode.NOT_SUPPORTED_FOR_LEARNER);
    } else if (now == State.WITHOUT_LEADER && headers.keys().contains("hasleader")) {
      refuse(call, ErrorCode.NO_LEADER);
    } else {
      accepted.add(request);
    }
    if (now == State.SERVING) {
      call.sendHeaders(new Metadata());
      call.sendMessage(response);
      if (!(response instanceof WatchResponse)) {
        call.close(Status.OK, new Metadata());
      }
    }
  }

  private static void refuse(ServerCall<?, ?> call, ErrorCode code) {
    call.close(
        Status.fromCodeValue(code.status().value()).withDescription(code.text()), new Metadata());
  }

  /** Sets the state of the connection that has had a read served last, and heals the others. */
  void troubleLastReader(State trouble) {
    connections.clear();
    connections.put(lastReader.get(), trouble);
  }

  long count(Class<?> type) {
    return accepted.stream().filter(type::isInstance).count();
  }

  int port() {
    return server.getPort();
  }

  String url() {
    return "http://127.0.0.1:" + port();
  }

  @Override
  public void close() {
    server.shutdownNow();
    // Another thread closes the connections, and they are served until then.
    Await.until("the server has ended", server::isTerminated);
  }
}

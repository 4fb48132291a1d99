package io.metastore.app.extremes;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.TestServer;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.LeaseGrpc;
import io.metastore.app.grpc.stub.WatchGrpc;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * All overloads at one member at the same time. Each would take an eighth of the heap or more, and
 * stays while the next ones begin. Used by one thread.
 */
final class Overload {
  private static final int CHANNELS = 20;
  private static final int CALLS_EACH = 80;
  private static final int CONNECTIONS = 3000;
  private static final int BODIES = 25;
  private static final int BODY_BYTES = 900_000;
  private static final ByteString KEY = ByteString.copyFromUtf8("/overload");
  private static final ByteString LONG_KEY = ByteString.copyFrom(new byte[400_000]);
  private static final String HTTP_2 = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";
  private static final Metadata.Key<String> PADDING =
      Metadata.Key.of("padding", Metadata.ASCII_STRING_MARSHALLER);

  private final Cluster cluster;
  private final Member member;
  private final Client root;
  private final PutRequest largest;
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final List<Socket> sockets = new ArrayList<>();

  Overload(Cluster cluster, Member member) {
    this.cluster = cluster;
    this.member = member;
    this.root = cluster.root(member);
    ByteString value = Padding.expand(Padding.of("v", member.flags().payloadBytesMax()));
    this.largest = PutRequest.newBuilder().setKey(KEY).setValue(value).build();
  }

  /** Checks that the member serves under the overloads, and frees their memory afterwards. */
  void run() throws Exception {
    try {
      root.call(KVGrpc.getPutMethod(), largest);
      // All clients connect first, because there will be no memory for that later.
      List<ManagedChannel> callers = connect(CHANNELS);
      List<ManagedChannel> readers = connect(CHANNELS / 2);
      List<ManagedChannel> writers = connect(CHANNELS / 2);
      ManagedChannel deaf = connect(1).getFirst();
      for (int i = 0; i < CALLS_EACH; i++) {
        start(deaf, WatchGrpc.getWatchMethod()).call.sendMessage(watch(KEY));
      }
      fillWatches(connect(1).getFirst());
      sendPartialBodies();
      fillConnections();
      fillCalls(callers);
      assertSmallRequestsPass();
      for (ManagedChannel reader : readers) {
        RangeRequest get = RangeRequest.newBuilder().setKey(KEY).build();
        start(reader, KVGrpc.getRangeMethod()).send(get);
        start(reader, KVGrpc.getRangeMethod()).send(get);
      }
      writeTogether(writers);
      root.call(KVGrpc.getPutMethod(), largest);
      await("the member is healthy", () -> get("/health").contains("\"health\":\"true\""));
    } finally {
      channels.forEach(ManagedChannel::shutdownNow);
      for (Socket socket : sockets) {
        socket.close();
      }
    }
    for (String pool : List.of("common_heap", "common_network", "spare_calls")) {
      String line = "metastore_backlog_bytes{name=\"" + pool + "\"} 0";
      await(line, () -> get("/metrics").contains(line));
    }
  }

  private List<ManagedChannel> connect(int count) throws Exception {
    List<ManagedChannel> added = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      added.add(Connection.to(member.port(), true).build());
    }
    channels.addAll(added);
    Tasks.map(added, own -> new Client(cluster, member, own, Users.ROOT, false).smallPut());
    return added;
  }

  private void fillWatches(ManagedChannel channel) throws Exception {
    Started<WatchRequest, WatchResponse> stream = start(channel, WatchGrpc.getWatchMethod());
    WatchResponse response;
    do {
      stream.call.sendMessage(watch(LONG_KEY));
      stream.call.request(1);
      response = stream.responses.poll(Connection.DEADLINE.toSeconds(), TimeUnit.SECONDS);
      if (response == null) {
        throw new AssertionError("a watch is not created: " + stream.end);
      }
    } while (!response.getCanceled());
    assertEquals(ErrorCode.REQUEST_TOO_MANY_REQUESTS.text(), response.getCancelReason());
  }

  private static WatchRequest watch(ByteString key) {
    return WatchRequest.newBuilder()
        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key))
        .build();
  }

  private void sendPartialBodies() throws IOException {
    String head = "PUT /kv/a HTTP/1.1\r\nhost: localhost\r\ncontent-length: 1000000\r\n\r\n";
    for (int i = 0; i < BODIES; i++) {
      open(head + "a".repeat(BODY_BYTES));
    }
  }

  private void fillConnections() throws Exception {
    for (int i = 0; i < CONNECTIONS; i++) {
      open(HTTP_2);
    }
    await("connections are refused", member::refusesConnections);
  }

  private void open(String first) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), member.port());
    sockets.add(socket);
    try {
      socket.getOutputStream().write(first.getBytes(US_ASCII));
    } catch (IOException refused) {
      socket.close();
    }
  }

  /** Opens calls with long headers, and then some without, which take the rest. */
  private void fillCalls(List<ManagedChannel> callers) throws Exception {
    List<CompletableFuture<Status>> ends = new ArrayList<>();
    for (ManagedChannel caller : callers) {
      for (int i = 0; i < CALLS_EACH; i++) {
        Metadata headers = new Metadata();
        headers.put(PADDING, "a".repeat(i < CALLS_EACH - 4 ? 16_000 : 1));
        Started<?, ?> started = new Started<>(caller, WatchGrpc.getWatchMethod(), headers);
        if (i == CALLS_EACH - 1) {
          ends.add(started.end);
        }
      }
    }
    await("calls are refused", () -> ends.stream().anyMatch(CompletableFuture::isDone));
  }

  private void assertSmallRequestsPass() throws Exception {
    ErrorCode overload = ErrorCode.REQUEST_TOO_MANY_REQUESTS;
    assertFalse(
        root.failsWith(KVGrpc.getPutMethod(), Requests.put(Client.SMALL_PUT), overload),
        "a small put is refused");
    LeaseKeepAliveRequest renewal = LeaseKeepAliveRequest.newBuilder().setID(1).build();
    assertFalse(
        root.failsWith(LeaseGrpc.getLeaseKeepAliveMethod(), renewal, overload),
        "a renewal is refused");
  }

  /** Sends the largest put on each channel, and waits until each is executed or refused. */
  private void writeTogether(List<ManagedChannel> writers) throws Exception {
    List<CompletableFuture<Status>> ends = new ArrayList<>();
    for (ManagedChannel writer : writers) {
      Started<PutRequest, ?> put = start(writer, KVGrpc.getPutMethod());
      put.call.request(1);
      put.send(largest);
      ends.add(put.end);
    }
    await("the writes end", () -> ends.stream().allMatch(CompletableFuture::isDone));
  }

  /** Returns a response; empty if the member closes or resets the connection for lack of memory. */
  private String get(String path) {
    try {
      return TestServer.raw(
          member.port(), "GET " + path + " HTTP/1.1\r\nhost: x\r\nconnection: close\r\n\r\n");
    } catch (IOException refused) {
      return "";
    }
  }

  private void await(String what, BooleanSupplier condition) throws InterruptedException {
    Await.until(what, () -> !member.isAlive() || condition.getAsBoolean());
    cluster.checkAlive();
  }

  private <Q, R> Started<Q, R> start(ManagedChannel channel, MethodDescriptor<Q, R> method)
      throws InterruptedException {
    return new Started<>(
        channel, method, Connection.headers(cluster.users().token(member, Users.ROOT)));
  }

  /** Call that reads only the responses that its caller requests. */
  private static final class Started<Q, R> extends ClientCall.Listener<R> {
    final ClientCall<Q, R> call;
    final BlockingQueue<R> responses = new LinkedBlockingQueue<>();
    final CompletableFuture<Status> end = new CompletableFuture<>();

    Started(ManagedChannel channel, MethodDescriptor<Q, R> method, Metadata headers) {
      call = channel.newCall(method, CallOptions.DEFAULT);
      call.start(this, headers);
    }

    void send(Q request) {
      call.sendMessage(request);
      call.halfClose();
    }

    @Override
    public void onMessage(R response) {
      responses.add(response);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      end.complete(status);
    }
  }
}

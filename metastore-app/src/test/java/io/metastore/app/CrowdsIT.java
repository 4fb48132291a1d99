package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.grpc.stub.AuthGrpc;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.LeaseGrpc;
import io.metastore.app.grpc.stub.WatchGrpc;
import io.metastore.core.message.AuthenticateRequest;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Many clients ask for large values at one moment, together for more than their member's memory.
 */
@Tag("loads")
final class CrowdsIT {
  private static final int CLIENTS = 200;
  private static final ByteString VALUE = ByteString.copyFromUtf8("abcd".repeat(1 << 18));

  private static ServerProcess server;

  private final ManagedChannel channel = connect();
  private final KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);

  private static ManagedChannel connect() {
    return NettyChannelBuilder.forAddress("127.0.0.1", server.clientPort())
        .usePlaintext()
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .build();
  }

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    server = ServerProcess.start(folder, "--memory-limit=384MiB", "--max-txn-ops=1000000");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @AfterEach
  void nothingIsHeld() throws Exception {
    channel.shutdownNow();
    assertTrue(server.isAlive(), server.output() + server.errors());
    for (String name : List.of("list_records", "list_turns", "messages", "responses")) {
      String line = "metastore_backlog_bytes{name=\"" + name + "\"} 0";
      Await.until(line, () -> metrics().contains(line));
    }
  }

  private static String metrics() {
    try {
      return TestServer.http(server.clientPort(), "GET", "/metrics").body();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @FunctionalInterface
  private interface Client {
    ByteString value(int number) throws Exception;
  }

  private static void assertAllGetTheValue(Client client) throws Exception {
    CyclicBarrier together = new CyclicBarrier(CLIENTS);
    List<Future<Boolean>> results = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < CLIENTS; i++) {
        int number = i;
        results.add(
            threads.submit(
                () -> {
                  together.await();
                  return client.value(number).equals(VALUE);
                }));
      }
    }
    for (Future<Boolean> result : results) {
      assertTrue(result.get(), "a client got another value");
    }
  }

  private RangeRequest put(String name) {
    ByteString key = ByteString.copyFromUtf8(name);
    var _ = kv.put(PutRequest.newBuilder().setKey(key).setValue(VALUE).build());
    return RangeRequest.newBuilder().setKey(key).build();
  }

  @Test
  void getsWaitForTheirTurn() throws Exception {
    RangeRequest get = put("get");
    assertAllGetTheValue(client -> kv.range(get).getKvs(0).getValue());
  }

  @Test
  void refusedRequestsOfOneConnectionFreeTheirBuffers() throws Exception {
    ByteString key = VALUE.concat(VALUE.substring(0, 500_000));
    var _ = kv.put(PutRequest.newBuilder().setKey(key).build());
    RangeRequest get = RangeRequest.newBuilder().setKey(key).build();
    assertAllGetTheValue(
        client -> {
          for (int i = 0; i < 3; i++) {
            try {
              assertEquals(1, kv.range(get).getCount());
            } catch (StatusRuntimeException e) {
              assertEquals(
                  ErrorCode.REQUEST_TOO_MANY_REQUESTS, FailoverClient.code(e), e::toString);
            }
          }
          return VALUE;
        });
    assertFalse(server.errors().contains("Exception"), server.errors());
  }

  @Test
  void streamsWaitForRoom() throws Exception {
    RangeRequest get = put("stream");
    RangeRequest sorted = get.toBuilder().setSortTarget(RangeRequest.SortTarget.MOD).build();
    for (RangeRequest request : List.of(get, sorted)) {
      assertAllGetTheValue(
          client -> {
            List<ByteString> values = new ArrayList<>();
            kv.rangeStream(request)
                .forEachRemaining(
                    piece ->
                        piece
                            .getRangeResponse()
                            .getKvsList()
                            .forEach(record -> values.add(record.getValue())));
            return ByteString.copyFrom(values);
          });
    }
  }

  @Test
  void writesWithOneRecordInTheirReplyWaitForTheirTurn() throws Exception {
    List<RangeRequest> gets = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      gets.add(put("write" + i));
    }
    assertAllGetTheValue(
        client -> {
          TxnRequest.Builder txn = TxnRequest.newBuilder();
          txn.addSuccessBuilder().setRequestRange(gets.get(client));
          txn.addFailureBuilder().getRequestPutBuilder().setKey(gets.get(client).getKey());
          return kv.txn(txn.build()).getResponses(0).getResponseRange().getKvs(0).getValue();
        });
    assertAllGetTheValue(
        client -> {
          ByteString key = gets.get(client).getKey();
          return client % 2 == 0
              ? kv.put(PutRequest.newBuilder().setKey(key).setPrevKv(true).build())
                  .getPrevKv()
                  .getValue()
              : kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(key).setPrevKv(true).build())
                  .getPrevKvs(0)
                  .getValue();
        });
  }

  @Test
  void requestsOverHttpWaitForTheirTurn() throws Exception {
    String key = Base64.getEncoder().encodeToString(put("http").getKey().toByteArray());
    URI base = URI.create("http://" + server.endpoint());
    HttpRequest get = HttpRequest.newBuilder(base.resolve("/kv/http")).build();
    String body = "{\"key\":\"" + key + "\",\"ignore_value\":true,\"prev_kv\":true}";
    HttpRequest put =
        HttpRequest.newBuilder(base.resolve("/v3/kv/put"))
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      assertAllGetTheValue(
          client -> {
            if (client % 4 > 0) {
              return ByteString.copyFrom(
                  http.send(get, HttpResponse.BodyHandlers.ofByteArray()).body());
            }
            String json = http.send(put, HttpResponse.BodyHandlers.ofString()).body();
            String field = "\"value\":\"";
            return ByteString.copyFrom(
                Base64.getDecoder()
                    .decode(
                        json.substring(
                            json.indexOf(field) + field.length(), json.lastIndexOf("\"}}"))));
          });
    }
  }

  @Test
  void largeRequestsThatWaitAreRefusedAtALimit() throws Exception {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    txn.addSuccessBuilder().setRequestRange(put("large request"));
    txn.addAllFailure(Collections.nCopies(20_000, txn.getSuccess(0)));
    TxnRequest large = txn.build();
    assertAllGetTheValue(
        client -> {
          try {
            return kv.txn(large).getResponses(0).getResponseRange().getKvs(0).getValue();
          } catch (StatusRuntimeException e) {
            assertEquals(ErrorCode.REQUEST_TOO_MANY_REQUESTS, FailoverClient.code(e));
            return VALUE;
          }
        });
  }

  @Test
  void aTransactionHasAsManyOperationsAsFitIntoTheMemory() {
    ByteString key = ByteString.copyFromUtf8("k");
    var _ = kv.put(PutRequest.newBuilder().setKey(key).setValue(VALUE.substring(0, 200)).build());
    RequestOp get =
        RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)).build();
    TxnRequest most =
        TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(75_000, get)).build();
    assertEquals(
        75_000,
        kv.txn(most).getResponsesList().stream()
            .filter(op -> op.getResponseRange().getKvs(0).getValue().size() == 200)
            .count());
    TxnRequest more =
        TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(200_000, get)).build();
    assertEquals(
        ErrorCode.TOO_MANY_OPS,
        FailoverClient.code(assertThrows(StatusRuntimeException.class, () -> kv.txn(more))));
  }

  @Test
  void listsThatAreBuiltInMemoryHaveALimit() throws Exception {
    LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(channel);
    long id = leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(3600).build()).getID();
    for (int i = 0; i < 8; i++) {
      ByteString key = ByteString.copyFromUtf8("long/" + i).concat(VALUE);
      var _ = kv.put(PutRequest.newBuilder().setKey(key).setLease(id).build());
    }

    List<String> paths =
        List.of(
            "/leases/" + Long.toHexString(id) + "?keys",
            "/locks/long",
            "/tree/long/",
            "/search/long/?text=long",
            "/changes/long/",
            "/diff/long/?prefix&from=1",
            "/restore/long/?prefix&revision=1");
    List<String> refused = new ArrayList<>();
    for (String path : paths) {
      if (TestServer.http(server.clientPort(), "GET", path)
          .body()
          .contains(ErrorCode.REPLY_TOO_LARGE.text())) {
        refused.add(path);
      }
    }
    assertEquals(paths, refused);
  }

  @Test
  void pagesOfTheHistoryWaitForTheirTurn() throws Exception {
    for (int i = 0; i < 9; i++) {
      put("history");
    }
    Callable<Integer> page =
        () -> TestServer.http(server.clientPort(), "GET", "/history/history").status();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Integer> status : threads.invokeAll(Collections.nCopies(30, page))) {
        assertEquals(200, status.get());
      }
    }
  }

  @Test
  void namesOfLoginsAreNotKept() {
    for (int i = 0; i < CLIENTS; i++) {
      AuthenticateRequest login =
          AuthenticateRequest.newBuilder().setName(VALUE.toStringUtf8() + i).build();
      assertEquals(
          ErrorCode.AUTH_NOT_ENABLED,
          FailoverClient.code(
              assertThrows(
                  StatusRuntimeException.class,
                  () -> AuthGrpc.newBlockingStub(channel).authenticate(login))));
    }
  }

  @Test
  void streamsOfTheGatewayDoNotKeepTheirBodies() throws Exception {
    String body = "{\"create_request\":{\"key\":\"aw==\"}" + " ".repeat(VALUE.size()) + "}";
    HttpRequest watch =
        HttpRequest.newBuilder(URI.create("http://" + server.endpoint() + "/v3/watch"))
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    try {
      for (int i = 0; i < CLIENTS; i++) {
        assertEquals(200, http.send(watch, HttpResponse.BodyHandlers.ofInputStream()).statusCode());
      }
    } finally {
      http.shutdownNow();
    }
  }

  @Test
  void largeRequestsThatArriveOnStreamsAreRefusedAtALimit() throws Exception {
    WatchRequest.Builder create = WatchRequest.newBuilder();
    create
        .getCreateRequestBuilder()
        .setKey(VALUE.concat(VALUE.substring(1 << 19)))
        .setStartRevision(-1);
    WatchRequest request = create.build();
    assertAllGetTheValue(
        client -> {
          try {
            assertTrue(
                ClientCalls.blockingServerStreamingCall(
                        channel, WatchGrpc.getWatchMethod(), CallOptions.DEFAULT, request)
                    .next()
                    .getCreated());
          } catch (StatusRuntimeException e) {
            assertEquals(ErrorCode.REQUEST_TOO_MANY_REQUESTS, FailoverClient.code(e));
          }
          return VALUE;
        });
  }
}

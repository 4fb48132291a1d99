package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.port.Http2Client;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.TxnResponse;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of replies that are larger than the heap and the direct memory of their member. */
@Tag("loads")
final class LargeRepliesIT {
  private static final int HEAP_MIB = 128;
  private static final int KEYS = 150;
  private static final int VALUE_BYTES = 1_000_000;

  private static final int TURN_BYTES = 4 << 20;

  /** The turns take an eighth of the heap. */
  private static final int TURNS = (HEAP_MIB << 20) / 8 / TURN_BYTES;

  private static ServerProcess server;

  private final List<ManagedChannel> channels = new ArrayList<>();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel());

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    String options = ServerProcess.JAVA_OPTIONS + " -Xms64m -Xmx" + HEAP_MIB + "m";
    server = ServerProcess.start(folder, Map.of("METASTORE_JAVA_OPTS", options));
    fill("list/");
  }

  @AfterAll
  static void stop() throws Exception {
    try (ServerProcess ending = server) {
      ending.terminate();
      assertEquals(0, ending.exitCode());
      assertFalse(
          ending.log().stream().anyMatch(line -> line.contains(" ERROR ")), ending::toString);
    }
  }

  @AfterEach
  void nothingIsHeld() throws Exception {
    channels.forEach(ManagedChannel::shutdownNow);
    http.shutdownNow();
    Await.until("nothing is held", () -> backlog("list_turns") + backlog("list_records") == 0);
  }

  private static void fill(String prefix) {
    try (TestClient client = TestClient.of(server)) {
      for (int i = 0; i < KEYS; i++) {
        client.put(key(prefix, i), value(i));
      }
    }
  }

  private static String key(String prefix, int number) {
    return prefix + "%03d".formatted(number);
  }

  private static String value(int number) {
    return "%04d".formatted(number).repeat(VALUE_BYTES / 4);
  }

  private static RangeRequest.Builder range(String prefix) {
    return RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(prefix))
        .setRangeEnd(ByteString.copyFromUtf8(prefix + "~"));
  }

  private static RequestOp.Builder delete(String prefix) {
    RangeRequest.Builder keys = range(prefix);
    return RequestOp.newBuilder()
        .setRequestDeleteRange(
            DeleteRangeRequest.newBuilder()
                .setKey(keys.getKey())
                .setRangeEnd(keys.getRangeEnd())
                .setPrevKv(true));
  }

  private ManagedChannel channel() {
    return channel("test");
  }

  private ManagedChannel channel(String program) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", server.clientPort())
            .usePlaintext()
            .userAgent(program)
            .flowControlWindow(1 << 20)
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
    channels.add(channel);
    return channel;
  }

  private static long backlog(String name) {
    return metric("metastore_backlog_bytes", name);
  }

  private static long metric(String metric, String name) {
    String prefix = metric + "{name=\"" + name + "\"} ";
    String metrics;
    try {
      metrics = TestServer.http(server.clientPort(), "GET", "/metrics").body();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return metrics
        .lines()
        .filter(line -> line.startsWith(prefix))
        .map(line -> (long) Double.parseDouble(line.substring(prefix.length())))
        .findFirst()
        .orElseThrow();
  }

  private static void assertRecords(String prefix, int keys, List<KeyValue> kvs) {
    assertEquals(keys, kvs.size());
    for (int i = 0; i < keys; i++) {
      assertEquals(key(prefix, i), kvs.get(i).getKey().toStringUtf8());
      assertTrue(kvs.get(i).getValue().toStringUtf8().equals(value(i)), "value " + i);
    }
  }

  @Test
  void aRangeIsSentAlsoToAClientThatCompresses() {
    RangeResponse all = kv.withCompression("gzip").range(range("list/").build());
    assertRecords("list/", KEYS, all.getKvsList());
    assertEquals(KEYS, all.getCount());
  }

  @Test
  void aSortedStreamIsSent() {
    List<KeyValue> all = new ArrayList<>();
    kv.rangeStream(range("list/").setSortTarget(RangeRequest.SortTarget.MOD).build())
        .forEachRemaining(piece -> all.addAll(piece.getRangeResponse().getKvsList()));
    assertRecords("list/", KEYS, all);
  }

  @Test
  void moreListsThanTurnsAllSucceed() throws Exception {
    KVGrpc.KVFutureStub stub = KVGrpc.newFutureStub(channel());
    List<? extends Future<RangeResponse>> lists =
        IntStream.range(0, 2 * TURNS)
            .mapToObj(i -> stub.range(range("list/").setLimit(10).build()))
            .toList();
    for (Future<RangeResponse> list : lists) {
      RangeResponse page = list.get(1, TimeUnit.MINUTES);
      assertRecords("list/", 10, page.getKvsList());
      assertTrue(page.getMore());
      assertEquals(KEYS, page.getCount());
    }
  }

  @Test
  void stuckReadersHoldUpNoSmallRequestAndLoseTheirTurns() throws Exception {
    for (int i = 0; i < TURNS; i++) {
      ClientCall<RangeRequest, RangeResponse> call =
          channel("stuck-" + i).newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
      call.start(new ClientCall.Listener<>() {}, new Metadata());
      call.sendMessage(range("list/").setLimit(40).build());
      call.halfClose(); // and it requests no message
    }
    long limit = metric("metastore_backlog_limit_bytes", "list_turns");
    Await.until("all turns are taken", () -> backlog("list_turns") + TURN_BYTES > limit);
    assertRecords("list/", 1, kv.range(range("list/").setLimit(1).build()).getKvsList());
    assertRecords("list/", 20, kv.range(range("list/").setLimit(20).build()).getKvsList());
    server.awaitLine("did not read the response in time");
  }

  @Test
  void aStuckListEndsWithoutItsConnectionAndOnlyAReadMayBeRepeated() throws Exception {
    RangeRequest list = range("list/").setLimit(10).build();
    TxnRequest read =
        TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestRange(list)).build();
    TxnRequest write = read.toBuilder().addSuccess(delete("absent/")).build();
    try (Http2Client proxy = Http2Client.connect(server.clientPort())) {
      proxy.window(0);
      Http2Client.Call writing = call(proxy, "Txn", write);
      assertEquals(200, writing.status());
      Http2Client.Call reading = call(proxy, "Txn", read);
      assertEquals(200, reading.status());
      Http2Client.Call listing = call(proxy, "Range", list);
      assertEquals(200, listing.status());
      for (int i = 0; i < 2 * TURNS; i++) {
        call(proxy, "Range", list);
      }
      assertEquals("INTERNAL_ERROR", writing.awaitReset());
      assertEquals("CANCEL", listing.awaitReset());
      assertEquals("CANCEL", reading.awaitReset());
      assertEquals(200, proxy.get("/version").status());
    }
  }

  private static Http2Client.Call call(Http2Client client, String method, MessageLite request)
      throws IOException {
    byte[] body = request.toByteArray();
    byte[] message =
        ByteBuffer.allocate(5 + body.length).put((byte) 0).putInt(body.length).put(body).array();
    String[] grpc = {"content-type", "application/grpc", "te", "trailers"};
    return client.send("POST", "/etcdserverpb.KV/" + method, message, grpc);
  }

  @Test
  void aDeleteReturnsItsKeysOrIsRefusedBeforeItIsExecuted() {
    fill("gone/");
    TxnRequest.Builder aboveTheLimit = TxnRequest.newBuilder();
    for (long bytes = 0; bytes < Integer.MAX_VALUE; bytes += (long) KEYS * VALUE_BYTES) {
      aboveTheLimit.addSuccessBuilder().setRequestRange(range("list/"));
    }
    aboveTheLimit.addSuccess(delete("gone/"));
    Status status =
        assertThrows(StatusRuntimeException.class, () -> kv.txn(aboveTheLimit.build())).getStatus();
    assertEquals(Status.Code.RESOURCE_EXHAUSTED, status.getCode(), status::toString);

    TxnResponse first =
        kv.txn(
            TxnRequest.newBuilder()
                .addSuccess(delete("gone/00"))
                .addSuccess(RequestOp.newBuilder().setRequestRange(range("gone/").setLimit(5)))
                .build());
    assertRecords("gone/", 10, first.getResponses(0).getResponseDeleteRange().getPrevKvsList());
    assertEquals(KEYS - 10, first.getResponses(1).getResponseRange().getCount());
    assertEquals(
        KEYS - 10, kv.deleteRange(delete("gone/").getRequestDeleteRange()).getPrevKvsCount());
    assertEquals(0, kv.range(range("gone/").build()).getCount());
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  private static URI uri(String scheme, String path) {
    return URI.create(scheme + "://127.0.0.1:" + server.clientPort() + path);
  }

  private static String rangeJson(int limit) {
    return "{\"key\":\"%s\",\"range_end\":\"%s\",\"limit\":%d}"
        .formatted(base64("list/"), base64("list0"), limit);
  }

  /** Reads a whole document, and checks its members with the name "value". */
  private static void assertValues(int keys, boolean inBase64, JsonParser json) throws IOException {
    try (json) {
      int seen = 0;
      for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
        if (token == JsonToken.VALUE_STRING && "value".equals(json.currentName())) {
          String expected = inBase64 ? base64(value(seen)) : value(seen);
          assertTrue(expected.equals(json.getText()), "value " + seen);
          seen++;
        }
      }
      assertEquals(keys, seen);
    }
  }

  private HttpResponse<InputStream> send(HttpRequest.Builder request) throws Exception {
    HttpResponse<InputStream> response =
        http.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
    assertEquals(200, response.statusCode());
    return response;
  }

  @Test
  void theGatewaySendsARange() throws Exception {
    HttpResponse<InputStream> response =
        send(
            HttpRequest.newBuilder(uri("http", "/v3/kv/range"))
                .POST(HttpRequest.BodyPublishers.ofString(rangeJson(0))));
    assertValues(KEYS, true, new JsonFactory().createParser(response.body()));
  }

  @Test
  void aWebSocketGetsARangeAsOneMessage() throws Exception {
    CompletableFuture<String> message = new CompletableFuture<>();
    WebSocket.Listener listener =
        new WebSocket.Listener() {
          private final StringBuilder text = new StringBuilder();

          @Override
          public CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean last) {
            text.append(part);
            if (last) {
              message.complete(text.toString());
            }
            return WebSocket.Listener.super.onText(socket, part, last);
          }
        };
    WebSocket socket =
        http.newWebSocketBuilder().buildAsync(uri("ws", "/v3/kv/range"), listener).get();
    socket.sendText(rangeJson(5), true).get();
    assertValues(5, true, new JsonFactory().createParser(message.get(1, TimeUnit.MINUTES)));
  }

  @Test
  void aPageOfKeysHasItsLink() throws Exception {
    HttpResponse<InputStream> response =
        send(HttpRequest.newBuilder(uri("http", "/kv/list/?limit=" + (KEYS - 1))));
    assertValues(KEYS - 1, false, new JsonFactory().createParser(response.body()));
    String link = response.headers().firstValue("link").orElseThrow();
    assertTrue(link.contains("&after=" + key("list/", KEYS - 2) + ">"), link);
  }
}

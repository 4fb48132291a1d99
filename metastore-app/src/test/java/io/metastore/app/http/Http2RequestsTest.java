package io.metastore.app.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.port.Http2Client;
import io.metastore.app.port.Http2Client.Call;
import io.metastore.app.port.HttpPort;
import io.metastore.app.port.PortAddresses;
import io.metastore.support.TestThread;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests of the limits and guards of requests over HTTP/2, on a port for HTTP only. */
final class Http2RequestsTest {
  private static final int BODY_BYTES_MAX = 300_000;
  private static final int MEMORY_BYTES = 400_000;
  private static final Duration LONG = Duration.ofMinutes(5);

  private final Queue<String> events = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<HttpStream> stream = new CompletableFuture<>();
  private final CompletableFuture<HttpCall> kept = new CompletableFuture<>();
  private int number;
  private HttpPort port;
  private Http2Client client;

  @BeforeEach
  void open() throws Exception {
    open(LONG);
  }

  private void open(Duration arrivalMax) throws Exception {
    Router router =
        new Router(
            Map.of(
                "/length",
                exchange -> exchange.reply(HttpReply.text(200, "" + exchange.call().body().length)),
                "/large",
                exchange -> exchange.reply(HttpReply.text(200, "a".repeat(MEMORY_BYTES))),
                "/kept",
                exchange -> {
                  kept.complete(exchange.call());
                  exchange.reply(HttpReply.text(400, "refused"));
                },
                "/stream",
                this::beginStream));
    number = FreePorts.next();
    port =
        HttpPort.open(
            PortAddresses.plain(
                "test", new InetSocketAddress(InetAddress.getLoopbackAddress(), number)),
            new HttpConnections(
                new AccessRules(Set.of("x"), Set.of("https://good.example"), Set.of(), router),
                BODY_BYTES_MAX,
                MEMORY_BYTES,
                arrivalMax));
    client = Http2Client.connect(number);
  }

  private void beginStream(HttpExchange exchange) {
    exchange.listen(
        new HttpListener() {
          @Override
          public void ready() {
            events.add("ready");
          }

          @Override
          public void ended(boolean complete) {
            events.add(complete ? "complete" : "left");
          }
        });
    stream.complete(exchange.stream(200, HttpReply.TEXT));
  }

  @AfterEach
  void close() throws Exception {
    client.close();
    port.close(Duration.ZERO);
  }

  private void awaitEvents(String... expected) {
    Await.until("" + List.of(expected), () -> List.copyOf(events).equals(List.of(expected)));
  }

  /** The server has also handled all earlier frames of the connection when this returns. */
  private void assertServed() throws Exception {
    assertEquals("200 0\n", client.get("/length").text());
  }

  @Test
  void aBodyHasALimitWhetherItsLengthIsAnnouncedOrNot() throws Exception {
    assertEquals("200 300000\n", client.send("PUT", "/length", new byte[300_000]).text());
    String refusal = client.send("PUT", "/length", new byte[400_000]).text();
    assertTrue(refusal.matches("(?s)413 .*body is longer than 300000 bytes.*"), refusal);
    Call announced =
        client.begin("PUT", "/length", "content-length", "300001", "expect", "100-continue");
    assertEquals(refusal, announced.text());
    assertServed();
  }

  @Test
  void aClientThatAsksIsToldToSendItsBody() throws Exception {
    Call call = client.begin("PUT", "/length", "expect", "100-continue");
    assertEquals(100, call.status());
    assertEquals("200 3\n", call.write(new byte[3], true).text());
  }

  @Test
  void targetAndHeadersHaveTheLimitsOfHttp1() throws Exception {
    assertEquals(414, client.get("/" + "a".repeat(9_000)).status());
    assertEquals(431, client.get("/length", "x", "a".repeat(17_000)).status());
    assertEquals(200, client.get("/length", "x", "a".repeat(16_000)).status());
  }

  @Test
  void whatHttp1CannotExpressIsMalformed() throws Exception {
    for (String target : List.of("length", "/a b", "/a\r\nb")) {
      assertEquals(400, client.get(target).status(), target);
    }
    assertEquals(400, client.get("/length", "x", "a\r\ny: b").status());
    assertEquals(400, client.send("G T", "/length", new byte[0]).status());
    assertServed();
  }

  @Test
  void hostsAndOriginsAreChecked() throws Exception {
    assertEquals(421, client.get("/length", ":authority", "evil.example", "host", "x").status());
    Call good = client.get("/length", "origin", "https://good.example");
    assertEquals("https://good.example", good.headers().get("access-control-allow-origin"));
    byte[] form = new byte[1];
    assertEquals(403, client.send("PUT", "/length", form, "origin", "http://evil").status());
    assertEquals(200, client.send("PUT", "/length", form, "origin", "http://x").status());
  }

  @Test
  void smallBodiesOfOneConnectionCountTogether() throws Exception {
    List<Call> calls = new ArrayList<>();
    for (int i = 0; i < 9; i++) {
      Call call = client.begin("PUT", "/length", "content-length", "50000");
      calls.add(call.write(new byte[49_999], false));
    }
    assertEquals(429, calls.getLast().status());
    assertEquals("200 50000\n", calls.getFirst().write(new byte[1], true).text());
    for (Call call : calls) {
      call.cancel();
    }
    assertEquals("200 300000\n", client.send("PUT", "/length", new byte[300_000]).text());
  }

  @Test
  void openRequestsHaveALimitThatSparesOtherConnections() throws Exception {
    List<Call> calls = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      calls.add(client.begin("GET", "/stream"));
    }
    assertEquals(200, calls.get(90).write(new byte[0], true).status());
    assertEquals("REFUSED_STREAM", calls.getLast().awaitReset());
    try (Http2Client other = Http2Client.connect(number)) {
      assertEquals(200, other.get("/length").status());
    }
    calls.getFirst().cancel();
    assertServed();
  }

  @Test
  void shortHeadersCountWithTheirObjects() throws Exception {
    String[] headers =
        IntStream.range(0, 1500)
            .boxed()
            .flatMap(i -> Stream.of("h" + i, ""))
            .toArray(String[]::new);
    assertEquals(200, client.get("/stream", headers).status());
    assertEquals(0, client.get("/stream", headers).status(), "refused");
  }

  @Test
  void aClientThatLeavesResponsesUnreadMaySendNoMoreRequests() throws Exception {
    client.window(0);
    Call unread = client.get("/large");
    assertEquals("REFUSED_STREAM", client.get("/large").awaitReset());
    client.window(1 << 20);
    assertEquals(MEMORY_BYTES + 1, unread.readAllBytes().length);
    assertServed();
  }

  @Test
  void anUnreadResponseDoesNotKeepTheBodyOfItsRequest() throws Exception {
    client.window(0);
    assertEquals(400, client.send("PUT", "/kept", new byte[BODY_BYTES_MAX]).status());
    assertEquals(0, kept.get().body().length);
  }

  @Test
  void aStreamWaitsForASlowClient() throws Exception {
    client.window(0);
    Call call = client.get("/stream");
    stream.get().write(new byte[70_000]);
    assertEquals(200, client.get("/length").status());
    assertFalse(stream.get().isReady());
    client.window(1 << 20);
    awaitEvents("ready");
    stream.get().end();
    assertEquals(70_000, call.readAllBytes().length);
    awaitEvents("ready", "complete");
  }

  @Test
  void aBrokenResponseEndsOnlyItsStreamAndFreesItsMemory() throws Exception {
    client.window(0);
    Call call = client.get("/stream");
    stream.get().write(new byte[MEMORY_BYTES]);
    stream.get().abort();
    assertEquals("CANCEL", call.awaitReset());
    awaitEvents("left");
    assertEquals(200, client.get("/length").status());
  }

  @Test
  void theEndpointLearnsThatItsClientHasLeft() throws Exception {
    client.get("/stream").cancel();
    awaitEvents("left");
    assertEquals("200 ", client.send("HEAD", "/stream", new byte[0]).text());
    awaitEvents("left", "left");
    assertEquals(200, client.get("/stream").status());
    client.close();
    awaitEvents("left", "left", "left");
  }

  @Test
  void aRequestMustArriveInTimeAndAnIdleConnectionIsClosed() throws Exception {
    close();
    open(Duration.ofMillis(100));
    assertEquals("CANCEL", client.begin("PUT", "/length").awaitReset());
    client.awaitGoAway();
    client.awaitEnd();
    try (Http2Client silent = Http2Client.connect(number)) {
      silent.awaitEnd();
    }
  }

  @Test
  void aShutdownWaitsForRunningRequests() throws Exception {
    Call call = client.get("/stream");
    assertEquals(200, call.status());
    TestThread.start(() -> port.close(LONG));
    client.awaitGoAway();
    stream.get().write("last".getBytes(UTF_8));
    stream.get().end();
    assertEquals("200 last", call.text());
    client.awaitEnd();
  }
}

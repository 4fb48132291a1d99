package io.metastore.app.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.app.port.HttpPort;
import io.metastore.app.port.PortAddresses;
import io.metastore.testkit.network.FreePorts;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests of requests, responses and streams, without a network. */
final class HttpConnectionTest {
  private static final String HEAD = " HTTP/1.1\r\nhost: x\r\n";

  private final List<Boolean> ends = new ArrayList<>();
  private final List<String> calls = new ArrayList<>();
  private final HttpListener listener =
      new HttpListener() {
        @Override
        public void ready() {
          calls.add("ready");
        }

        @Override
        public void ended(boolean complete) {
          ends.add(complete);
        }
      };

  private static EmbeddedChannel connection(Endpoint endpoint) {
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.freezeTime();
    new HttpConnections(
            new Router(Map.of("/x", endpoint)), 100, Long.MAX_VALUE, Duration.ofSeconds(9))
        .configure(channel.pipeline());
    return channel;
  }

  private static void send(EmbeddedChannel channel, String text) {
    channel.writeInbound(Unpooled.copiedBuffer(text, StandardCharsets.ISO_8859_1));
    channel.runPendingTasks();
  }

  private static String received(EmbeddedChannel channel) {
    channel.runPendingTasks();
    StringBuilder text = new StringBuilder();
    for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
      text.append(part.toString(StandardCharsets.ISO_8859_1));
      part.release();
    }
    return text.toString();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void theEndpointGetsHeadersBodyAndToken() {
    EmbeddedChannel channel =
        connection(
            exchange -> {
              HttpCall call = exchange.call();
              calls.add(call.method() + call.rawPath() + call.all("a") + call.header("X-Y"));
              calls.add(
                  call.header("authorization") + new String(call.body(), StandardCharsets.UTF_8));
              exchange.addHeader("z", "1");
              exchange.reply(HttpReply.text(200, "done"));
            });
    send(channel, "PUT /x?a=%20" + HEAD + "x-y: 5\r\nauthorization: Bearer t\r\n");
    send(channel, "content-length: 4\r\n\r\nbo");
    assertEquals("", received(channel));
    send(channel, "dy");
    assertEquals(List.of("PUT/x[ ]5", "Bearer tbody"), calls);
    String response = received(channel);
    assertTrue(response.startsWith("HTTP/1.1 200 OK\r\ncontent-length: 5\r\ndate: "), response);
    assertTrue(response.endsWith("nosniff\r\nz: 1\r\n\r\ndone\n"), response);
    assertTrue(channel.isOpen());
  }

  @Test
  void aBodyThatIsTooLongIsRefusedBeforeItArrives() {
    EmbeddedChannel channel = connection(exchange -> calls.add("served"));
    send(channel, "PUT /x" + HEAD + "content-length: 101\r\nexpect: 100-continue\r\n\r\n");
    String response = received(channel);
    assertTrue(response.startsWith("HTTP/1.1 413 "), response);
    assertTrue(response.contains("\"detail\":\"body is longer than 100 bytes\""), response);
    assertFalse(channel.isOpen());
    assertEquals(List.of(), calls);
  }

  @Test
  void aLegalBodyWithoutMemoryIsRefusedAsOneToRepeat() {
    EmbeddedChannel channel = new EmbeddedChannel();
    new HttpConnections(new Router(Map.of()), 1_000_000, 100_000, Duration.ofSeconds(9))
        .configure(channel.pipeline());
    send(channel, "PUT /x" + HEAD + "content-length: 200000\r\n\r\n" + "a".repeat(150_000));
    String response = received(channel);
    assertTrue(response.startsWith("HTTP/1.1 429 "), response);
  }

  @Test
  void partsAreChunksAndTheConnectionContinues() {
    List<HttpStream> streams = new ArrayList<>();
    EmbeddedChannel channel =
        connection(
            exchange -> {
              exchange.listen(listener);
              streams.add(exchange.stream(200, HttpReply.JSON));
            });
    send(channel, "GET /x" + HEAD + "\r\nGET /nope" + HEAD + "\r\n");
    assertTrue(received(channel).contains("transfer-encoding: chunked"));
    streams.getFirst().write(bytes("one\n"));
    assertEquals("4\r\none\n\r\n", received(channel));
    assertEquals(List.of(), ends);
    streams.getFirst().end();
    String rest = received(channel);
    assertTrue(rest.startsWith("0\r\n\r\nHTTP/1.1 404"), rest);
    assertEquals(List.of(true), ends);
  }

  @Test
  void toAnOldClientTheEndOfTheConnectionIsTheEndOfTheStream() {
    EmbeddedChannel channel =
        connection(
            exchange -> {
              HttpStream stream = exchange.stream(200, HttpReply.JSON);
              stream.write(bytes("one"));
              stream.end();
            });
    send(channel, "GET /x HTTP/1.0\r\nconnection: keep-alive\r\n\r\n");
    String response = received(channel);
    assertTrue(response.endsWith("\r\n\r\none"), response);
    assertFalse(response.contains("chunked"), response);
    assertFalse(channel.isOpen());
  }

  @Test
  void aSlowClientIsToldOf() {
    List<HttpStream> streams = new ArrayList<>();
    EmbeddedChannel channel =
        connection(
            exchange -> {
              exchange.listen(listener);
              streams.add(exchange.stream(200, HttpReply.JSON));
            });
    send(channel, "GET /x" + HEAD + "\r\n");
    HttpStream stream = streams.getFirst();
    assertTrue(stream.isReady());
    stream.write(new byte[70_000]);
    assertFalse(stream.isReady());
    assertEquals(List.of(), calls);
    received(channel);
    assertTrue(stream.isReady());
    assertEquals(List.of("ready"), calls);
  }

  @Test
  void whenTheClientLeavesTheListenerHearsOfItAndPartsAreDropped() {
    List<HttpStream> streams = new ArrayList<>();
    EmbeddedChannel channel =
        connection(
            exchange -> {
              exchange.listen(listener);
              streams.add(exchange.stream(200, HttpReply.JSON));
            });
    send(channel, "GET /x" + HEAD + "\r\n");
    received(channel);
    var _ = channel.close();
    channel.runPendingTasks();
    assertEquals(List.of(false), ends);
    streams.getFirst().write(bytes("one"));
    streams.getFirst().end();
    assertEquals("", received(channel));
    assertEquals(List.of(false), ends);
  }

  @Test
  void requestsThatWaitTogetherShareAScrape() {
    List<Runnable> scrapes = new ArrayList<>();
    Endpoint metrics =
        new InfoEndpoints(new PrometheusRegistry(), scrapes::add)
            .metrics()
            .values()
            .iterator()
            .next();
    List<EmbeddedChannel> clients = List.of(connection(metrics), connection(metrics));
    for (int round = 0; round < 2; round++) {
      clients.forEach(client -> send(client, "GET /x" + HEAD + "\r\n"));
      assertEquals(1, scrapes.size());
      scrapes.removeFirst().run();
      clients.forEach(client -> assertTrue(received(client).startsWith("HTTP/1.1 200 ")));
    }
  }

  @Test
  void anExceptionIsStatus500() {
    EmbeddedChannel channel =
        connection(
            exchange -> {
              throw new IllegalStateException("expected by a test");
            });
    send(channel, "GET /x" + HEAD + "\r\n");
    assertTrue(received(channel).startsWith("HTTP/1.1 500 "));
    channel =
        connection(exchange -> exchange.reply(CompletableFuture.failedFuture(new Error("e"))));
    send(channel, "GET /x" + HEAD + "\r\n");
    assertTrue(received(channel).startsWith("HTTP/1.1 500 "));
  }

  @Test
  void aRequestThatDoesNotArriveInTimeEndsTheConnection() {
    EmbeddedChannel channel = connection(exchange -> exchange.reply(HttpReply.empty(200)));
    send(channel, "GET /x" + HEAD);
    channel.advanceTimeBy(8, TimeUnit.SECONDS);
    channel.runScheduledPendingTasks();
    assertTrue(channel.isOpen());
    channel.advanceTimeBy(2, TimeUnit.SECONDS);
    channel.runScheduledPendingTasks();
    assertFalse(channel.isOpen());
  }

  @Test
  void thePathOfAllPathsBelowItEndsInASlash() {
    Router router =
        new Router(
            Map.of(
                "/a/", exchange -> calls.add("a"),
                "/a/b/", exchange -> calls.add("b"),
                "/a/b", exchange -> calls.add("exact")));
    for (String path : List.of("/a/", "/a/x", "/a/b", "/a/b/", "/a/b/c/d")) {
      EmbeddedChannel channel = new EmbeddedChannel();
      new HttpConnections(router, 100, MemoryBudget.ofHeap(), UnreadResponses.unlimited())
          .configure(channel.pipeline());
      send(channel, "GET " + path + HEAD + "\r\n");
    }
    assertEquals(List.of("a", "a", "exact", "b", "b"), calls);
  }

  @Test
  void aBrokenResponseWithoutChunksEndsWithAReset() throws Exception {
    InetSocketAddress address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next());
    HttpPort port =
        HttpPort.open(
            PortAddresses.plain("test", address),
            new HttpConnections(exchange -> exchange.stream(200, HttpReply.TEXT).abort()));
    try (Socket client = new Socket(address.getAddress(), address.getPort())) {
      client.setSoTimeout(60_000);
      client.getOutputStream().write(bytes("GET /x HTTP/1.0\r\n\r\n"));
      assertThrows(SocketException.class, client.getInputStream()::readAllBytes);
    } finally {
      port.close(Duration.ZERO);
    }
  }
}

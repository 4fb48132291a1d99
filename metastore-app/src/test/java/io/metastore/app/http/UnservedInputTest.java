package io.metastore.app.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of the memory for requests and messages that no endpoint has taken yet. */
final class UnservedInputTest {
  private static final int SIZE = 200_000;
  private static final int READ_BYTES = 16_000;
  private static final String PUT =
      "PUT / HTTP/1.1\r\ncontent-length: " + SIZE + "\r\n\r\n" + "a".repeat(SIZE);
  private static final String UPGRADE =
      """
      GET / HTTP/1.1\r
      connection: upgrade\r
      upgrade: websocket\r
      sec-websocket-version: 13\r
      sec-websocket-key: a2V5\r
      \r
      """;
  private static final int TEXT = 0x01;
  private static final int PING = 0x09;
  private static final int FINAL = 0x80;

  private final List<HttpExchange> exchanges = new ArrayList<>();
  private final List<Integer> messages = new ArrayList<>();
  private HttpConnections connections =
      new HttpConnections(this::serve, 2 * SIZE, SIZE * 3 / 2, Duration.ofSeconds(60));

  private void serve(HttpExchange exchange) {
    exchanges.add(exchange);
    if (exchange.asksForWebSocket()) {
      exchange.webSocket("any", 2 * SIZE);
    }
    exchange.listen(
        new HttpListener() {
          @Override
          public void message(Body message) {
            messages.add(message.bytes().length);
            message.close();
          }
        });
  }

  /** Client whose bytes arrive only when the server reads, as they do from a socket. */
  private final class Client extends ChannelOutboundHandlerAdapter {
    final EmbeddedChannel channel = new EmbeddedChannel();
    final ByteBuf unread = Unpooled.buffer();
    boolean receives = true;
    boolean closes = true;
    private boolean asked;

    Client(String first) {
      channel.freezeTime();
      connections.configure(channel.pipeline().addLast(this));
      send(first);
    }

    @Override
    public void read(ChannelHandlerContext ctx) {
      asked = true;
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
      if (receives) {
        ctx.flush();
      }
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
      if (closes) {
        var _ = ctx.close(promise);
      }
    }

    Client send(String bytes) {
      unread.writeCharSequence(bytes, ISO_8859_1);
      channel.runPendingTasks();
      while (asked && unread.isReadable() && channel.isOpen()) {
        asked = false;
        channel.writeInbound(unread.readBytes(Math.min(READ_BYTES, unread.readableBytes())));
      }
      return this;
    }

    String received() {
      receives = true;
      channel.flush();
      channel.runPendingTasks();
      StringBuilder text = new StringBuilder();
      for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
        text.append(part.toString(ISO_8859_1));
        part.release();
      }
      return text.toString();
    }
  }

  /** Returns a frame with a mask of zeros, and a size below 126 or above 65 535. */
  private static String frame(int type, int size) {
    ByteBuf head = Unpooled.buffer().writeByte(type);
    if (size < 126) {
      head.writeByte(0x80 | size);
    } else {
      head.writeByte(0xff).writeLong(size);
    }
    return head.writeInt(0).toString(ISO_8859_1) + "a".repeat(size);
  }

  private static String fragments() {
    return frame(TEXT, 100) + frame(0, 100).repeat(SIZE / 100 - 2) + frame(FINAL, 100);
  }

  @Test
  void pipelinedRequestsWaitInTheSocket() {
    connections = new HttpConnections(this::serve, SIZE, 3 * SIZE, Duration.ofSeconds(60));
    Client client = new Client(PUT.repeat(10));
    assertTrue(client.unread.readableBytes() > 7 * SIZE);
    for (int i = 0; i < 10; i++) {
      assertEquals(SIZE, exchanges.get(i).call().body().length);
      exchanges.get(i).reply(HttpReply.empty(200));
      assertTrue(client.send("").received().startsWith("HTTP/1.1 200 "));
    }
  }

  @Test
  void anEarlyRequestCountsUntilItsClientLeaves() {
    Client first = new Client("GET / HTTP/1.1\r\n\r\n" + PUT);
    assertTrue(new Client(PUT).received().startsWith("HTTP/1.1 429 "));
    first.channel.finishAndReleaseAll();
    assertEquals("", new Client(PUT).received());
    assertEquals(2, exchanges.size());
  }

  @Test
  void aBodyCountsUntilItsEndpointHasClosedIt() {
    new Client(PUT);
    Body kept = exchanges.getFirst().call().takeBody();
    exchanges.getFirst().reply(HttpReply.empty(200));
    assertTrue(new Client(PUT).received().startsWith("HTTP/1.1 429 "));
    kept.close();
    assertEquals("", new Client(PUT).received());
  }

  @Test
  void partsOfABodyDoNotKeepTheBuffersThatTheyWereReadInto() {
    String chunked = "PUT / HTTP/1.1\r\ntransfer-encoding: chunked\r\n\r\n";
    ByteBuf read = Unpooled.copiedBuffer("1\r\na\r\n", ISO_8859_1);
    new Client(chunked).channel.writeInbound(read);
    assertEquals(0, read.refCnt());
    read = Unpooled.copiedBuffer(frame(TEXT, 1), ISO_8859_1);
    new Client(UPGRADE).channel.writeInbound(read);
    assertEquals(0, read.refCnt());
  }

  @Test
  void fragmentedMessagesWaitInTheSocket() {
    Client client = new Client(UPGRADE).send(fragments().repeat(10));
    assertTrue(client.unread.readableBytes() > 8 * SIZE);
    for (int i = 0; i < 10; i++) {
      exchanges.getFirst().requestMessage();
      client.send("");
    }
    assertEquals(Collections.nCopies(10, SIZE), messages);
  }

  @ParameterizedTest
  @ValueSource(strings = {"partial", "fragment", "early"})
  void aMessageCountsUntilItsClientLeaves(String kind) {
    String bytes =
        switch (kind) {
          case "partial" -> frame(FINAL | TEXT, SIZE).substring(0, SIZE);
          case "fragment" -> frame(TEXT, SIZE) + frame(FINAL | PING, 0);
          default -> fragments();
        };
    Client first = new Client(UPGRADE).send(bytes);
    Client second = new Client(UPGRADE).send(bytes);
    assertTrue(first.channel.isOpen());
    assertFalse(second.channel.isOpen());
    assertTrue(second.received().contains("Try Again Later"));
    first.channel.finishAndReleaseAll();
    assertTrue(new Client(UPGRADE).send(bytes).channel.isOpen());
  }

  /** TLS closes a connection only after its last record has left. */
  @Test
  void aListenerGetsNoMessageAfterItsEnd() {
    Client late = new Client(UPGRADE);
    exchanges.getFirst().requestMessage();
    late.closes = false;
    exchanges.getFirst().abort();
    late.send(frame(FINAL | TEXT, SIZE));
    assertEquals(List.of(), messages, "an ended listener would never close it");
    late.closes = true;
    late.channel.finishAndReleaseAll();
    assertEquals("", new Client(PUT).received());
  }

  @Test
  void oneMessageAtATimeMayExceedTheLimit() {
    for (int i = 0; i < 2; i++) {
      assertTrue(new Client(UPGRADE).send(frame(FINAL | TEXT, 2 * SIZE)).channel.isOpen());
      exchanges.get(i).requestMessage();
    }
    assertEquals(List.of(2 * SIZE, 2 * SIZE), messages);
  }

  @Test
  void aClientThatReceivesNothingGetsPongsForItsFirstAndLastPing() {
    Client client = new Client(UPGRADE);
    client.received();
    client.receives = false;
    client.send(frame(FINAL | PING, 1).repeat(10) + frame(FINAL | PING, 2));
    assertEquals("\212\1a\212\2aa", client.received());
  }
}

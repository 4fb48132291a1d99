package io.metastore.app.port;

import static io.metastore.app.port.Http2Bytes.frame;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.http.HttpConnections;
import io.metastore.app.http.HttpReply;
import io.metastore.app.http.Outlet;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two calls on one connection. The first has a response that exceeds its window. */
final class OutletTest {
  private final List<Outlet> outlets = new ArrayList<>();
  private final List<Http2Error> resets = new ArrayList<>();
  private final ByteBuf response = Unpooled.wrappedBuffer(new byte[1 << 20]);
  private boolean socketIsFull;
  private final Http2ConnectionHandler grpc =
      new Http2ConnectionHandlerBuilder()
          .frameListener(new Calls())
          .gracefulShutdownTimeoutMillis(0)
          .build();
  private final EmbeddedChannel channel =
      new EmbeddedChannel(grpc) {
        @Override
        protected void doWrite(ChannelOutboundBuffer unsent) throws Exception {
          if (!socketIsFull) {
            super.doWrite(unsent);
          }
        }
      };
  private final Supplier<Outlet> starting =
      new HttpConnections(exchange -> exchange.reply(HttpReply.empty(200)))
          .configure(channel, grpc, true, () -> {});

  private final class Calls extends Http2FrameAdapter {
    @Override
    public void onHeadersRead(
        ChannelHandlerContext ctx,
        int stream,
        Http2Headers headers,
        int dependency,
        short weight,
        boolean exclusive,
        int padding,
        boolean last) {
      outlets.add(starting.get());
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext ctx, int stream, long code) {
      resets.add(Http2Error.valueOf(code));
    }
  }

  @BeforeEach
  void start() {
    send(Http2Bytes.preface());
    allow(0, 1 << 30);
    send(frame(Http2Bytes.HEADERS, Http2Bytes.END_HEADERS, 1, Http2Bytes.headers("/a/b")));
    send(frame(Http2Bytes.HEADERS, Http2Bytes.END_HEADERS, 3, Http2Bytes.headers("/a/b")));
    ChannelHandlerContext ctx = channel.pipeline().context(grpc);
    var _ = grpc.encoder().writeData(ctx, 1, response, 0, false, ctx.newPromise());
    channel.flush();
  }

  @AfterEach
  void close() {
    channel.finishAndReleaseAll();
  }

  private void send(byte[] frames) {
    channel.writeInbound(Unpooled.wrappedBuffer(frames));
  }

  private void allow(int stream, int bytes) {
    send(frame(Http2Bytes.WINDOW_UPDATE, 0, stream, Http2Bytes.number(bytes)));
  }

  private boolean isStuckWhile(Runnable client) {
    boolean stuck = false;
    for (int look = 0; look < 5; look++) {
      client.run();
      stuck = outlets.getFirst().isStuck();
      channel.runPendingTasks();
    }
    return stuck;
  }

  private void abortFreesTheResponse() {
    outlets.getFirst().abort(false);
    channel.runPendingTasks();
    channel.releaseOutbound();
    assertEquals(0, response.refCnt());
  }

  @Test
  void aStuckStreamEndsAlone() {
    assertFalse(isStuckWhile(() -> allow(1, 1)));
    assertTrue(isStuckWhile(() -> allow(0, 1)), "only other clients of a proxy read");
    abortFreesTheResponse();
    assertEquals(List.of(Http2Error.INTERNAL_ERROR), resets);
    assertTrue(channel.isOpen());
    assertNotNull(grpc.connection().stream(3));
  }

  @Test
  void aConnectionEndsIfItsSocketTakesNoByte() {
    socketIsFull = true;
    allow(1, 1 << 20);
    assertFalse(isStuckWhile(() -> channel.unsafe().outboundBuffer().removeBytes(1)));
    assertTrue(isStuckWhile(() -> {}));
    abortFreesTheResponse();
    assertFalse(channel.isOpen());
  }
}

package io.metastore.app.port;

import static io.metastore.app.port.Http2Bytes.END_HEADERS;
import static io.metastore.app.port.Http2Bytes.END_STREAM;
import static io.metastore.app.port.Http2Bytes.HEADERS;
import static io.metastore.app.port.Http2Bytes.frame;
import static io.metastore.app.port.Http2Bytes.header;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.metastore.app.http.HttpConnections;
import io.metastore.app.http.HttpReply;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that HTTP costs gRPC nothing on a connection that they share. gRPC ignores all frames. */
final class SharedConnectionTest {
  private final Http2ConnectionHandler grpc =
      new Http2ConnectionHandlerBuilder().frameListener(new Http2FrameAdapter()).build();
  private final EmbeddedChannel channel = new EmbeddedChannel(grpc);

  @BeforeEach
  void connect() {
    channel.freezeTime();
    new HttpConnections(exchange -> exchange.reply(HttpReply.empty(200)))
        .configure(channel, grpc, true, () -> {});
    send(Http2Bytes.preface());
  }

  @AfterEach
  void close() {
    channel.finishAndReleaseAll();
  }

  private void send(byte[] frames) {
    channel.writeInbound(Unpooled.wrappedBuffer(frames));
    channel.runPendingTasks();
  }

  private void pass(int seconds) {
    channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
    channel.runPendingTasks();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anIdleConnectionIsClosedOnlyIfItHasServedNothingButHttp(boolean hadCall) {
    pass(3600);
    if (hadCall) {
      send(frame(HEADERS, END_HEADERS, 1, Http2Bytes.headers("/a/b")));
    }
    byte[] get =
        Http2Bytes.join(header(":method", "GET"), header(":scheme", "http"), header(":path", "/"));
    send(frame(HEADERS, END_HEADERS | END_STREAM, 3, get));
    pass(59);
    assertFalse(grpc.connection().goAwaySent());
    pass(2);
    assertEquals(!hadCall, grpc.connection().goAwaySent());
  }

  @Test
  void passingACallOnAllocatesNothing() throws Exception {
    int calls = 100_000;
    Http2Headers headers =
        new DefaultHttp2Headers()
            .add(AsciiString.of("content-type"), AsciiString.of("application/grpc"));
    Http2FrameListener listener = grpc.decoder().frameListener();
    ChannelHandlerContext ctx = channel.pipeline().context(grpc);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int stream = 1; stream < 2 * calls; stream += 2) {
      listener.onHeadersRead(ctx, stream, headers, 0, (short) 16, false, 0, false);
      listener.onDataRead(ctx, stream, Unpooled.EMPTY_BUFFER, 0, true);
    }
    long bytes = threads.getCurrentThreadAllocatedBytes() - before;
    assertTrue(bytes < calls, () -> bytes + " bytes for " + calls + " calls");
  }
}

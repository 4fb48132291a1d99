package io.metastore.app.port;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.ByteArrayOutputStream;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests of the allocator under Netty's own writer and collector of frames. */
final class SmallHeapBuffersTest {
  private final UnpooledByteBufAllocator pool = new UnpooledByteBufAllocator(true);
  private final SmallHeapBuffers buffers = new SmallHeapBuffers(pool);

  @AfterEach
  void thePoolHasAllItsBuffersBack() {
    assertEquals(0, pool.metric().usedDirectMemory());
  }

  private static EmbeddedChannel withReply(ByteBufAllocator allocator, String text, byte[] data) {
    EmbeddedChannel channel = new EmbeddedChannel(new WriteCoalescer(), new DataFrameCopier());
    channel.config().setAllocator(allocator);
    ChannelHandlerContext ctx = channel.pipeline().lastContext();
    Http2Headers headers = new DefaultHttp2Headers().status("200").add("grpc-message", text);
    ByteBuf message = allocator.buffer(data.length, data.length).writeBytes(data);
    try (DefaultHttp2FrameWriter writer = new DefaultHttp2FrameWriter()) {
      assertFalse(writer.writeHeaders(ctx, 1, headers, 0, false, ctx.newPromise()).isDone());
      assertFalse(writer.writeData(ctx, 1, message, 0, true, ctx.newPromise()).isDone());
    }
    return channel;
  }

  private static byte[] sent(EmbeddedChannel channel) {
    channel.flush();
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (Object message : channel.outboundMessages()) {
      bytes.writeBytes(ByteBufUtil.getBytes((ByteBuf) message));
    }
    channel.finishAndReleaseAll();
    return bytes.toByteArray();
  }

  @Test
  void repliesOfAnySizeHaveTheSameBytesAsWithThePool() {
    Random random = new Random(79);
    for (int i = 0; i < 200; i++) {
      String text = "x".repeat(random.nextInt(1 << random.nextInt(17)));
      byte[] data = new byte[random.nextInt(1 << random.nextInt(17))];
      random.nextBytes(data);

      assertArrayEquals(sent(withReply(pool, text, data)), sent(withReply(buffers, text, data)));
    }
  }

  @Test
  void aShortReplyTakesNothingFromThePool() {
    EmbeddedChannel channel = withReply(buffers, "", new byte[40]);

    assertEquals(0, pool.metric().usedDirectMemory());
    channel.finishAndReleaseAll();
  }

  @Test
  void aLongerMessageWaitsOffTheHeap() {
    EmbeddedChannel channel = withReply(buffers, "", new byte[600]);

    assertEquals(600, pool.metric().usedDirectMemory());
    channel.finishAndReleaseAll();
  }

  @Test
  void inputThatBeginsWithSingleBytesIsCollectedOffTheHeap() {
    ByteBuf collected = buffers.ioBuffer(1, 1).writeZero(1);
    for (int bytes : new int[] {1, 64 << 10}) {
      ByteBuf read = buffers.ioBuffer(bytes).writeZero(bytes);
      collected = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(buffers, collected, read);
    }

    assertTrue(collected.isDirect());
    collected.release();
  }
}

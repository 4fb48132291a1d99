package io.metastore.app.port;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests of what reaches the socket, and of what the writers are told. */
final class WriteCoalescerTest {
  private final EmbeddedChannel channel = new EmbeddedChannel(new WriteCoalescer());
  private final List<ByteBuf> buffers = new ArrayList<>();
  private final List<ChannelFuture> writes = new ArrayList<>();

  @AfterEach
  void everyBufferIsReleased() {
    channel.finishAndReleaseAll();
    buffers.forEach(buffer -> assertEquals(0, buffer.refCnt()));
  }

  private void write(byte[] bytes) {
    buffers.add(Unpooled.buffer().writeByte(1).skipBytes(1).writeBytes(bytes));
    writes.add(channel.write(buffers.getLast()));
  }

  private List<ByteBuf> sent() {
    return channel.outboundMessages().stream().map(ByteBuf.class::cast).toList();
  }

  @Test
  void smallWritesLeaveInOneBufferOfTheirSize() {
    write(new byte[9]);
    write(new byte[30]);
    assertTrue(writes.stream().noneMatch(ChannelFuture::isDone));

    channel.flush();

    assertEquals(List.of(39), sent().stream().map(ByteBuf::capacity).toList());
  }

  @Test
  void writesOfAnySizeKeepTheirOrder() {
    Random random = new Random(38);
    ByteArrayOutputStream expected = new ByteArrayOutputStream();
    for (int i = 0; i < 2000; i++) {
      byte[] bytes = new byte[random.nextInt(1 << random.nextInt(13))];
      random.nextBytes(bytes);
      expected.writeBytes(bytes);
      write(bytes);
      if (random.nextInt(50) == 0) {
        channel.flush();
      }
    }
    channel.flush();

    ByteArrayOutputStream received = new ByteArrayOutputStream();
    sent().forEach(buffer -> received.writeBytes(ByteBufUtil.getBytes(buffer)));
    assertArrayEquals(expected.toByteArray(), received.toByteArray());
    assertTrue(writes.stream().allMatch(ChannelFuture::isSuccess));
  }

  @Test
  void flowControlCountsWritesBeforeAFlush() {
    long bytes = channel.bytesBeforeUnwritable() + WriteCoalescer.HELD_BYTES_MAX;
    for (long written = 0; written < bytes; written += 100) {
      write(new byte[100]);
    }

    assertFalse(channel.isWritable());
  }

  @Test
  void aCloseFailsTheHeldWritesAndThoseThatWerePassedOn() {
    write(new byte[1]);
    write(new byte[WriteCoalescer.SMALL_BYTES + 1]);
    write(new byte[1]);

    channel.close().syncUninterruptibly();

    writes.forEach(write -> assertInstanceOf(ClosedChannelException.class, write.cause()));
  }

  @Test
  void withoutMemoryTheConnectionEndsBeforeLaterBytes() {
    channel.config().setAllocator(new Exhausted());
    write(new byte[1]);
    write(new byte[WriteCoalescer.SMALL_BYTES + 1]);
    channel.flush();

    assertFalse(channel.isOpen());
    assertEquals(List.of(), sent());
    assertTrue(writes.stream().allMatch(write -> write.cause() != null));
  }

  private static final class Exhausted extends AbstractByteBufAllocator {
    @Override
    protected ByteBuf newHeapBuffer(int bytes, int bytesMax) {
      throw new OutOfMemoryError("of this test");
    }

    @Override
    protected ByteBuf newDirectBuffer(int bytes, int bytesMax) {
      return newHeapBuffer(bytes, bytesMax);
    }

    @Override
    public boolean isDirectBufferPooled() {
      return false;
    }
  }
}

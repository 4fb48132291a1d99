package io.metastore.app.port;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.testkit.storage.Seed;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Frames that arrive in reads of any size. */
final class DataFrameCopierTest {
  @Test
  void allBytesPassAndLargeDataFramesAreCopies() {
    Random random = new Random(Seed.of("DataFrameCopierTest"));
    ByteBuf sent = Unpooled.buffer().writeZero(24);
    List<Integer> large = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      byte[] payload = new byte[List.of(0, 1, 4095, 4096, 16_384, 16_385).get(random.nextInt(6))];
      random.nextBytes(payload);
      int type = random.nextInt(2);
      sent.writeMedium(payload.length).writeByte(type).writeZero(5).writeBytes(payload);
      if (type == 0 && payload.length >= 4096 && payload.length <= 16_384) {
        large.add(9 + payload.length);
      }
    }
    EmbeddedChannel channel = new EmbeddedChannel(new DataFrameCopier());
    channel.config().setAllocator(new UnpooledByteBufAllocator(false, true));
    while (sent.isReadable()) {
      int bytes = 1 + random.nextInt(random.nextBoolean() ? 12 : 65_536);
      channel.writeInbound(
          channel.alloc().buffer().writeBytes(sent, Math.min(bytes, sent.readableBytes())));
    }
    ByteBuf received = Unpooled.buffer();
    List<Integer> copies = new ArrayList<>();
    for (ByteBuf part = channel.readInbound(); part != null; part = channel.readInbound()) {
      if (part.unwrap() == null && part.capacity() > 9) {
        copies.add(part.capacity());
      }
      received.writeBytes(part);
      part.release();
    }
    assertEquals(sent.readerIndex(0), received);
    assertEquals(large, copies);
  }
}

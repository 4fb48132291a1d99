package io.metastore.app.port;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelConfig;
import io.netty.channel.RecvByteBufAllocator;
import java.util.function.LongSupplier;

/**
 * Limit for the time that an event loop spends on one connection before it turns to the others (ADR
 * 84). Netty's own limit is a megabyte, which can be thousands of requests. What is not read waits
 * in the sender's socket, where it delays nobody else.
 *
 * <p>Thread-safe. A handle belongs to the event loop of its connection.
 */
@SuppressWarnings("deprecation") // Netty's interface demands its deprecated type Handle.
final class ReadTurns implements RecvByteBufAllocator {
  static final long TURN_NANOS = 250_000;

  /** The time can be checked only between reads, so they begin small and then double. */
  static final int FIRST_READ_BYTES = 4 << 10;

  private static final int READS_MAX = 16;

  private final RecvByteBufAllocator sizes =
      new AdaptiveRecvByteBufAllocator().maxMessagesPerRead(READS_MAX);
  private final LongSupplier clockNanos;

  ReadTurns(LongSupplier clockNanos) {
    this.clockNanos = clockNanos;
  }

  @Override
  public Handle newHandle() {
    return new DelegatingHandle(sizes.newHandle()) {
      private long beganNanos;
      private int reads;

      @Override
      public void reset(ChannelConfig config) {
        super.reset(config);
        beganNanos = clockNanos.getAsLong();
        reads = 0;
      }

      @Override
      public ByteBuf allocate(ByteBufAllocator allocator) {
        return allocator.ioBuffer(Math.min(guess(), FIRST_READ_BYTES << reads++));
      }

      @Override
      public boolean continueReading() {
        return super.continueReading() && clockNanos.getAsLong() - beganNanos < TURN_NANOS;
      }
    };
  }
}

package io.metastore.app.port;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelConfig;
import io.netty.channel.RecvByteBufAllocator;
import java.util.function.LongSupplier;

/**
 * Limit for the time that an event loop spends on one connection before it turns to the others (ADR
 * 88). Netty's own limit is a megabyte, which can be thousands of requests. What is not read waits
 * in the sender's socket, where it delays nobody else.
 *
 * <p>Thread-safe. A handle belongs to the event loop of its connection.
 */
@SuppressWarnings("deprecation") // Netty's interface demands its deprecated type Handle.
final class ReadTurns implements RecvByteBufAllocator {
  static final long TURN_NANOS = 250_000;

  /** The time can be checked only between reads, so they begin small and then double. */
  static final int FIRST_READ_BYTES = 4 << 10;

  /** Short turns make small batches, so a connection that is alone gets long ones. */
  static final long SOLE_TURN_NANOS = 20_000_000;

  /** Time without a read of another connection after which a connection is alone. */
  static final long SHARED_NANOS = 1_000_000_000;

  private static final int READS_MAX = 16;

  /** Counters for all connections of one event loop. */
  private static final class Loop {
    private long turns;
    private long bytes;
  }

  private static final ThreadLocal<Loop> LOOP = ThreadLocal.withInitial(Loop::new);

  private final RecvByteBufAllocator sizes =
      new AdaptiveRecvByteBufAllocator().maxMessagesPerRead(READS_MAX);
  private final LongSupplier clockNanos;

  ReadTurns(LongSupplier clockNanos) {
    this.clockNanos = clockNanos;
  }

  /** Returns the number of bytes that this thread has read. */
  static long bytesRead() {
    return LOOP.get().bytes;
  }

  @Override
  public Handle newHandle() {
    return new DelegatingHandle(sizes.newHandle()) {
      private long beganNanos;
      private int reads;
      private long lastTurn = -1;
      private long sharedAtNanos;
      private boolean shared;

      @Override
      public void reset(ChannelConfig config) {
        super.reset(config);
        beganNanos = clockNanos.getAsLong();
        reads = 0;
        long turn = ++LOOP.get().turns;
        if (turn != lastTurn + 1) {
          sharedAtNanos = beganNanos;
        }
        lastTurn = turn;
        shared = beganNanos - sharedAtNanos < SHARED_NANOS;
      }

      @Override
      public ByteBuf allocate(ByteBufAllocator allocator) {
        return allocator.ioBuffer(
            shared ? Math.min(guess(), FIRST_READ_BYTES << reads++) : guess());
      }

      @Override
      public void lastBytesRead(int bytes) {
        super.lastBytesRead(bytes);
        LOOP.get().bytes += bytes;
      }

      @Override
      public boolean continueReading() {
        return super.continueReading()
            && clockNanos.getAsLong() - beganNanos < (shared ? TURN_NANOS : SOLE_TURN_NANOS);
      }
    };
  }
}

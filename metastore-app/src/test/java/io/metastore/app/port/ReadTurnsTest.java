package io.metastore.app.port;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Reads as Netty does, from a socket that always has more. */
@SuppressWarnings("deprecation") // Netty's interface demands its deprecated type Handle.
final class ReadTurnsTest {
  private long nowNanos;
  private final RecvByteBufAllocator.Handle handle = new ReadTurns(() -> nowNanos).newHandle();

  private List<Integer> kibibytesOfTurn(long nanosPerRead) {
    List<Integer> reads = new ArrayList<>();
    handle.reset(new EmbeddedChannel().config());
    do {
      ByteBuf buffer = handle.allocate(UnpooledByteBufAllocator.DEFAULT);
      handle.attemptedBytesRead(buffer.writableBytes());
      handle.lastBytesRead(buffer.writableBytes());
      handle.incMessagesRead(1);
      reads.add(buffer.writableBytes() >> 10);
      buffer.release();
      nowNanos += nanosPerRead;
    } while (handle.continueReading());
    handle.readComplete();
    return reads;
  }

  @Test
  void connectionHasLongTurnsUntilAnotherOneIsRead() {
    assertEquals(16, kibibytesOfTurn(0).size());
    nowNanos += ReadTurns.SHARED_NANOS;
    assertEquals(List.of(64, 64), kibibytesOfTurn(ReadTurns.SOLE_TURN_NANOS / 2));
    new ReadTurns(() -> nowNanos).newHandle().reset(new EmbeddedChannel().config());
    assertEquals(List.of(4), kibibytesOfTurn(ReadTurns.TURN_NANOS));
  }

  @Test
  void cheapBytesComeInLargeReadsAndCostlyOnesEndTheTurn() {
    List<Integer> cheap = kibibytesOfTurn(0);
    assertEquals(16, cheap.size());
    assertEquals(64, cheap.getLast());
    assertEquals(List.of(4, 8), kibibytesOfTurn(ReadTurns.TURN_NANOS / 2));
    assertEquals(List.of(4), kibibytesOfTurn(ReadTurns.TURN_NANOS));
  }
}

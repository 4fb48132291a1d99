package io.metastore.app.port;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.Unpooled;
import io.netty.channel.IoEvent;
import io.netty.channel.IoRegistration;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.nio.NioIoHandle;
import java.io.IOException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The order in which an event loop serves sockets. Each read takes the time of a round. */
final class BusySocketsTest {
  private long nowNanos;
  private long bytesRead;
  private final BusySockets busy = new BusySockets(() -> nowNanos, () -> bytesRead);
  private final StringBuilder served = new StringBuilder();

  @SuppressWarnings("NullAway") // These sockets do not look at their events.
  private Runnable sender(String name, int bytes, SelectableChannel channel) {
    var socket =
        busy
        .new Socket(
            new NioIoHandle() {
              @Override
              public void handle(IoRegistration registration, IoEvent event) {
                served.append(name);
                bytesRead += bytes;
                nowNanos += BusySockets.ROUND_NANOS;
              }

              @Override
              public SelectableChannel selectableChannel() {
                return channel;
              }

              @Override
              public void close() {}
            });
    return () -> socket.handle(null, null);
  }

  @Test
  void aQuietSocketIsReadInEachRoundAndOnlySomeBusyOnes() throws IOException {
    try (SocketChannel open = SocketChannel.open()) {
      List<Runnable> senders =
          List.of(
              sender("A", 16_000, open),
              sender("B", 16_000, open),
              sender("C", 16_000, open),
              sender("q", 300, open));
      for (int round = 0; round < 4; round++) {
        senders.forEach(Runnable::run);
        busy.serve();
        served.append(' ');
      }
    }
    assertEquals("ABCq qAB qCA qBA ", served.toString());
  }

  @Test
  void muchOutputWaitsForTheEndOfTheRoundOrForTheClose() {
    EmbeddedChannel channel = new EmbeddedChannel(busy.new Writes());
    byte[] much = new byte[BusySockets.WRITE_BYTES_MAX];
    Runnable write =
        () -> {
          var _ = channel.writeAndFlush(Unpooled.wrappedBuffer(much));
        };
    for (Runnable step : List.of(write, write, busy::serve, write, write, channel::finish)) {
      step.run();
      served.append(channel.outboundMessages().size());
    }
    assertEquals("112334", served.toString());
  }
}

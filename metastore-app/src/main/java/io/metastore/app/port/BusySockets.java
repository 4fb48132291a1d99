package io.metastore.app.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.IoEvent;
import io.netty.channel.IoRegistration;
import io.netty.channel.nio.NioIoHandle;
import java.nio.channels.SelectableChannel;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.LongSupplier;

/**
 * The sockets of an event loop that have much to read or write. A round of the loop serves all
 * other sockets, but only a few of these, so their number does not delay a quiet client. FQ-CoDel
 * (RFC 8290) prefers sparse flows in the same way. Belongs to its event loop.
 */
final class BusySockets {
  /** Time for busy sockets in a round. They also get as much as the other sockets have taken. */
  static final long ROUND_NANOS = 1_000_000;

  private static final int QUIET_BYTES_MAX = 1 << 10;
  private static final int AVERAGED_READS = 8;
  static final int WRITE_BYTES_MAX = 256 << 10;

  private final SequencedSet<Runnable> waiting = new LinkedHashSet<>();
  private final LongSupplier clockNanos;
  private final LongSupplier bytesRead;
  private long quietNanos;

  BusySockets(LongSupplier clockNanos, LongSupplier bytesRead) {
    this.clockNanos = clockNanos;
    this.bytesRead = bytesRead;
  }

  void add(Runnable work) {
    waiting.add(work);
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Ends a round with the work that has waited longest. */
  void serve() {
    long end = clockNanos.getAsLong() + ROUND_NANOS + quietNanos;
    quietNanos = 0;
    while (!waiting.isEmpty() && clockNanos.getAsLong() - end < 0) {
      waiting.removeFirst().run();
    }
  }

  /** Socket whose events wait here while it is busy. */
  @SuppressWarnings("try") // The exception of close() is that of Netty's interface.
  final class Socket implements NioIoHandle {
    private final NioIoHandle socket;
    private Runnable latest = () -> {};
    private final Runnable work = this::handleLatest;
    private long usualBytes;

    Socket(NioIoHandle socket) {
      this.socket = socket;
    }

    @Override
    public void handle(IoRegistration registration, IoEvent event) {
      latest = () -> socket.handle(registration, event);
      if (usualBytes > QUIET_BYTES_MAX) {
        waiting.add(work);
      } else if (!waiting.contains(work)) {
        long began = clockNanos.getAsLong();
        handleLatest();
        quietNanos += clockNanos.getAsLong() - began;
      }
    }

    private void handleLatest() {
      long before = bytesRead.getAsLong();
      if (selectableChannel().isOpen()) {
        latest.run();
      }
      usualBytes += (bytesRead.getAsLong() - before - usualBytes) / AVERAGED_READS;
    }

    @Override
    public SelectableChannel selectableChannel() {
      return socket.selectableChannel();
    }

    @Override
    public void close() throws Exception {
      socket.close();
    }
  }

  /** Handler whose flush waits here after much output. Flow control then stops the writers. */
  final class Writes extends ChannelOutboundHandlerAdapter {
    private long bytes;
    private boolean waits;

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
      bytes += message instanceof ByteBuf buffer ? buffer.readableBytes() : 0;
      var _ = ctx.write(message, promise);
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
      if (bytes <= WRITE_BYTES_MAX) {
        ctx.flush();
      } else if (!waits) {
        waits = true;
        waiting.add(() -> resume(ctx));
      }
    }

    private void resume(ChannelHandlerContext ctx) {
      if (waits) {
        waits = false;
        bytes = 0;
        ctx.flush();
      }
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
      resume(ctx);
      var _ = ctx.close(promise);
    }
  }
}

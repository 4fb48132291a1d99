package io.metastore.app.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.util.concurrent.Future;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;

/**
 * Handler that copies the small writes between two flushes into one buffer, as the handler of TLS
 * does. A reply of gRPC is six buffers, most of a few bytes, and each costs Netty and the kernel
 * more than its bytes do.
 *
 * <p>Belongs to the event loop of one connection.
 */
final class WriteCoalescer extends ChannelOutboundHandlerAdapter {
  /** Largest write that is copied. */
  static final int SMALL_BYTES = 1 << 10;

  /** Size at which writes are passed on without a flush, so that flow control counts them. */
  static final int HELD_BYTES_MAX = 4 << 10;

  private record Write(ByteBuf bytes, ChannelPromise promise) {}

  private List<Write> held = new ArrayList<>();
  private int heldBytes;

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    if (message instanceof ByteBuf bytes && bytes.readableBytes() <= SMALL_BYTES) {
      held.add(new Write(bytes, promise));
      heldBytes += bytes.readableBytes();
      if (heldBytes >= HELD_BYTES_MAX) {
        passOn(ctx);
      }
    } else {
      passOn(ctx);
      var _ = ctx.write(message, promise);
    }
  }

  @Override
  public void flush(ChannelHandlerContext ctx) {
    passOn(ctx);
    ctx.flush();
  }

  /** Fails the writes that were never flushed. The handler is removed when its channel ends. */
  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    fail(take(), new ClosedChannelException());
  }

  private void passOn(ChannelHandlerContext ctx) {
    if (held.isEmpty()) {
      return;
    }
    ByteBuf joint;
    try {
      // Of the exact size, because a client that does not read keeps many of them in memory.
      joint = ctx.alloc().ioBuffer(heldBytes);
    } catch (OutOfMemoryError e) {
      // First, because no later byte may follow the gap.
      var _ = ctx.close();
      fail(take(), e);
      return;
    }
    List<Write> writes = take();
    for (Write write : writes) {
      joint.writeBytes(write.bytes(), write.bytes().readerIndex(), write.bytes().readableBytes());
      write.bytes().release();
    }
    var _ = ctx.write(joint, ctx.newPromise().addListener(sent -> complete(writes, sent)));
  }

  private List<Write> take() {
    List<Write> writes = held;
    held = new ArrayList<>();
    heldBytes = 0;
    return writes;
  }

  private static void complete(List<Write> writes, Future<?> sent) {
    for (Write write : writes) {
      if (sent.isSuccess()) {
        write.promise().trySuccess();
      } else {
        write.promise().tryFailure(sent.cause());
      }
    }
  }

  private static void fail(List<Write> writes, Throwable cause) {
    for (Write write : writes) {
      write.bytes().release();
      write.promise().tryFailure(cause);
    }
  }
}

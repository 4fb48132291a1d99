package io.metastore.app.port;

import io.grpc.Attributes;
import io.metastore.api.host.TaskErrors;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Event loop for clients, whose rounds stay short under any load. Thread-safe. */
public final class ClientLoop extends SingleThreadIoEventLoop {
  /** Attribute that gives a starting call the executor for its reply. */
  public static final Attributes.Key<Supplier<Executor>> REPLIES = Attributes.Key.create("replies");

  /** Open calls of a connection up to which any thread sends their replies. */
  private static final int DIRECT_CALLS_MAX = 256;

  /** Time for tasks in a round. By default Netty reads no socket for up to a second. */
  private static final long TASKS_MILLIS = 10;

  private final BusySockets busy;

  private ClientLoop(
      IoEventLoopGroup group, Executor thread, IoHandlerFactory io, BusySockets busy) {
    super(
        group,
        thread,
        loop -> new BurstIoHandler(io.newHandler(loop), busy),
        Integer.MAX_VALUE,
        RejectedExecutionHandlers.reject(),
        TASKS_MILLIS);
    this.busy = busy;
  }

  static EventLoopGroup group(int loops) {
    var threads = new DefaultThreadFactory(MultiThreadIoEventLoopGroup.class, Thread.MAX_PRIORITY);
    return new MultiThreadIoEventLoopGroup(loops, threads, NioIoHandler.newFactory()) {
      @Override
      protected IoEventLoop newChild(Executor thread, IoHandlerFactory io, Object... unused) {
        return new ClientLoop(
            this, thread, io, new BusySockets(System::nanoTime, ReadTurns::bytesRead));
      }
    };
  }

  /** Returns a loop that accepts connections, and also outlasts an Error. */
  static EventLoopGroup acceptor() {
    var threads = new DefaultThreadFactory(MultiThreadIoEventLoopGroup.class, Thread.MAX_PRIORITY);
    return new SingleThreadIoEventLoop(null, threads, NioIoHandler.newFactory()) {
      @Override
      protected void run() {
        TaskErrors.restarting(super::run).run();
      }
    };
  }

  /** Returns the handler that belongs next to the socket of a new connection. */
  ChannelHandler newWrites() {
    return busy.new Writes();
  }

  /**
   * gRPC writes to a connection for as long as other threads add replies, so a flood's wait here.
   */
  Executor replies(int openCalls) {
    return openCalls <= DIRECT_CALLS_MAX ? Runnable::run : reply -> execute(() -> busy.add(reply));
  }

  /** Netty would end the loop at an Error, and leave its connections open. */
  @Override
  protected void run() {
    TaskErrors.restarting(super::run).run();
  }

  @Override
  protected boolean hasTasks() {
    return super.hasTasks() || !busy.isEmpty();
  }
}

package io.metastore.app.port;

import io.metastore.core.task.Burst;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoRegistration;
import io.netty.channel.nio.NioIoHandle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sockets of an event loop that works in {@linkplain Burst bursts}: it reads all requests that have
 * arrived before it hands them on, and is woken once for the replies of another thread's burst.
 */
final class BurstIoHandler implements IoHandler {
  private static final Logger LOG = LoggerFactory.getLogger(BurstIoHandler.class);

  private final IoHandler sockets;
  private final Runnable wakeup;
  private final BusySockets busy;

  BurstIoHandler(IoHandler sockets, BusySockets busy) {
    this.busy = busy;
    this.sockets = sockets;
    this.wakeup = sockets::wakeup;
  }

  @Override
  public int run(IoHandlerContext context) {
    try {
      return Burst.call(
          () -> {
            int ready = sockets.run(context);
            busy.serve();
            return ready;
          });
    } catch (RuntimeException | OutOfMemoryError e) {
      // Netty would end the loop, and leave its connections open.
      LOG.error("requests not handed on, the event loop continues", e);
      return 0;
    }
  }

  @Override
  public void wakeup() {
    Burst.atEnd(wakeup);
  }

  @Override
  public void initialize() {
    sockets.initialize();
  }

  @Override
  public IoRegistration register(IoHandle handle) throws Exception {
    return sockets.register(busy.new Socket((NioIoHandle) handle));
  }

  @Override
  public boolean isCompatible(Class<? extends IoHandle> type) {
    return sockets.isCompatible(type);
  }

  @Override
  public void prepareToDestroy() {
    sockets.prepareToDestroy();
  }

  @Override
  public void destroy() {
    sockets.destroy();
  }
}

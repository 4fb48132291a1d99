package io.metastore.app.port;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.core.task.Burst;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoRegistration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BurstIoHandlerTest {
  private final List<String> events = new ArrayList<>();
  private final IoHandler handler =
      new BurstIoHandler(new Sockets(), new BusySockets(() -> 0, () -> 0));

  @Test
  void theRepliesOfABurstWakeTheLoopOnce() {
    Burst.run(
        () -> {
          handler.wakeup();
          handler.wakeup();
          events.add("replied");
        });
    assertEquals(List.of("replied", "woken"), events);
  }

  @Test
  @SuppressWarnings("NullAway") // These sockets do not wait, and so need no context.
  void requestsAreHandedOnAfterTheReadAndAFailureDoesNotEndTheLoop() {
    assertEquals(0, handler.run(null));
    assertEquals(List.of("read", "handed on"), events);
  }

  /** Sockets with a request whose hand-over fails. */
  private final class Sockets implements IoHandler {
    @Override
    public int run(IoHandlerContext context) {
      Burst.atEnd(
          () -> {
            events.add("handed on");
            throw new IllegalStateException("of this test");
          });
      events.add("read");
      return 1;
    }

    @Override
    public void wakeup() {
      events.add("woken");
    }

    @Override
    public IoRegistration register(IoHandle handle) {
      throw new AssertionError("no test registers a socket");
    }

    @Override
    public boolean isCompatible(Class<? extends IoHandle> type) {
      return false;
    }
  }
}

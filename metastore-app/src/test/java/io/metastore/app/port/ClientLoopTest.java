package io.metastore.app.port;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.testkit.Await;
import io.netty.channel.EventLoopGroup;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Replies on a real event loop, which has no socket that could wake it. */
final class ClientLoopTest {
  private final EventLoopGroup group = ClientLoop.group(1);
  private final ClientLoop loop = (ClientLoop) group.next();
  private final List<String> events = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    var _ = group.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    Await.until("the loop has ended", group::isTerminated);
  }

  @Test
  void onlyTheRepliesOfAFloodAreLeftToTheLoop() {
    Runnable reply = () -> events.add(loop.inEventLoop() ? "loop" : "caller");
    loop.replies(256).execute(reply);
    loop.replies(257).execute(reply);
    assertEvents("caller", "loop");
  }

  /** Netty looks at the clock after 64 tasks, so these few always run in one round. */
  @Test
  void deferredRepliesWaitForTheNextRoundAndKeepTheLoopAwake() {
    loop.execute(
        () -> {
          loop.replies(257).execute(() -> events.add("first"));
          loop.replies(257).execute(() -> events.add("second"));
          loop.execute(this::noteState);
        });
    assertEvents("awake", "first", "second");
    loop.execute(this::noteState);
    assertEvents("awake", "first", "second", "idle");
  }

  private void noteState() {
    events.add(loop.hasTasks() ? "awake" : "idle");
  }

  private void assertEvents(String... expected) {
    Await.until("all events have happened", () -> events.size() >= expected.length);
    assertEquals(List.of(expected), events);
  }
}

package io.metastore.api.recipe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Test of the threads that many recipes take. */
final class BackgroundTest {
  @Test
  void eachKindOfTaskHasALimitOfPlatformThreads() throws InterruptedException {
    CompletableFuture<Void> end = new CompletableFuture<>();
    List<Thread> threads =
        Stream.generate(() -> Background.start("many", end::join)).limit(300).toList();
    Thread other = Background.start("other", end::join);
    end.complete(null);
    for (Thread thread : threads) {
      thread.join();
    }
    assertEquals(256, threads.stream().filter(thread -> !thread.isVirtual()).count());
    assertFalse(other.isVirtual());
    assertFalse(Background.start("many", end::join).isVirtual());
  }
}

package io.metastore.core.task;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.api.storage.StorageException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests which failures of a retrying task reach the owner of its scope. */
@Timeout(60)
final class RetriedTaskTest {
  private final AtomicInteger successes = new AtomicInteger();

  private TaskScope.Task failingOnce(Exception failure) {
    AtomicBoolean failed = new AtomicBoolean();
    return () -> {
      if (!failed.getAndSet(true)) {
        throw failure;
      }
      successes.incrementAndGet();
    };
  }

  @Test
  void failedTaskStartsAgain() throws Exception {
    try (TaskScope scope = TaskScope.open("scope")) {
      scope.forkRetrying("file", failingOnce(new IOException("no mount")));
      scope.forkPlatformRetrying("bug", failingOnce(new IllegalStateException("bug")));
      scope.join();
    }
    assertEquals(2, successes.get());
  }

  @Test
  void taskOutlastsDamage() throws Exception {
    StorageException damage = StorageException.damage("flipped bit", null);
    try (TaskScope scope = TaskScope.open("scope")) {
      scope.forkRetrying("own", failingOnce(damage));
      scope.forkRetrying("cause", failingOnce(new ExecutionException(damage)));
      scope.join();
    }
    assertEquals(2, successes.get());
  }

  @Test
  void failureOfTheStorageAndDecisionToStopFailTheScope() {
    StorageException full = new StorageException("disk full");
    for (Exception end : List.of(full, new ExecutionException(full), new Exception("removed"))) {
      try (TaskScope scope = TaskScope.open("scope")) {
        scope.forkRetrying("task", failingOnce(end));
        assertSame(end, assertThrows(ExecutionException.class, scope::join).getCause());
      }
    }
  }
}

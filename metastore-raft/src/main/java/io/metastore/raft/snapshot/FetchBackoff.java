package io.metastore.raft.snapshot;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.options.FileErrors;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutionException;

/**
 * Pause after a failed fetch, which doubles with each failure in a row. The leader offers its
 * snapshot ten times a second, and each fetch costs it a checkpoint. For one thread at a time.
 */
final class FetchBackoff {
  private static final Duration FIRST = Duration.ofMillis(250);
  private static final Duration MAX = Duration.ofMinutes(1);

  /** Short, because the member should catch up soon after the network is back. */
  private static final Duration UNREACHABLE_MAX = Duration.ofSeconds(2);

  /** Long, because an operator must make room. */
  private static final Duration FULL_DISK_FIRST = Duration.ofSeconds(20);

  private Duration pause = Duration.ZERO;
  private long endNanos = System.nanoTime();

  /** Waits for the end of the pause. */
  void await() throws InterruptedException {
    TaskScope.pause(endNanos - System.nanoTime());
  }

  /** Begins a pause, and returns its length. */
  Duration failed(Throwable failure) {
    Duration least = isFullDisk(failure) ? FULL_DISK_FIRST : FIRST;
    Duration longer = Collections.max(List.of(least, pause.multipliedBy(2)));
    pause = Collections.min(List.of(longer, isUnreachable(failure) ? UNREACHABLE_MAX : MAX));
    endNanos = System.nanoTime() + pause.toNanos();
    return pause;
  }

  void succeeded() {
    pause = Duration.ZERO;
  }

  static boolean isFullDisk(Throwable failure) {
    return FileErrors.saysFull(FileErrors.describeRootCause(failure));
  }

  private static boolean isUnreachable(Throwable failure) {
    return failure instanceof Download.SilenceException
        || (failure.getCause() instanceof ExecutionException failed
            && failed.getCause() instanceof MetastoreException refused
            && refused.code() == ErrorCode.LEADER_CHANGED);
  }
}

package io.metastore.core.task;

import io.metastore.api.host.TaskErrors;
import io.metastore.api.storage.StorageException;
import io.metastore.protocol.logging.LogLine;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Task that starts its body again after a failure. See {@link TaskScope#forkRetrying}.
 *
 * @param cancelled returns true if the scope is cancelled, also if the body has lost the interrupt
 * @param onlyDamage true if every failure other than damage ends the task
 */
record RetriedTask(TaskScope.Task body, BooleanSupplier cancelled, boolean onlyDamage)
    implements TaskScope.Task {
  private static final Logger LOG = LoggerFactory.getLogger(RetriedTask.class);
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final Duration REPORT_INTERVAL = Duration.ofMinutes(1);

  @Override
  public void run() throws Exception {
    long reportDueNanos = System.nanoTime();
    Consumer<Throwable> needsRoom = failure -> TaskErrors.probeHeap();
    for (long failures = 1; ; failures++) {
      try {
        body.run();
        return;
      } catch (RuntimeException | IOException | ExecutionException | TimeoutException | Error e) {
        TaskErrors.handle(e, needsRoom);
        if (cancelled.getAsBoolean() || isFatal(e)) {
          throw e;
        }
        // Before the report: a task also fails because its member closes, and is then cancelled.
        pause();
        if (System.nanoTime() - reportDueNanos >= 0) {
          reportDueNanos = System.nanoTime() + REPORT_INTERVAL.toNanos();
          LogLine.error(LOG)
              .addKeyValue("task", Thread.currentThread().getName())
              .addKeyValue("failures", failures)
              .setCause(e)
              .log("background task failed, and starts again");
        }
      }
    }
  }

  private void pause() throws InterruptedException {
    try {
      TaskScope.pause(PAUSE.toNanos());
    } catch (InterruptedException e) {
      // An interrupt that the failure has left behind is no cancellation.
      if (cancelled.getAsBoolean()) {
        throw e;
      }
      TaskScope.pause(PAUSE.toNanos());
    }
  }

  private boolean isFatal(Throwable failure) {
    return !Failures.isDamage(failure)
        && (onlyDamage || Failures.chain(failure).anyMatch(StorageException.class::isInstance));
  }
}

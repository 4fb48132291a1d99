package io.metastore.app.grpc;

import io.metastore.api.memory.MemoryPool;
import io.metastore.api.memory.Reservation;
import io.metastore.core.fair.SlowReaders;
import io.metastore.core.task.TaskScope;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/** Memory and threads that the responses of all unary methods share. Thread-safe. */
final class Deliveries implements AutoCloseable {
  private final MemoryPool unsent;
  private final Executor later;
  private final SlowReaders unread = new SlowReaders();
  private final AtomicInteger checksLeft = new AtomicInteger();
  private final TaskScope transfers = TaskScope.open("large-replies");

  /**
   * Creates the deliveries.
   *
   * @param unsent memory for the messages that clients have not received
   * @param later runs a task after the interval between two checks of slow readers
   */
  Deliveries(MemoryPool unsent, Executor later) {
    this.unsent = unsent;
    this.later = later;
  }

  Reservation reservation() {
    return unsent.reservation();
  }

  SlowReaders unread() {
    return unread;
  }

  /**
   * Reports a refused reply, and looks for stalled clients for as long as it takes to find them.
   */
  void lacksMemory() {
    if (checksLeft.getAndSet(SlowReaders.IDLE_CHECKS_MAX + 1) == 0) {
      later.execute(this::check);
    }
  }

  private void check() {
    unread.check(/* lacking= */ true);
    if (checksLeft.decrementAndGet() > 0) {
      later.execute(this::check);
    }
  }

  void fork(TaskScope.Task transfer) {
    transfers.fork("transfer", transfer);
  }

  /** Ends the running transfers. */
  @Override
  public void close() {
    transfers.close();
  }
}

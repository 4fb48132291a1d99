package io.metastore.core;

import io.metastore.core.task.ThreadPool;
import java.util.concurrent.Executor;

/**
 * Executor that passes its tasks to a pool.
 *
 * @deprecated pass the pool itself; {@link ReplicatedStore} orders the scans on any executor
 */
@Deprecated(since = "0.5.0")
public final class ScanPool implements Executor {
  private final ThreadPool threads;

  /** Creates an executor on threads that the caller closes. */
  public ScanPool(ThreadPool threads) {
    this.threads = threads;
  }

  @Override
  public void execute(Runnable work) {
    threads.execute(work);
  }
}

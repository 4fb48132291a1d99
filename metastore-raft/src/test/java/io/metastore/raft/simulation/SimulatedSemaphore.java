package io.metastore.raft.simulation;

import io.metastore.raft.simulation.Scheduler.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Semaphore whose waits are those of the simulation. */
public final class SimulatedSemaphore extends Semaphore {
  private static final long serialVersionUID = 1L;

  private final transient List<Task> waiting = new ArrayList<>();
  private int permits;

  /** Creates a semaphore without permits. */
  public SimulatedSemaphore() {
    this(0);
  }

  /** Creates a semaphore. */
  public SimulatedSemaphore(int permits) {
    super(0);
    this.permits = permits;
  }

  /** Creates a semaphore. The schedule decides who gets a permit, also for a fair one. */
  public SimulatedSemaphore(int permits, boolean unusedFair) {
    this(permits);
  }

  @Override
  public void acquire() {
    Scheduler.point();
    while (permits <= 0) {
      waiting.add(Scheduler.current().running());
      Scheduler.current().park();
    }
    permits--;
  }

  @Override
  public void acquireUninterruptibly(int wanted) {
    for (int i = 0; i < wanted; i++) {
      acquire();
    }
  }

  @Override
  public boolean tryAcquire() {
    Scheduler.point();
    if (permits <= 0) {
      return false;
    }
    permits--;
    return true;
  }

  @Override
  public boolean tryAcquire(long time, TimeUnit unit) {
    Scheduler.point();
    Scheduler scheduler = Scheduler.current();
    long end = scheduler.now() + unit.toNanos(time);
    while (permits <= 0 && scheduler.now() < end) {
      waiting.add(scheduler.running());
      scheduler.park(end - scheduler.now());
    }
    if (permits <= 0) {
      return false;
    }
    permits--;
    return true;
  }

  @Override
  public void release() {
    Scheduler.point();
    permits++;
    waiting.forEach(Scheduler.current()::wake);
    waiting.clear();
  }

  @Override
  public int availablePermits() {
    Scheduler.point();
    return permits;
  }

  @Override
  public int drainPermits() {
    Scheduler.point();
    int drained = permits;
    permits = 0;
    return drained;
  }
}

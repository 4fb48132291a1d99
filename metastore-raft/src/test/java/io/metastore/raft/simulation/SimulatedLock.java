package io.metastore.raft.simulation;

import io.metastore.raft.simulation.Scheduler.Task;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Date;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Lock whose waits are those of the simulation. A lock that becomes free goes to any waiter. */
public final class SimulatedLock extends ReentrantLock {
  private static final long serialVersionUID = 1L;

  private final transient List<Task> waiting = new ArrayList<>();
  private transient @Nullable Task owner;
  private int holds;

  /** Creates a free lock. */
  public SimulatedLock() {}

  /** Creates a free lock that is not fair either: a fair one has only some of its schedules. */
  public SimulatedLock(boolean fair) {}

  @Override
  public void lock() {
    Scheduler.point();
    acquire(1);
  }

  @Override
  public void lockInterruptibly() {
    lock();
  }

  @Override
  public boolean tryLock() {
    Scheduler.point();
    if (owner != null && owner != Scheduler.current().running()) {
      return false;
    }
    acquire(1);
    return true;
  }

  private void acquire(int count) {
    Scheduler scheduler = Scheduler.current();
    Task task = scheduler.running();
    while (owner != null && owner != task) {
      waiting.add(task);
      scheduler.park();
    }
    owner = task;
    holds += count;
  }

  @Override
  public void unlock() {
    requireOwner();
    holds--;
    if (holds == 0) {
      free();
    }
    Scheduler.point();
  }

  private void free() {
    owner = null;
    if (!waiting.isEmpty()) {
      Scheduler scheduler = Scheduler.current();
      waiting.forEach(scheduler::wake);
      waiting.clear();
    }
  }

  private void requireOwner() {
    if (owner != Scheduler.current().running()) {
      throw new IllegalMonitorStateException();
    }
  }

  @Override
  public boolean isHeldByCurrentThread() {
    return owner != null && owner == Scheduler.current().running();
  }

  @Override
  public Condition newCondition() {
    return new Waiters();
  }

  private static final class Waiter {
    final Task task = Scheduler.current().running();
    boolean signalled;
  }

  private final class Waiters implements Condition {
    private final Deque<Waiter> queue = new ArrayDeque<>();

    @Override
    public void await() {
      sleep(Long.MAX_VALUE);
    }

    @Override
    public void awaitUninterruptibly() {
      sleep(Long.MAX_VALUE);
    }

    @Override
    public long awaitNanos(long nanos) {
      return sleep(nanos);
    }

    /** Waits for a signal, at most for some time. Returns the time that is left. */
    private long sleep(long nanos) {
      requireOwner();
      Scheduler scheduler = Scheduler.current();
      long end = nanos == Long.MAX_VALUE ? nanos : scheduler.now() + nanos;
      Waiter waiter = new Waiter();
      queue.add(waiter);
      int held = holds;
      holds = 0;
      free();
      while (!waiter.signalled && scheduler.now() < end) {
        if (end == Long.MAX_VALUE) {
          scheduler.park();
        } else {
          scheduler.park(end - scheduler.now());
        }
      }
      if (!waiter.signalled) {
        queue.remove(waiter);
      }
      acquire(held);
      return end - scheduler.now();
    }

    @Override
    public boolean await(long time, TimeUnit unit) {
      return sleep(unit.toNanos(time)) > 0;
    }

    @Override
    public boolean awaitUntil(Date deadline) {
      throw new UnsupportedOperationException("there is no wall clock");
    }

    @Override
    public void signal() {
      requireOwner();
      Waiter first = queue.poll();
      if (first != null) {
        first.signalled = true;
        Scheduler.current().wake(first.task);
      }
    }

    @Override
    public void signalAll() {
      requireOwner();
      while (!queue.isEmpty()) {
        signal();
      }
    }
  }
}

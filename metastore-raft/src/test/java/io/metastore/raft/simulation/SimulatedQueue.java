package io.metastore.raft.simulation;

import io.metastore.raft.simulation.Scheduler.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Queue whose waits are those of the simulation. */
public final class SimulatedQueue<E> extends LinkedBlockingQueue<E> {
  private static final long serialVersionUID = 1L;

  private final transient List<Task> waiting = new ArrayList<>();

  /** Creates an empty queue. */
  public SimulatedQueue() {}

  /** Creates an empty queue with a capacity, for a pool that gets no task in the simulation. */
  public SimulatedQueue(int capacity) {
    super(capacity);
  }

  @Override
  public boolean offer(E element) {
    Scheduler.point();
    boolean added = super.offer(element);
    waiting.forEach(Scheduler.current()::wake);
    waiting.clear();
    return added;
  }

  @Override
  public E take() {
    Scheduler.point();
    E first = super.poll();
    while (first == null) {
      waiting.add(Scheduler.current().running());
      Scheduler.current().park();
      first = super.poll();
    }
    return first;
  }

  @Override
  public @Nullable E poll(long time, TimeUnit unit) {
    Scheduler.point();
    Scheduler scheduler = Scheduler.current();
    long end = scheduler.now() + unit.toNanos(time);
    E first = super.poll();
    while (first == null && scheduler.now() < end) {
      waiting.add(scheduler.running());
      scheduler.park(end - scheduler.now());
      first = super.poll();
    }
    return first;
  }

  @Override
  public @Nullable E poll() {
    Scheduler.point();
    return super.poll();
  }
}

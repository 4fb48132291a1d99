package io.metastore.raft.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Scheduler that runs one task at a time and decides by a seed which one is next. Time is virtual:
 * a step takes some microseconds, and when no task can run, it is the time of the next timer.
 *
 * <p>Belongs to the simulation's thread.
 */
final class Scheduler {
  /** Steps after which a run counts as endless. Usual ones have some thousands. */
  private static final long STEPS_MAX = 3_000_000;

  private static final int STEP_NANOS_MIN = 500;
  private static final int STEP_NANOS_SPREAD = 4_000;

  /** Task of a machine. */
  static final class Task {
    final Machine machine;
    final String name;
    final Map<ThreadLocal<?>, Object> locals = new HashMap<>();
    private final Coroutine coroutine;
    // Number of the task's present or last wait. A timer of an earlier wait has no effect.
    private long wait;
    private boolean waiting;

    private Task(Machine machine, String name, Coroutine coroutine) {
      this.machine = machine;
      this.name = name;
      this.coroutine = coroutine;
    }

    @Override
    public String toString() {
      return machine + "/" + name;
    }
  }

  private record Timer(long at, long order, Runnable action) implements Comparable<Timer> {
    @Override
    public int compareTo(Timer other) {
      return at != other.at ? Long.compare(at, other.at) : Long.compare(order, other.order);
    }
  }

  private static @Nullable Scheduler current;

  private final SplittableRandom random;
  private final int switchInterval;
  private final List<Task> ready = new ArrayList<>();
  private final PriorityQueue<Timer> timers = new PriorityQueue<>();
  private long now;
  private long timersMade;
  private long steps;
  private int untilSwitch;
  private @Nullable Task running;
  private @Nullable Throwable failure;
  private boolean cold;
  private final @Nullable List<String> trace;

  /**
   * Creates a scheduler.
   *
   * @param switchInterval mean number of accesses to shared state between two forced switches
   * @param trace receives what happens; null for nothing
   */
  Scheduler(SplittableRandom random, int switchInterval, @Nullable List<String> trace) {
    this.trace = trace;
    this.random = random;
    this.switchInterval = switchInterval;
    this.untilSwitch = switchInterval;
  }

  static boolean isActive() {
    return current != null;
  }

  /** Returns the scheduler of the running simulation. */
  static Scheduler current() {
    Scheduler found = current;
    if (found == null) {
      throw new IllegalStateException("no simulation is running");
    }
    return found;
  }

  /**
   * Called before each access to shared state, and now and then switches to another task. Outside
   * of a simulation it has no effect.
   */
  static void point() {
    Scheduler found = current;
    if (found != null && --found.untilSwitch < 0) {
      found.switchTask();
    }
  }

  /** Called when a class is initialized. The first run with a class differs from later ones. */
  static void classInitialized() {
    Scheduler found = current;
    if (found != null) {
      found.cold = true;
    }
  }

  private void switchTask() {
    untilSwitch = random.nextInt(2 * switchInterval);
    Task task = running;
    if (task != null && !ready.isEmpty()) {
      ready.add(task);
      if (!Coroutine.suspend()) {
        ready.removeLast();
        cold = true;
      }
    }
  }

  /** Returns true if the run cannot be repeated exactly, because classes were initialized. */
  boolean isCold() {
    return cold;
  }

  /** Returns the number of steps so far. */
  long steps() {
    return steps;
  }

  long now() {
    return now;
  }

  /** Adds an event to the trace, if there is one. */
  void note(Supplier<String> event) {
    if (trace != null) {
      trace.add("%10.3f ms  %s".formatted(now / 1e6, event.get()));
    }
  }

  /** Returns the time on the clock of the running task's machine. */
  long nanoTime() {
    return running == null ? now : now + running.machine.clockOffset;
  }

  /** Returns the running task. */
  Task running() {
    Task task = running;
    if (task == null) {
      throw new IllegalStateException("no task is running");
    }
    return task;
  }

  /** Returns the running task; null between tasks, and outside of a simulation. */
  static @Nullable Task runningIfAny() {
    Scheduler found = current;
    return found == null ? null : found.running;
  }

  /** Starts a task. */
  Task fork(Machine machine, String name, Runnable body) {
    Task task = new Task(machine, name, new Coroutine(() -> runBody(body)));
    ready.add(task);
    return task;
  }

  /** Runs an action after some time. It must not wait for anything. */
  void after(long nanos, Runnable action) {
    timers.add(new Timer(now + Math.max(0, nanos), timersMade++, action));
  }

  private void runBody(Runnable body) {
    try {
      body.run();
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  /** Starts a task after some time. */
  void forkAfter(Machine machine, long nanos, String name, Runnable body) {
    after(nanos, () -> fork(machine, name, body));
  }

  /** Suspends the running task until {@link #wake}. */
  void park() {
    Task task = running();
    task.waiting = true;
    task.wait++;
    if (!Coroutine.suspend()) {
      throw new IllegalStateException(task + " waits while the JVM initializes a class");
    }
  }

  /** Suspends the running task until {@link #wake}, at most for some time. */
  void park(long nanos) {
    Task task = running();
    long wait = task.wait + 1;
    after(
        nanos,
        () -> {
          if (task.wait == wait) {
            wake(task);
          }
        });
    park();
  }

  /** Suspends the running task for some time. */
  void pause(long nanos) {
    long end = now + nanos;
    while (now < end) {
      park(end - now);
    }
  }

  /** Continues a task that waits. */
  void wake(Task task) {
    if (task.waiting) {
      task.waiting = false;
      ready.add(task);
    }
  }

  /** Ends the run, because a task failed or something is wrong. The first failure counts. */
  void fail(Throwable cause) {
    if (failure == null) {
      failure = cause;
      note(cause::toString);
    }
  }

  /**
   * Runs tasks until a condition holds or something has failed.
   *
   * @return the failure, if there is one
   */
  @Nullable Throwable run(BooleanSupplier end) {
    Scheduler before = current;
    current = this;
    try {
      while (failure == null && !end.getAsBoolean()) {
        step();
      }
      return failure;
    } finally {
      current = before;
    }
  }

  private void step() {
    if (++steps > STEPS_MAX) {
      fail(new Violation("every run ends", "more than " + STEPS_MAX + " steps"));
      return;
    }
    if (ready.isEmpty()) {
      Timer next = timers.peek();
      if (next == null) {
        fail(
            new Violation(
                "nothing waits without a reason", "no task can run, and no timer is set"));
        return;
      }
      now = Math.max(now, next.at());
    }
    while (!timers.isEmpty() && timers.peek().at() <= now) {
      timers.remove().action().run();
    }
    if (ready.isEmpty()) {
      return;
    }
    int choice = random.nextInt(ready.size());
    Task last = ready.removeLast();
    Task task = choice == ready.size() ? last : ready.set(choice, last);
    if (task.machine.dead) {
      return;
    }
    if (task.machine.pausedUntil > now) {
      after(task.machine.pausedUntil - now, () -> ready.add(task));
      return;
    }
    now += STEP_NANOS_MIN + random.nextInt(STEP_NANOS_SPREAD);
    running = task;
    task.coroutine.run();
    running = null;
  }
}

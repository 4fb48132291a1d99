package io.metastore.raft.simulation;

import io.metastore.core.task.TaskScope;
import io.metastore.raft.options.RemovedException;
import io.metastore.raft.transport.PeerAddress;
import io.metastore.raft.transport.PeerLink;
import io.metastore.raft.transport.RequestKind;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Replacements of the JDK's calls that wait, start threads or read a clock. {@link Rewriting} puts
 * them into the classes of the product, each with the replaced call's receiver and arguments.
 */
public final class Hooks {
  private Hooks() {}

  /** Called before each access to shared state. */
  public static void point() {
    Scheduler.point();
  }

  /** Called at the beginning of each class's initialization. */
  public static void classInitialized() {
    Scheduler.classInitialized();
  }

  /** Called before a call that has no replacement and would leave the simulation. */
  public static void notSimulated(String call) {
    if (Scheduler.isActive()) {
      throw new IllegalStateException(call + " is not simulated");
    }
  }

  /** {@link ThreadLocal#withInitial}, with a value for each task. */
  public static <T> ThreadLocal<T> withInitial(Supplier<? extends T> initial) {
    return new ThreadLocal<>() {
      @Override
      protected T initialValue() {
        return initial.get();
      }

      @Override
      @SuppressWarnings("unchecked") // Only this object writes the value under its key.
      public T get() {
        Scheduler.Task task = Scheduler.runningIfAny();
        return task == null
            ? super.get()
            : (T) task.locals.computeIfAbsent(this, key -> initial.get());
      }

      @Override
      public void set(T value) {
        Scheduler.Task task = Scheduler.runningIfAny();
        if (task == null) {
          super.set(value);
        } else {
          task.locals.put(this, value);
        }
      }
    };
  }

  /** {@link System#nanoTime()} */
  public static long nanoTime() {
    return Scheduler.current().nanoTime();
  }

  /** {@link CompletableFuture#get()} */
  public static <T> T get(CompletableFuture<T> future)
      throws InterruptedException, ExecutionException {
    Scheduler.point();
    if (!future.isDone()) {
      wakeAtEnd(future);
      while (!future.isDone()) {
        Scheduler.current().park();
      }
    }
    return future.get();
  }

  /** {@link CompletableFuture#join()} */
  public static <T> T join(CompletableFuture<T> future) {
    try {
      return get(future);
    } catch (InterruptedException | ExecutionException e) {
      return future.join();
    }
  }

  /** {@link CompletableFuture#get(long, TimeUnit)} */
  public static <T> T get(CompletableFuture<T> future, long time, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    Scheduler.point();
    Scheduler scheduler = Scheduler.current();
    long end = scheduler.now() + unit.toNanos(time);
    if (!future.isDone()) {
      wakeAtEnd(future);
      while (!future.isDone()) {
        if (scheduler.now() >= end) {
          throw new TimeoutException();
        }
        scheduler.park(end - scheduler.now());
      }
    }
    return future.get();
  }

  private static void wakeAtEnd(CompletableFuture<?> future) {
    Scheduler scheduler = Scheduler.current();
    Scheduler.Task task = scheduler.running();
    var _ = future.whenComplete((done, failure) -> scheduler.wake(task));
  }

  /** {@link TaskScope#forkPlatform} */
  public static void forkPlatform(TaskScope scope, String name, TaskScope.Task body) {
    fork(scope, name, body);
  }

  /** {@link TaskScope#fork} */
  public static void fork(TaskScope scope, String name, TaskScope.Task body) {
    Scheduler scheduler = Scheduler.current();
    scheduler.fork(
        scheduler.running().machine,
        name,
        () -> {
          try {
            body.run();
          } catch (RemovedException e) {
            member().leave();
          } catch (Violation e) {
            scheduler.fail(e);
          } catch (Exception e) {
            scheduler.fail(new IllegalStateException("task " + name + " failed: " + e, e));
          }
        });
  }

  /** {@link SynchronousQueue#poll(long, TimeUnit)}: as in a server, no idle task is kept. */
  public static <T> @Nullable T poll(SynchronousQueue<T> queue, long time, TimeUnit unit) {
    return null;
  }

  /** {@link TaskScope#pause} */
  public static void pause(long nanos) {
    Scheduler.current().pause(nanos);
  }

  /** {@link System#currentTimeMillis()} */
  public static long currentTimeMillis() {
    return TimeUnit.NANOSECONDS.toMillis(Scheduler.current().now());
  }

  /** {@link PeerLink#ask} */
  public static CompletableFuture<byte[]> ask(
      PeerLink link, PeerAddress address, RequestKind kind, byte[] body, Duration timeout) {
    return member().timer.limit(member().ask(address.address(), body), timeout);
  }

  /** Returns the member on whose machine the caller runs. */
  static Member member() {
    return Objects.requireNonNull(Scheduler.current().running().machine.member);
  }
}

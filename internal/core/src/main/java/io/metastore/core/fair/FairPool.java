package io.metastore.core.fair;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.fair.FairQueue.Waiter;
import io.metastore.core.task.ThreadPool;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Threads behind a {@link FairQueue}, which charges each caller the time of its jobs. The threads'
 * own queue has one task for each waiting job, which runs whichever job is next. Thread-safe.
 */
public final class FairPool {
  /** Cost of a job until it is measured. */
  private static final long EXPECTED_NANOS = 100_000;

  private record Job<R>(
      Ticket ticket, Supplier<R> work, CompletableFuture<R> result, long queuedNanos) {
    Job(Ticket ticket, Supplier<R> work) {
      this(ticket, work, new CompletableFuture<>(), System.nanoTime());
    }

    void run() {
      var _ = result.completeAsync(this::measured, Runnable::run);
    }

    private R measured() {
      long began = System.nanoTime();
      ticket.waited(began - queuedNanos);
      if (ticket.hasLeft()) {
        throw MetastoreException.of(ErrorCode.CANCELED);
      }
      try {
        return work.get();
      } finally {
        ticket.worked(System.nanoTime() - began);
      }
    }
  }

  private final Executor threads;

  @SuppressWarnings("UnnecessaryLambda") // It is removed from the pool by its identity.
  private final Runnable next = () -> withNext(Job::run);

  private final ReentrantLock lock = new ReentrantLock();
  private final FairQueue<Job<?>> queue = new FairQueue<>(); // guarded by lock

  /** Creates a pool on threads that the caller closes. */
  public FairPool(Executor threads) {
    this.threads = threads;
  }

  /** Runs work, unless its caller leaves first. Fails as {@link ThreadPool#supply} does. */
  public <R> CompletableFuture<R> run(Ticket ticket, Supplier<R> work) {
    Job<R> job = new Job<>(ticket, work);
    var _ = add(job);
    return job.result();
  }

  /**
   * Runs work that may be short. While all threads are busy, a second pool tests that, and runs
   * short work itself. Long work keeps its position in this queue (ADR 71).
   */
  public <R> CompletableFuture<R> run(
      Ticket ticket, Supplier<R> work, FairPool express, BooleanSupplier isShort) {
    if (!(threads instanceof ThreadPool pool && pool.isBusy())) {
      return run(ticket, work);
    }
    Job<R> job = new Job<>(ticket, work);
    Waiter<Job<?>> waiter = add(job);
    Supplier<Boolean> overtake =
        () -> {
          boolean overtakes = (ticket.hasLeft() || isShort.getAsBoolean()) && withdraw(waiter);
          if (overtakes) {
            job.run();
          }
          return overtakes;
        };
    // A ticket of its own, so that the test does not count as the time of the call.
    Waiter<Job<?>> test = express.add(new Job<>(() -> ticket.flow(), overtake));
    // A test that still waits would keep the result in memory.
    var _ = job.result().whenComplete((result, failure) -> express.withdraw(test));
    return job.result();
  }

  private Waiter<Job<?>> add(Job<?> job) {
    Waiter<Job<?>> waiter = locked(() -> queue.add(job.ticket().flow(), job, EXPECTED_NANOS));
    try {
      threads.execute(next);
    } catch (RejectedExecutionException e) {
      Consumer<Job<?>> refuse = one -> one.result().completeExceptionally(ThreadPool.refusal(e));
      if (locked(() -> queue.take(waiter))) {
        refuse.accept(job);
      } else {
        withNext(refuse); // this job has used the task of another one
      }
    }
    return waiter;
  }

  /** Takes a job out of the queue. Returns false if it has begun. */
  private boolean withdraw(Waiter<Job<?>> waiter) {
    return locked(
        () -> {
          boolean waited = queue.take(waiter);
          if (waited && threads instanceof ThreadPool pool) {
            pool.remove(next);
          }
          return waited;
        });
  }

  private void withNext(Consumer<Job<?>> action) {
    Optional<Job<?>> job =
        locked(() -> Optional.ofNullable(queue.peek()).filter(queue::take).map(Waiter::item));
    if (job.isPresent()) {
      long began = System.nanoTime();
      action.accept(job.get());
      lock.lock();
      try {
        queue.charge(job.get().ticket().flow(), System.nanoTime() - began);
      } finally {
        lock.unlock();
      }
    }
  }

  private <T> T locked(Supplier<T> step) {
    lock.lock();
    try {
      return step.get();
    } finally {
      lock.unlock();
    }
  }
}

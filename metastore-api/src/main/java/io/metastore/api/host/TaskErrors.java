package io.metastore.api.host;

import java.lang.System.Logger.Level;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets a background task handle an {@link Error} while the program's heap is full (ADR 87). A plain
 * handler would then fail at its first allocation, and nobody would learn of the task's end.
 *
 * <p>A lambda needs memory too, so create each handler before the failure. Thread-safe.
 */
public final class TaskErrors {
  /** Free heap with which a handler begins, in parts that need no large gap. */
  private static final int ROOM_PARTS = 64;

  private static final int PART_BYTES = 16 << 10;
  private static final long PAUSE_NANOS = 500_000_000;

  /** A heap may stay nearly full, and a handler may need less than the whole room. */
  private static final int PAUSES_MAX = 20;

  /** Attempts of a handler that lacks something other than heap, such as a thread. */
  private static final int ATTEMPTS_MAX = 10;

  private static final long REPORT_INTERVAL_NANOS = 60_000_000_000L;

  @SuppressWarnings("UnusedVariable") // The write keeps the compiler from removing an allocation.
  private static volatile byte @Nullable [][] probe;

  // While the heap is full, each allocation costs whole collections. So one thread tries for all.
  private static final AtomicInteger PROBERS = new AtomicInteger();
  private static volatile boolean full;

  static {
    // The first use of a class needs memory, too.
    pause(0);
    hasRoom(1);
    handle(new Error(), failure -> {});
  }

  private TaskErrors() {}

  /** Loads this class while there is memory for that. */
  public static void load() {}

  /** Throws an {@link OutOfMemoryError} if the heap is full. */
  public static void probeHeap() {
    allocate(1);
  }

  private static void allocate(int parts) {
    probe = new byte[parts][PART_BYTES];
    probe = null;
  }

  /** Waits up to ten seconds until the heap has room, and returns true if it has. */
  public static boolean awaitRoom() {
    for (int i = 0; i < PAUSES_MAX; i++) {
      if (hasRoom(ROOM_PARTS)) {
        return true;
      }
    }
    return false;
  }

  /** Returns false after a pause if the heap lacks room. */
  private static boolean hasRoom(int parts) {
    boolean first = PROBERS.compareAndSet(0, 1);
    try {
      if (first || !full) {
        allocate(parts);
        full = false;
        return true;
      }
      pause(PAUSE_NANOS);
    } catch (OutOfMemoryError e) {
      full = true;
      pause(PAUSE_NANOS);
    } finally {
      if (first) {
        PROBERS.set(0);
      }
    }
    return false;
  }

  /** Calls a handler when the heap has room, and again if the handler runs out of memory. */
  public static void handle(Throwable failure, Consumer<Throwable> handler) {
    if (failure instanceof OutOfMemoryError) {
      awaitRoom();
    }
    int attempts = 0;
    while (true) {
      try {
        handler.accept(failure);
        return;
      } catch (OutOfMemoryError again) {
        pause(PAUSE_NANOS);
        if (awaitRoom() && ++attempts == ATTEMPTS_MAX) {
          throw again;
        }
      }
    }
  }

  /** Returns a task that logs each failure of a body, and starts the body again. */
  public static Runnable restarting(Runnable body) {
    Consumer<Throwable> report = TaskErrors::report;
    return () -> {
      long reportDueNanos = System.nanoTime();
      while (true) {
        try {
          body.run();
          return;
        } catch (Exception | Error e) {
          pause(PAUSE_NANOS);
          if (System.nanoTime() - reportDueNanos >= 0) {
            reportDueNanos = System.nanoTime() + REPORT_INTERVAL_NANOS;
            handle(e, report);
          } else if (e instanceof OutOfMemoryError) {
            awaitRoom();
          }
        }
      }
    };
  }

  private static void report(Throwable failure) {
    LastingLog.of(TaskErrors.class)
        .log(
            Level.ERROR,
            Thread.currentThread().getName() + " has failed, and starts again",
            failure);
  }

  /** Pauses also on an interrupted thread, and keeps the interrupt. */
  private static void pause(long nanos) {
    boolean interrupted = Thread.interrupted();
    LockSupport.parkNanos(nanos);
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}

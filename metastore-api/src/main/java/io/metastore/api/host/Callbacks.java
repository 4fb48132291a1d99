package io.metastore.api.host;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Calls the listeners and callbacks of a program.
 *
 * <p>Java code that catches an {@link InterruptedException} interrupts its thread again. On a
 * thread of MetaStore, that interrupt would fail the next listener, or end the thread's task. So it
 * is cleared after the call, unless the thread's owner is stopping the thread. A thread of the
 * program keeps its interrupt.
 *
 * <p>Thread-safe. A call allocates nothing, so it also works while the heap is full.
 */
public final class Callbacks {
  private static final ThreadLocal<@Nullable BooleanSupplier> STOPPING = new ThreadLocal<>();

  private Callbacks() {}

  /**
   * Marks the present thread as one of MetaStore, for the rest of its life.
   *
   * @param stopping must be true before the owner interrupts the thread
   */
  public static void ownThread(BooleanSupplier stopping) {
    STOPPING.set(stopping);
  }

  /** Calls a callback, and passes whatever it throws to a handler. */
  public static void run(Runnable callback, Consumer<Throwable> failed) {
    try {
      run(callback);
    } catch (Exception | Error e) {
      // Checked exceptions too: callbacks in other languages throw them.
      TaskErrors.handle(e, failed);
    }
  }

  /** Calls a callback, and throws whatever it throws. */
  public static void run(Runnable callback) {
    boolean interruptedBefore = Thread.currentThread().isInterrupted();
    try {
      callback.run();
    } finally {
      clearStrayInterrupt(interruptedBefore);
    }
  }

  /** Returns the result of a callback, and throws whatever it throws. */
  public static <T> T get(Supplier<T> callback) {
    boolean interruptedBefore = Thread.currentThread().isInterrupted();
    try {
      return callback.get();
    } finally {
      clearStrayInterrupt(interruptedBefore);
    }
  }

  private static void clearStrayInterrupt(boolean interruptedBefore) {
    if (!interruptedBefore && Thread.currentThread().isInterrupted()) {
      BooleanSupplier stopping = STOPPING.get();
      // In this order, so that the interrupt of a stop that begins just now is not lost.
      if (stopping != null && Thread.interrupted() && stopping.getAsBoolean()) {
        Thread.currentThread().interrupt();
      }
    }
  }
}

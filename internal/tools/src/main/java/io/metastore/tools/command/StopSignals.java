package io.metastore.tools.command;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.InvocationTargetException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Receiver of the signals that would end the JVM. Until it is closed, they are queued and interrupt
 * the thread that has opened it, to which it belongs.
 *
 * <p>A shutdown hook learns neither the kind of a signal nor of a second one. {@code
 * sun.misc.Signal} is called by reflection, because javac's warning about it cannot be suppressed.
 */
final class StopSignals implements AutoCloseable {
  /** Signal, by its name for {@code kill}. */
  enum StopSignal {
    HUP(1),
    INT(2),
    TERM(15);

    private final int number;

    StopSignal(int number) {
      this.number = number;
    }

    /** Returns the exit code of a process that this signal has ended. */
    int exitCode() {
      return 128 + number;
    }
  }

  private static final String HANDLER = "sun.misc.SignalHandler";

  private final Thread owner = Thread.currentThread();
  private final Map<StopSignal, Object> formerHandlers = new EnumMap<>(StopSignal.class);
  private final Queue<StopSignal> received = new ConcurrentLinkedQueue<>();
  private final Object lock = new Object();
  // Guarded by lock.
  private boolean interrupts = true;

  private StopSignals() {}

  static StopSignals open() {
    StopSignals signals = new StopSignals();
    for (StopSignal signal : StopSignal.values()) {
      signals.formerHandlers.put(signal, install(signal, handler(() -> signals.receive(signal))));
    }
    return signals;
  }

  private static Object handler(Runnable action) {
    try {
      MethodHandle run =
          MethodHandles.publicLookup()
              .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
              .bindTo(action);
      return MethodHandleProxies.asInterfaceInstance(
          Class.forName(HANDLER), MethodHandles.dropArguments(run, 0, Object.class));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot create a signal handler", e);
    }
  }

  /** Returns the handler that it replaces. */
  private static Object install(StopSignal signal, Object handler) {
    try {
      Class<?> type = Class.forName("sun.misc.Signal");
      return type.getMethod("handle", type, Class.forName(HANDLER))
          .invoke(null, type.getConstructor(String.class).newInstance(signal.name()), handler);
    } catch (InvocationTargetException e) {
      // With -Xrs the JVM handles no signals.
      return handler;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot handle SIG" + signal, e);
    }
  }

  private void receive(StopSignal signal) {
    synchronized (lock) {
      received.add(signal);
      if (interrupts) {
        owner.interrupt();
      }
    }
  }

  /** Takes the oldest signal from the queue. */
  Optional<StopSignal> poll() {
    return Optional.ofNullable(received.poll());
  }

  /** Clears the interrupt. Later signals are only queued. */
  void stopInterrupting() {
    synchronized (lock) {
      interrupts = false;
      var _ = Thread.interrupted();
    }
  }

  @Override
  public void close() {
    stopInterrupting();
    formerHandlers.forEach(StopSignals::install);
  }
}

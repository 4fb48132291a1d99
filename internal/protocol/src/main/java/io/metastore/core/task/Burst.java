package io.metastore.core.task;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Work of one thread on requests or replies that it has at hand, whose hand-overs to other threads
 * are made once, at its end (ADR 66). A thread that was woken for the first of them would take that
 * one alone, and often the processor from the thread that has the others.
 *
 * <p>Within a burst a thread must not wait for the result of a hand-over. Each thread has its own
 * burst.
 */
public final class Burst {
  // Null outside a burst: a value would keep this class loader as long as the thread lives.
  private static final ThreadLocal<@Nullable Burst> OWN = ThreadLocal.withInitial(() -> null);

  private final Deque<Runnable> handovers = new ArrayDeque<>(2);

  private Burst() {}

  /** Does work as a burst, or as a part of the running one. */
  public static void run(Runnable work) {
    var _ =
        call(
            () -> {
              work.run();
              return 0;
            });
  }

  /** Like {@link #run}, for work with a result. */
  public static int call(IntSupplier work) {
    if (isRunning()) {
      return work.getAsInt();
    }
    Burst burst = new Burst();
    OWN.set(burst);
    try {
      return work.getAsInt();
    } finally {
      burst.end();
    }
  }

  /**
   * Makes a hand-over at the end of this thread's burst, or now if it has none.
   *
   * @param handover is ignored if the same object waits already
   */
  public static void atEnd(Runnable handover) {
    Burst burst = OWN.get();
    if (burst == null) {
      handover.run();
    } else if (!burst.handovers.contains(handover)) {
      burst.handovers.add(handover);
    }
  }

  /** Returns true if this thread is in a burst. */
  public static boolean isRunning() {
    return OWN.get() != null;
  }

  /** Makes all hand-overs in their order, even if one throws. */
  private void end() {
    try {
      while (!handovers.isEmpty()) {
        handovers.remove().run();
      }
    } finally {
      if (!handovers.isEmpty()) {
        end();
      }
      OWN.set(null);
    }
  }
}

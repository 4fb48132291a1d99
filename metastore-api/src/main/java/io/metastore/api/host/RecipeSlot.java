package io.metastore.api.host;

import io.metastore.api.error.RefusedException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Place in a store for the state of its recipes, whose class is not public. Thread-safe. */
public final class RecipeSlot {
  /** State of the recipes of one store. */
  public interface Content {
    /** Ends the recipes while the store still answers. May be called several times. */
    void beforeClose();
  }

  private final Function<Duration, CompletableFuture<Void>> timer;
  private final AtomicReference<@Nullable Content> content = new AtomicReference<>();
  // Written before beforeClose() reads the content.
  private volatile boolean closing;
  // Written by the thread that stops a framework.
  private volatile Consumer<RenewedLease> resignation = RenewedLease::close;
  // Written by the thread that starts a framework.
  private volatile CallObserver observer = new CallObserver() {};

  /** Creates an empty slot, with the timer for {@link #delay}. */
  public RecipeSlot(Function<Duration, CompletableFuture<Void>> timer) {
    this.timer = timer;
  }

  /** Returns the content, which the first call creates. */
  public Content content(Function<RecipeSlot, Content> factory) {
    if (content.get() == null) {
      content.compareAndSet(null, factory.apply(this));
    }
    return Objects.requireNonNull(content.get());
  }

  /**
   * Returns a future that completes after a time, and fails if the store is closed before. Its
   * dependents must not block. Completing it earlier saves the timer a wake-up.
   */
  public CompletableFuture<Void> delay(Duration time) {
    try {
      return timer.apply(time);
    } catch (RefusedException closed) {
      return CompletableFuture.failedFuture(closed);
    }
  }

  /**
   * Replaces the last step of each leadership of a candidate, which closes the leader's lease. A
   * framework delays that step while work of the leader runs outside the candidate's callbacks.
   */
  public void resignBy(Consumer<RenewedLease> step) {
    resignation = step;
  }

  /** Gives up the lease of a leader whose callbacks have returned. */
  public void resign(RenewedLease ofLeader) {
    resignation.accept(ofLeader);
  }

  /** Replaces the meter of the store's transactions, typed keys and work queues. */
  public void observeBy(CallObserver meter) {
    observer = meter;
  }

  /** Returns the meter of the store's transactions, typed keys and work queues. */
  public CallObserver observer() {
    return observer;
  }

  /** Returns true once the store has begun to close. */
  public boolean isClosing() {
    return closing;
  }

  /** Ends the recipes. The store calls this before it refuses requests. */
  public void beforeClose() {
    closing = true;
    Content present = content.get();
    if (present != null) {
      present.beforeClose();
    }
  }
}

package io.metastore.core;

import java.util.function.Supplier;

/**
 * Claim of a request to a turn in the queue of proposals, where callers take turns (ADR 84).
 *
 * @param caller compared by {@code equals}; decides nothing but the order
 * @param granted called when the proposal leaves the queue; must not block
 */
public record CallerTurn(Object caller, Runnable granted) {
  /** Turn of all other work: that of the member, and of a program that embeds it. */
  private static final CallerTurn MEMBER = new CallerTurn(new Object(), () -> {});

  private static final ThreadLocal<CallerTurn> CURRENT = ThreadLocal.withInitial(() -> MEMBER);

  /** Returns the turn of the request that the current thread starts. */
  public static CallerTurn current() {
    return CURRENT.get();
  }

  /** Starts a request with this turn. Steps that follow on other threads count as the member's. */
  public <T> T start(Supplier<T> request) {
    CallerTurn outer = CURRENT.get();
    CURRENT.set(this);
    try {
      return request.get();
    } finally {
      CURRENT.set(outer);
    }
  }
}
